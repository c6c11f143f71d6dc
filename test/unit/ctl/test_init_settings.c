/* The servers of the tests run with what `init` writes: scripts/lib/init.cnf has exactly its
 * settings, apart from those below. */
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/host/node_options.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define LINE_SIZE 400

static const char *const set_elsewhere[] = {
    /* They name the machine. */
    "wsrep_cluster_name", "wsrep_cluster_address", "wsrep_node_name", "wsrep_node_address",
    "wsrep_provider", "bind_address",
    /* TLS and the SST: the production profile, and SST=mariabackup. */
    "wsrep_provider_options", "wsrep_sst_method", "wsrep_sst_auth", "wsrep_sst_receive_address",
    "sockopt", "ssl_key", "ssl_cert",
    /* with_plugin */
    "plugin_load_add", "loose_lockstep_health_port", "loose_lockstep_health_agent_port"};

/* Adds NAME=VALUE, if the line has a setting that all machines share. */
static void add_setting(struct ls_ctl_buf *b, const char *line)
{
    char name[LINE_SIZE], value[LINE_SIZE];

    if (sscanf(line, "%399[a-z_] = %399s", name, value) != 2) {
        return;
    }
    for (size_t i = 0; i < sizeof(set_elsewhere) / sizeof(set_elsewhere[0]); i++) {
        if (strcmp(name, set_elsewhere[i]) == 0) {
            return;
        }
    }
    ls_ctl_buf_add(b, "%s=%s\n", name, value);
}

static char *settings_in(FILE *file)
{
    struct ls_ctl_buf b = {};
    char line[LINE_SIZE];

    assert_non_null(file);
    while (fgets(line, sizeof(line), file) != NULL) {
        add_setting(&b, line);
    }
    fclose(file);
    assert_non_null(b.text);
    return b.text;
}

static void tests_have_the_settings_of_init(void **state)
{
    const struct ls_setup_member m = {"production", "db1", {.host = "192.0.2.1", .port = 4567}, ""};

    ls_ctl_file_choice.none = true;
    ls_setup_options.provider = "/usr/lib/lockstep/liblockstep.so";
    LS_AUTO char *text = ls_setup_settings_text(&m, "192.0.2.1", true);
    LS_AUTO char *written = settings_in(fmemopen(text, strlen(text), "r"));
    LS_AUTO char *tested = settings_in(fopen(INIT_CNF, "re"));

    assert_string_equal(written, tested);
}

static void tests_have_the_settings_for_a_server_without_patches(void **state)
{
    const struct ls_setup_member m = {"production", "db1", {.host = "192.0.2.1", .port = 4567}, ""};
    LS_AUTO char *path =
        ls_ctl_format("%.*sunpatched.cnf", (int)(sizeof(INIT_CNF) - sizeof("init.cnf")), INIT_CNF);

    setenv("LOCKSTEP_SERVER_PATCHES", "no", 1);
    LS_AUTO char *text = ls_setup_settings_text(&m, "192.0.2.1", true);
    LS_AUTO char *written = settings_in(fmemopen(text, strlen(text), "r"));
    LS_AUTO char *tested = settings_in(fopen(path, "re"));

    assert_non_null(strstr(written, tested));
    assert_null(strstr(written, "innodb_flush_log_at_trx_commit=0"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tests_have_the_settings_of_init),
        cmocka_unit_test(tests_have_the_settings_for_a_server_without_patches)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
