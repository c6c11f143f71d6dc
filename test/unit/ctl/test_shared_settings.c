/* The rules for the settings that all nodes share. */
#include "plugin/settings/rules.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/ctl/cmd/set/value.h"
#include "plugin/settings/start_file.h"
#include "wsrep/os/machine.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

static void values_are_judged(void **state)
{
    static const struct {
        const char *name, *value;
        bool is_valid;
    } cases[] = {
        {"max_connections", "500", true},
        {"sql_mode", "", true},
        {"time_zone", "America/Port-au-Prince", true},
        {"optimizer_switch", "mrr=on,index_merge=off", true},
        {"max_statement_time", "0.000000", true},
        {"log.retention", "P3D", true},
        {"evs.suspect_timeout", "PT4.5S", true},
        {"performance_schema", "ON", true},
        {"max_statement_time", "0.001", false},
        {"max_allowed_packet", "1024", false},
        {"wsrep_sync_wait", "0", false},
        {"wsrep_sync_wait", "*", false},
        {"evs.suspect_timeout", "PT0.1S", false},
        {"log.retention", "P3D;log.sync=none", false},
        {"ack.level", "some", false},
        {"read.mode", "lease", false},
        {"back_log", "60.5", false},
        {"back_log", "", false},
        {"performance_schema", "ON --user=root", false},
        {"time_zone", "x'", false},
        {"time_zone", "x\\", false},
        {"time_zone", "x\ny", false},
        {"optimizer_x=1, GLOBAL read_only", "ON", false},
        {"log_slow_query_file", "x", false},
        {"init_connect", "", false},
        {"fc.other", "1", false},
        {"", "", false},
    };
    struct ls_error err;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        if ((ls_shared_check(cases[i].name, cases[i].value, &err) == LS_OK) != cases[i].is_valid) {
            fail_msg("%s=%s", cases[i].name, cases[i].value);
        }
    }
}

static void each_shared_option_is_as_its_table_says(void **state)
{
    struct ls_error err;

    for (size_t i = 0; i < ls_provider_option_count; i++) {
        const struct ls_option_def *def = &ls_provider_option_defs[i];

        if (ls_shared_is_allowed(def->name)) {
            assert_int_not_equal(def->type, LS_OPT_STRING);
            assert_int_equal(def->flags & (LS_OPT_TRIGGER | LS_OPT_UNUSED), 0);
            assert_int_equal(ls_shared_kind_of(def->name) == LS_SHARED_LIVE,
                             (def->flags & LS_OPT_DYNAMIC) != 0);
            assert_int_equal(ls_shared_check(def->name, def->initial, &err), LS_OK);
        }
    }
}

static void only_buffers_are_held_against_the_memory(void **state)
{
    struct ls_error err;

    assert_int_equal(ls_shared_check_memory("innodb_buffer_pool_size", "900", 1000, &err), LS_OK);
    assert_int_equal(ls_shared_check_memory("innodb_buffer_pool_size", "901", 1000, &err),
                     LS_E_INVAL);
    assert_int_equal(ls_shared_check_memory("innodb_buffer_pool_size", "901", 0, &err), LS_OK);
    assert_int_equal(ls_shared_check_memory("wait_timeout", "28800", 1000, &err), LS_OK);
}

static void spellings_of_one_value_are_the_same(void **state)
{
    assert_true(ls_shared_is_same("log.retention", "P3D", "PT259200.000000S"));
    assert_true(ls_shared_is_same("cert.log_conflicts", "yes", "ON"));
    assert_true(ls_shared_is_same("long_query_time", "0.5", "0.500000"));
    assert_false(ls_shared_is_same("log.retention", "P3D", "P2D"));
    assert_false(ls_shared_is_same("sql_mode", "", "ANSI_QUOTES"));
}

static void values_are_read_as_people_write_them(void **state)
{
    static const struct {
        const char *name, *text, *value; /* NULL: it is ambiguous */
    } cases[] = {
        {"wait_timeout", "5m", "300"},
        {"wait_timeout", "8 h", "28800"},
        {"wait_timeout", "PT5M", "300"},
        {"wait_timeout", "600", "600"},
        {"wait_timeout", "5M", NULL},
        {"wait_timeout", "1k", NULL},
        {"long_query_time", "250ms", "0.25"},
        {"long_query_time", "0s", "0"},
        {"innodb_old_blocks_time", "2s", "2000"},
        {"expire_logs_days", "36h", "1.5"},
        {"binlog_expire_logs_seconds", "30d", "2592000"},
        {"max_allowed_packet", "64m", "67108864"},
        {"max_allowed_packet", "64MB", "67108864"},
        {"max_allowed_packet", "64 MiB", "67108864"},
        {"max_allowed_packet", "64Mbit", "64Mbit"},
        {"innodb_buffer_pool_size", "1.5G", "1610612736"},
        {"innodb_buffer_pool_size", "1.5.1G", "1.5.1G"},
        {"performance_schema", "true", "ON"},
        {"time_zone", "+05:00", "+05:00"},
        {"sql_mode", "", ""},
        {"log.retention", "3d", "PT259200S"},
        {"log.retention", "P3D", "P3D"},
        {"evs.suspect_timeout", "5M", NULL},
        {"repl.max_ws_size", "1GB", "1073741824"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LS_AUTO char *value = NULL;
        struct ls_error err;
        const enum ls_rc rc = ls_set_read_value(cases[i].name, cases[i].text, &value, &err);

        assert_string_equal(rc == LS_OK ? value : "ambiguous",
                            cases[i].value != NULL ? cases[i].value : "ambiguous");
    }
}

static void no_argument_needs_a_table(void **state)
{
    static const char *const cases[][3] = {
        {"time_zone", "-03:30", "--loose-default_time_zone=-03:30\n"},
        {"time_zone", "Europe/Berlin", ""},
        {"time_zone", "+14:00", ""},
        {"log.retention", "P3D", ""},
        {"collation_server", "latin2_bin",
         "--loose-character_set_server=latin2\n--loose-collation_server=latin2_bin\n"},
    };
    char lines[LS_SHARED_ARGUMENTS_SIZE];

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        ls_shared_arguments(cases[i][0], cases[i][1], lines);
        assert_string_equal(lines, cases[i][2]);
    }
}

