/* Tests provider options as people type them: Galera's spellings, quotes, typos and repeats. */
#include "gcomm/options/provider_options.h"
#include "test/unit/options/captured_log.h"
#include "wsrep/base/assert.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static struct ls_provider_settings settings;
static struct ls_error err;

/* Loads text as a starting node does; what the node then shows must be valid input, too. */
static enum ls_rc load(const char *text)
{
    struct ls_provider_options *po;
    enum ls_rc rc;

    capture_warnings();
    assert_int_equal(ls_provider_options_create("/data", "127.0.0.1", &po, NULL), LS_OK);
    rc = ls_provider_options_load(po, text, &err);
    if (rc == LS_OK) {
        char *shown = ls_provider_options_format(po);

        ls_provider_options_get(po, &settings);
        assert_int_equal(ls_provider_options_set(po, shown, NULL), LS_OK);
        free(shown);
    }
    ls_provider_options_destroy(po);
    return rc;
}

static const struct ls_provider_settings *loaded_quietly(const char *text)
{
    assert_int_equal(load(text), LS_OK);
    assert_string_equal(warnings, "");
    return &settings;
}

static void starts_with_whatever_galera_starts_with(void **state)
{
    FILE *list = fopen(GALERA_STARTS_WITH, "r");
    unsigned count = 0, refused = 0;
    char line[256];

    LS_ASSERT(list != NULL);
    while (fgets(line, sizeof(line), list) != NULL) {
        if (line[0] != '#' && load(line) != LS_OK) {
            print_error("%s\n", err.text);
            refused++;
        }
        count++;
    }
    assert_int_equal(fclose(list), 0);
    assert_true(count > 200);
    assert_int_equal(refused, 0);
}

static void values_mean_what_they_mean_in_galera(void **state)
{
    assert_true(loaded_quietly("cert.log_conflicts=Y;gcache.recover=Y")->cert_log_conflicts);
    assert_false(loaded_quietly("cert.optimistic_pa=nope")->cert_optimistic_pa);
    assert_int_equal(loaded_quietly("gcs.fc_limit=0x10")->fc_limit, 16);
    assert_int_equal(loaded_quietly("gcs.fc_limit=+0x2k")->fc_limit, 2048);
    assert_int_equal(loaded_quietly("gcs.fc_limit=4G")->fc_limit, INT32_MAX);
    assert_int_equal(loaded_quietly("gcs.vote_policy=1K")->vote_policy, 255);
    assert_int_equal(loaded_quietly("evs.inactive_timeout=P30S")->inactive_us, 30000000);
    assert_int_equal(loaded_quietly("evs.inactive_timeout=pt30s")->inactive_us, 30000000);
    assert_int_equal(loaded_quietly("evs.inactive_timeout=P1H1M")->inactive_us, 3660000000);
    assert_int_equal(loaded_quietly("evs.inactive_timeout=P1DT")->inactive_us, 86400000000);
    assert_int_equal(loaded_quietly("evs.inactive_timeout=P1M")->inactive_us, 30 * 86400000000);
    assert_true(loaded_quietly("evs.inactive_timeout=P290Y")->inactive_us < INT64_MAX / 4000);
}

static void a_leading_zero_is_not_octal(void **state)
{
    assert_int_equal(loaded_quietly("gcs.fc_limit=010")->fc_limit, 10);
}

static void quotes_and_invisible_characters_do_not_count(void **state)
{
    static const char *const texts[] = {
        "writer.disabled_file='/run/lockstep/disabled'",
        "writer.disabled_file = \"/run/lockstep/disabled\" ;\r\n",
        "writer.disabled_file=\u201c/run/lockstep/disabled\u201d",
        "\ufeffwriter.disabled_file\u00a0=\u00a0/run/lockstep/disabled;\u00a0",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_string_equal(loaded_quietly(texts[i])->disabled_file, "/run/lockstep/disabled");
    }
    assert_string_equal(loaded_quietly("gcache.dir=/o'neil's")->gcache_dir, "/o'neil's");
    assert_int_equal(loaded_quietly("gcache.size='1G'")->gcache_size, 1 << 30);
}

static void a_forgiven_value_is_reported_and_leaves_the_default(void **state)
{
    assert_int_equal(load("base_port=;base_dir=;gmcast.peer_timeout=PT0S"), LS_OK);
    assert_int_equal(settings.base_port, 4567);
    assert_string_equal(settings.base_dir, "/data");
    assert_int_equal(settings.peer_timeout_us, 3000000);
    assert_non_null(strstr(warnings, "base_port"));
    assert_non_null(strstr(warnings, "base_dir"));
    assert_non_null(strstr(warnings, "gmcast.peer_timeout"));
}

static void what_galera_refuses_is_still_refused(void **state)
{
    static const char *const texts[] = {"base_port=70000", "gcache.size=1GB",
                                        "gcache.size=", "socket.ssl=maybe", "gcache.recover=maybe"};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_int_equal(load(texts[i]), LS_E_INVAL);
    }
}

static void a_misspelt_name_gets_the_nearest_one(void **state)
{
    static const char *const cases[][2] = {
        {"gcache.szie=1G", "'gcache.size'?"},
        {"GCACHE.SIZE=1G", "'gcache.size'?"},
        {"gcache_size=1G", "'gcache.size'?"},
        {"weight=2", "'pc.weight'?"},
        {"gmcast.weight=2", "'pc.weight'?"},
        {"ssl_key=k", "'socket.ssl_key'?"},
        {"evs.suspect-timeout=1", "'evs.suspect_timeout'?"},
    };
    struct ls_provider_options *po;

    assert_int_equal(ls_provider_options_create("/data", NULL, &po, NULL), LS_OK);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_int_equal(load(cases[i][0]), LS_E_NOTFOUND);
        assert_non_null(strstr(err.text, cases[i][1]));
        assert_int_equal(ls_provider_options_set(po, cases[i][0], &err), LS_E_NOTFOUND);
        assert_non_null(strstr(err.text, cases[i][1]));
    }
    assert_int_equal(load("colour=red"), LS_E_NOTFOUND);
    assert_null(strstr(err.text, "did you mean"));
    ls_provider_options_destroy(po);
}

static void an_overridden_value_is_reported(void **state)
{
    assert_int_equal(load("pc.weight=2;debug=no;pc.weight=3"), LS_OK);
    assert_int_equal(settings.weight, 3);
    assert_non_null(strstr(warnings, "pc.weight is given more than once: '3' overrides '2'"));
    assert_int_equal(loaded_quietly("pc.weight=2;pc.weight=2")->weight, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(starts_with_whatever_galera_starts_with),
        cmocka_unit_test(values_mean_what_they_mean_in_galera),
        cmocka_unit_test(a_leading_zero_is_not_octal),
        cmocka_unit_test(quotes_and_invisible_characters_do_not_count),
        cmocka_unit_test(a_forgiven_value_is_reported_and_leaves_the_default),
        cmocka_unit_test(what_galera_refuses_is_still_refused),
        cmocka_unit_test(a_misspelt_name_gets_the_nearest_one),
        cmocka_unit_test(an_overridden_value_is_reported),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
