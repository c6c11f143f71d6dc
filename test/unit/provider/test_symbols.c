/* The server adapter in situations that no installable server offers. Stand-ins are put into the
 * table of symbols; test/cluster/server/t_server_symbols.sh has the real server. */
#include "plugin/provider/mariadb/compat.h"
#include "plugin/provider/mariadb/gaps.h"
#include "plugin/provider/mariadb/hooks/error_handler.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/cluster_status.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

enum { COM_CONNECT = 11, COM_DAEMON = 29, ER_QUERY_INTERRUPTED = 1317 };

/* As MariaDB 12 has it: OFF, ON, NO_LOCK, NO_LOCK_NO_ADMIN. */
__attribute__((visibility("default"))) unsigned long read_only;

static void test_read_only_as_an_enum(void **state)
{
    (void)state;
    ls_symbols_load(true);
    assert_false(ls_server_is_read_only());
    for (unsigned long level = 1; level <= 3; level++) {
        read_only = level;
        assert_true(ls_server_is_read_only());
        read_only = level << (8 * (sizeof(read_only) - 1)); /* the other byte order */
        assert_true(ls_server_is_read_only());
    }
}

static void test_silent_without_a_server(void **state)
{
    struct ls_compat c;

    (void)state;
    ls_symbols_load(true);
    ls_compat_check(&c);
    assert_string_equal(c.missing, "");
    assert_false(c.untested);
}

/* Checks a server whose storage engines were compiled for `release`, and that announces `version`.
 */
static const struct ls_compat *check_server(unsigned release, const char *version)
{
    static unsigned descriptor;
    static const struct ls_server_declaration engine = {.type = LS_MYSQL_STORAGE_ENGINE_PLUGIN,
                                                        .info = &descriptor};
    static const void *const plugins[] = {&engine, NULL};
    static struct ls_compat c;

    descriptor = release << LS_ENGINE_VERSION_SHIFT;
    ls_symbols.mandatory_plugins = plugins;
    ls_symbols.version = version;
    ls_series_identify();
    ls_compat_check(&c);
    return &c;
}

static void test_series(void **state)
{
    const struct ls_compat *c = check_server(130301, "13.3.1-MariaDB-log");

    (void)state;
    assert_true(c->untested);
    assert_int_equal(c->release, 130301);
    assert_null(ls_series());
    assert_false(check_server(110809, "10.6.0")->untested);
    assert_int_equal(ls_series()->number, 1108);
    assert_true(check_server(110702, "11.8.9-MariaDB-0+deb13u1")->untested);
    assert_null(ls_series());
    assert_true(check_server(110899, "11.8.99-MariaDB-0+deb13u1")->untested);
    assert_non_null(ls_series());
    assert_false(check_server(101119, "10.11.19-MariaDB-0+deb12u1-log")->untested);
    assert_true(check_server(101119, "10.11.19-MariaDB-ubu2204")->untested);
}

/* lockstepctl decides by the list which settings a node needs, and the provider by the rows. */
static void test_rows_are_the_tested_series(void **state)
{
    (void)state;
    for (unsigned number = 1000; number < 1500; number++) {
        char name[16];

        (void)check_server(number * 100 + 1, NULL);
        assert_int_equal(ls_series() != NULL, ls_series_is_tested(number));
        snprintf(name, sizeof(name), "%u.%u", number / 100, number % 100);
        assert_true(ls_series() == NULL || strstr(LS_SERIES_NAMES, name) != NULL);
    }
}

static void test_builds_from_source(void **state)
{
    char plain[] = "12.3.3-MariaDB-"; /* as a constant, it would count as this program's version */

    (void)state;
    plain[strlen(plain) - 1] = '\0';
    assert_false(check_server(120303, plain)->untested);
    assert_false(ls_series_build_is_known());
    assert_false(check_server(110413, "11.4.13-MariaDB-log")->untested);
    assert_true(check_server(120303, "12.3.3-MariaDB-ubu2404-log")->untested);
    assert_non_null(ls_series());
}