/* One without a text is a folder. */
struct entry {
    const char *path, *text;
};

static void make_entries(char *root, const struct entry *entries, size_t count)
{
    assert_non_null(mkdtemp(root));
    for (size_t i = 0; i < count; i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", root, entries[i].path);

        if (entries[i].text == NULL) {
            assert_int_equal(mkdir(path, 0700), 0);
            continue;
        }
        FILE *f = fopen(path, "w");
        assert_non_null(f);
        fputs(entries[i].text, f);
        fclose(f);
    }
}

static void remove_entries(const char *root, const struct entry *entries, size_t count)
{
    while (count-- > 0) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", root, entries[count].path);

        assert_int_equal(remove(path), 0);
    }
    assert_int_equal(rmdir(root), 0);
}

static void a_container_has_less_memory(void **state)
{
    static const struct entry entries[] = {
        {"proc", NULL},
        {"proc/self", NULL},
        {"proc/self/cgroup", "0::/pod/server\n"},
        {"sys", NULL},
        {"sys/fs", NULL},
        {"sys/fs/cgroup", NULL},
        {"sys/fs/cgroup/pod", NULL},
        {"sys/fs/cgroup/pod/memory.max", "536870912\n"},
        {"sys/fs/cgroup/pod/server", NULL},
        {"sys/fs/cgroup/pod/server/memory.max", "max\n"},
    };
    char root[] = "/tmp/ls-settings-XXXXXX";

    make_entries(root, entries, sizeof(entries) / sizeof(entries[0]));
    const uint64_t limit = ls_machine_memory_limit(root);
    remove_entries(root, entries, sizeof(entries) / sizeof(entries[0]));
    assert_int_equal(limit, 536870912);
    assert_int_equal(ls_machine_memory_limit(root), UINT64_MAX);
}

static void only_lines_with_another_value_are_overridden(void **state)
{
    static const struct entry file = {
        "my.cnf", "[client]\nmax_allowed_packet=1M\n[mysqld]\nexpire_logs_days=10\n"
                  "max-allowed-packet=64M\nwait_timeout=1\nloose_wait_timeout=600\n"
                  "slow_query_log\nskip-local-infile\noptimizer_switch=mrr=on\n"
                  "character-set-server=utf8mb4\ncollation-server=utf8mb4_bin\n"
                  "sql_mode=no_zero_date,ansi_quotes\nmax_connections=7\n"
                  "wsrep_provider_options=\"gcs.fc_limit=9; log.retention=PT72H\"\n"};
    static const char *const shared[][2] = {{"binlog_expire_logs_seconds", "2592000"},
                                            {"max_allowed_packet", "67108864"},
                                            {"wait_timeout", "600"},
                                            {"slow_query_log", "ON"},
                                            {"local_infile", "ON"},
                                            {"optimizer_switch", "index_merge=on,mrr=on"},
                                            {"collation_server", "utf8mb4_general_ci"},
                                            {"sql_mode", "ANSI_QUOTES,NO_ZERO_DATE"},
                                            {"gcs.fc_limit", "77"},
                                            {"log.retention", "P3D"}};
    char root[] = "/tmp/ls-settings-XXXXXX";
    json_auto_t *rows = json_array();
    LS_AUTO_BUF struct ls_ctl_buf found = {};

    for (size_t i = 0; i < sizeof(shared) / sizeof(shared[0]); i++) {
        json_array_append_new(rows,
                              json_pack("{s:s, s:s}", "name", shared[i][0], "value", shared[i][1]));
    }
    make_entries(root, &file, 1);
    LS_AUTO char *path = ls_ctl_format("%s/my.cnf", root);
    ls_ctl_file_choice.only = path;
    json_auto_t *lines = ls_ctl_overridden_lines(rows);
    ls_ctl_file_choice.only = NULL;
    remove_entries(root, &file, 1);
    LS_EACH_JSON (line, lines) {
        ls_ctl_buf_add(&found, "%d %s;", (int)ls_ctl_json_number(line, "line", 0),
                       ls_ctl_json_get(line, "text"));
    }
    assert_string_equal(ls_ctl_buf_text(&found),
                        "4 expire_logs_days=10;9 local_infile=OFF;12 collation_server=utf8mb4_bin;"
                        "15 gcs.fc_limit=9;");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_are_judged),
        cmocka_unit_test(each_shared_option_is_as_its_table_says),
        cmocka_unit_test(only_buffers_are_held_against_the_memory),
        cmocka_unit_test(spellings_of_one_value_are_the_same),
        cmocka_unit_test(values_are_read_as_people_write_them),
        cmocka_unit_test(no_argument_needs_a_table),
        cmocka_unit_test(a_container_has_less_memory),
        cmocka_unit_test(only_lines_with_another_value_are_overridden),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
