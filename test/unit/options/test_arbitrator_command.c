/* Tests the arbitrator's command line and configuration file, as people type and save them. */
#include "plugin/arbitrator/command.h"
#include "test/unit/options/captured_log.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#define ADDRESS "address = gcomm://127.0.0.1:41911\n"

static struct ls_arbitrator_command command;
static struct ls_error err;

/* arguments: separated by single blanks. */
static enum ls_rc start_with(const char *arguments, const char *file)
{
    char line[512], text[512], *argv[16], *rest = line;
    int argc = 0;
    enum ls_rc rc;

    (void)snprintf(line, sizeof(line), "garbd %s", arguments);
    (void)snprintf(text, sizeof(text), "%s", file);
    while ((argv[argc] = strtok_r(rest, " ", &rest)) != NULL) {
        argc++;
    }
    capture_warnings();
    ls_arbitrator_command_free(&command);
    ls_arbitrator_command_line(&command, argc, argv);
    rc = ls_arbitrator_config_text(&command, text, &err);
    return rc == LS_OK ? ls_arbitrator_command_check(&command, &err) : rc;
}

static void a_file_reads_alike_however_it_was_saved(void **state)
{
    static const char *const files[] = {
        "\ufeff# the arbitrator\n" ADDRESS "group = production\n",
        "\ufeffgroup = production\r\n" ADDRESS,
        "group = production\r" ADDRESS,
        "[garbd]\n; the arbitrator\n" ADDRESS "Group\t=\u00a0\"production\" # ours",
        ADDRESS "--group=\u201cproduction\u201d",
    };

    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        assert_int_equal(start_with("", files[i]), LS_OK);
        assert_string_equal(command.group, "production");
        assert_string_equal(command.address, "gcomm://127.0.0.1:41911");
        assert_string_equal(warnings, "");
    }
    assert_int_equal(start_with("", ADDRESS "name = o'neil # ours"), LS_OK);
    assert_string_equal(command.name, "o'neil");
}

static void every_list_of_provider_options_counts(void **state)
{
    assert_int_equal(start_with("", ADDRESS "options = pc.weight=2\noptions = socket.ssl_key=k"),
                     LS_OK);
    assert_string_equal(command.options, "pc.weight=2;socket.ssl_key=k");
    assert_int_equal(start_with("-o socket.ssl_key=k --options=pc.weight=2", ADDRESS), LS_OK);
    assert_string_equal(command.options, "socket.ssl_key=k;pc.weight=2");
}

static void nothing_is_dropped_silently(void **state)
{
    assert_int_equal(start_with("", ADDRESS "group = a\ngroup = b\n"), LS_OK);
    assert_string_equal(command.group, "a");
    assert_non_null(strstr(warnings, "Line 3 of the configuration file sets 'group' again"));
    assert_int_equal(start_with("-g a -g b", ADDRESS), LS_OK);
    assert_string_equal(command.group, "b");
    assert_non_null(strstr(warnings, "--group is given more than once"));
    assert_int_equal(start_with("-o pc.weight=2", ADDRESS "options = socket.ssl_key=k"), LS_OK);
    assert_string_equal(command.options, "pc.weight=2");
    assert_non_null(strstr(warnings, "'socket.ssl_key=k' is ignored"));
}

static void starts_with_what_garbd_starts_with(void **state)
{
    char file[256];

    assert_int_equal(start_with("", ADDRESS "name = arbitrator-01.dc3.prod.example.com"), LS_OK);
    assert_string_equal(command.name, "arbitrator-01.dc3.prod.example.com");
    (void)snprintf(file, sizeof(file), ADDRESS "name = %0100d", 0);
    assert_int_equal(start_with("", file), LS_OK);
    assert_int_equal(strlen(command.name), 64);
    assert_non_null(strstr(warnings, "longer than 64 bytes"));

    assert_int_equal(start_with("", ADDRESS "name =\nsst =\nworkdir =\ndaemon =\n"), LS_OK);
    assert_string_equal(command.name, "garb");
    assert_true(command.daemon && command.sst == NULL && command.workdir == NULL);
    assert_int_equal(start_with("", ADDRESS "sst = trivial\ndonor = node1\n"), LS_OK);
    assert_true(command.sst == NULL && command.donor == NULL);
    assert_int_equal(start_with("--group=\"production\"", ADDRESS), LS_OK);
    assert_string_equal(command.group, "production");
}

static void a_misspelt_name_gets_the_nearest_one(void **state)
{
    assert_int_equal(start_with("", "group = a\r\nadress = gcomm://a\r\n"), LS_E_INVAL);
    assert_string_equal(err.text, "line 2: there is no option 'adress'; did you mean 'address'?");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_file_reads_alike_however_it_was_saved),
        cmocka_unit_test(every_list_of_provider_options_counts),
        cmocka_unit_test(nothing_is_dropped_silently),
        cmocka_unit_test(starts_with_what_garbd_starts_with),
        cmocka_unit_test(a_misspelt_name_gets_the_nearest_one),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