/* MariaDB 12.3 has padded the header of a block from three words to four. */
static void test_size_of_a_block(void **state)
{
    const size_t header[] = {1, 12, 11, 2};

    (void)state;
    (void)check_server(110809, NULL);
    assert_int_equal(ls_series_block_size(header + 4), 11);
    (void)check_server(120303, NULL);
    assert_int_equal(ls_series_block_size(header + 4), 12);
    (void)check_server(130001, NULL);
    assert_int_equal(ls_series_block_size(header + 4), 12);
}

/* A program without any symbol has more gaps than the text can hold. */
static void test_gaps(void **state)
{
    struct ls_gaps all = {}, read = {};
    char list[LS_GAPS_TEXT_SIZE];

    (void)state;
    ls_symbols_each_missing(ls_gaps_add, &all);
    ls_gaps_add_lines(&read, all.lines);
    assert_int_equal(read.sets, LS_PATCHES_ALL);
    assert_non_null(strstr(ls_gaps_list(&read, LS_FOR_SPEED, list), ", binlog_filter"));
    read = (struct ls_gaps){};
    ls_gaps_add_lines(&read,
                      "0123 7\n[Note] speed: no\nrollback: no\nspeed: hook a\nspeed: hook b");
    assert_int_equal(read.sets, LS_FOR_SPEED);
    assert_string_equal(ls_gaps_list(&read, LS_FOR_SPEED, list), "hook a, hook b");
}

/* The file of test-server names guarantees, also one that an earlier release has written. */
static void test_admitted_sets(void **state)
{
    const char *safety = ls_patch_set_guarantees(LS_FOR_SAFETY);
    char list[1024];

    (void)state;
    assert_int_equal(ls_patch_sets_complete_in(safety), LS_FOR_SAFETY);
    assert_int_equal(ls_patch_sets_complete_in(strchr(safety, ',')), 0);
    assert_int_equal(ls_patch_sets_complete_in(ls_patch_set_guarantees(LS_FOR_SPEED)), 0);
    snprintf(list, sizeof(list), "row-search\r\n%s\nsingle-sync transparent\n", safety);
    assert_int_equal(ls_patch_sets_complete_in(list), LS_FOR_SAFETY);
    snprintf(list, sizeof(list), "row-search\r\n%s\nsingle-sync build-ahead\n", safety);
    assert_int_equal(ls_patch_sets_complete_in(list), LS_FOR_SAFETY | LS_FOR_SPEED);
    assert_int_equal(ls_patch_set_of("transparent-rows: lost"), LS_FOR_TRANSPARENT);
    assert_int_equal(ls_patch_set_of("transparent-tables"), LS_FOR_SAFETY);
    assert_int_equal(ls_patch_set_of("speed: lost"), LS_FOR_SPEED);
}

static void test_steps_of_a_copy(void **state)
{
    (void)state;
    (void)check_server(101119, NULL);
    assert_int_equal(ls_series_copy_step(LS_HA_EXTRA_PREPARE_FOR_RENAME), LS_COPY_NO_STEP);
    assert_int_equal(ls_series_copy_step(LS_HA_EXTRA_BEGIN_COPY), LS_COPY_BEGINS);
    assert_int_equal(ls_series_copy_step(LS_HA_EXTRA_BEGIN_ALTER_IGNORE_COPY), LS_COPY_BEGINS);
    assert_int_equal(ls_series_copy_step(LS_HA_EXTRA_BEGIN_ALTER_IGNORE_COPY + 1), LS_COPY_ENDS);
    (void)check_server(101111, NULL);
    assert_int_equal(ls_series_copy_step(LS_HA_EXTRA_BEGIN_COPY + 1), LS_COPY_ENDS);
}

/* As the server has it among its constants. */
__attribute__((visibility("default"))) const char compiled_version[] = "\0"
                                                                       "11.8.7-MariaDB";

static void test_series_without_symbols(void **state)
{
    (void)state;
    ls_symbols.mandatory_plugins = NULL;
    ls_symbols.version = "5.7.44";
    ls_series_identify();
    assert_int_equal(ls_series_release(), 110807);
    assert_int_equal(ls_series()->number, 1108);
}

static bool ready = true;

static bool is_ready(void)
{
    return ready;
}

static void set_ready(bool now)
{
    ready = now;
}

static ls_mutex replicas_lock = LS_MUTEX_STATIC;
static unsigned replicas;

static unsigned running_replicas(bool locked)
{
    assert_true(locked);
    return replicas;
}

static void show_replicas(void)
{
    ls_symbols.running_replicas = running_replicas;
    ls_symbols.replicas_lock = &replicas_lock;
    ls_symbols.replicas_lock_size = sizeof(replicas_lock) + sizeof(void *);
}

static void test_ready_stays_on_while_a_replica_may_run(void **state)
{
    struct ls_ready r;

    (void)state;
    ls_symbols.is_ready = is_ready;
    ls_symbols.set_ready = set_ready;
    ls_symbols.mode = NULL;
    show_replicas();
    ls_ready_init(&r);
    ls_ready_take(&r);
    ls_mutex_lock(&replicas_lock);
    ls_ready_follow(&r, true);
    assert_true(ready);
    ls_mutex_unlock(&replicas_lock);
    ls_ready_follow(&r, true);
    assert_false(ready);
    replicas = 1;
    ls_ready_follow(&r, true);
    assert_true(ready);
    replicas = 0;
    ls_ready_destroy(&r);
}

static void test_a_shutdown_is_no_running_replica(void **state)
{
    static char shutting_down;

    (void)state;
    ls_symbols.shutting_down = &shutting_down;
    show_replicas();
    replicas = 1;
    assert_int_equal(ls_server_replicas(), LS_REPLICAS_RUN);
    shutting_down = 1;
    assert_int_equal(ls_server_replicas(), LS_REPLICAS_UNKNOWN);
    ls_symbols.shutting_down = NULL;
    replicas = 0;
}

static void test_ready_stays_on_while_it_would_skip_foreign_keys(void **state)
{
    static unsigned long long mode = 0x7f; /* all flags of 10.11 */
    struct ls_ready r;

    (void)state;
    ls_symbols.is_ready = is_ready;
    ls_symbols.set_ready = set_ready;
    ls_symbols.mode = &mode;
    show_replicas();
    ls_ready_init(&r);
    ls_ready_take(&r);
    ls_ready_follow(&r, true);
    assert_false(ready);
    mode = 0x80;
    for (int i = 0; i < 2; i++) {
        ls_ready_follow(&r, true);
        assert_true(ready);
    }
    ls_ready_destroy(&r);
}

static int command, passed_on;
static atomic_int revived;

static void *current(void)
{
    return &command;
}

static unsigned long thread_id(const void *thd)
{
    return 0;
}

static int command_of(void *thd)
{
    return command;
}

static void reset_killed(void *thd)
{
    revived++;
}

static void usual_handler(unsigned code, const char *text, unsigned long flags)
{
    passed_on++;
}

static void test_only_background_connections_are_revived(void **state)
{
    static ls_server_error_handler *hook = usual_handler;

    (void)state;
    ls_symbols.current = current;
    ls_symbols.thread_id = thread_id;
    ls_symbols.command = command_of;
    ls_symbols.reset_killed = reset_killed;
    ls_symbols.error_handler = &hook;
    ls_hook_error_handler();
    command = COM_CONNECT; /* of the allow list or of SIGHUP: freed as soon as this returns */
    hook(ER_QUERY_INTERRUPTED, "", 0);
    assert_int_equal(passed_on, 1);
    command = COM_DAEMON;
    hook(ER_QUERY_INTERRUPTED, "", 0);
    for (int i = 0; i < 3000 && revived == 0; i++) {
        ls_thread_sleep(10000);
    }
    assert_int_equal(revived, 1);
    assert_int_equal(passed_on, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_read_only_as_an_enum),
        cmocka_unit_test(test_silent_without_a_server),
        cmocka_unit_test(test_series),
        cmocka_unit_test(test_rows_are_the_tested_series),
        cmocka_unit_test(test_builds_from_source),
        cmocka_unit_test(test_size_of_a_block),
        cmocka_unit_test(test_gaps),
        cmocka_unit_test(test_admitted_sets),
        cmocka_unit_test(test_steps_of_a_copy),
        cmocka_unit_test(test_series_without_symbols),
        cmocka_unit_test(test_ready_stays_on_while_a_replica_may_run),
        cmocka_unit_test(test_a_shutdown_is_no_running_replica),
        cmocka_unit_test(test_ready_stays_on_while_it_would_skip_foreign_keys),
        cmocka_unit_test(test_only_background_connections_are_revived),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
