/* Which variables travel, their record in a query event, and their spelling for another server. */
#include "plugin/provider/mariadb/formats/settings.h"

#include "plugin/binlog/write.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { DIGITS, MODE, TABLE, FORMAT };

#define VARIABLE(name, type, stock, members, kind) {name, type, stock, members, kind, NULL}

static const struct ls_variables all = {
    4,
    (struct ls_variable[]){
        [DIGITS] = VARIABLE("div_precision_increment", "INT", "4", "", LS_SETTINGS_OF_EXPRESSIONS),
        [MODE] = VARIABLE("old_mode", "SET", "A", "A,B", LS_SETTINGS_OF_EXPRESSIONS),
        [TABLE] =
            VARIABLE("innodb_ft_user_stopword_table", "VARCHAR", "", "", LS_SETTINGS_OF_STATEMENTS),
        [FORMAT] = VARIABLE("innodb_default_row_format", "ENUM", "dynamic", "compact,dynamic",
                            LS_SETTINGS_OF_SERVER)}};

static void *encode(const struct ls_variables *list, const struct ls_variable_values *values,
                    size_t *size)
{
    struct ls_edit record = ls_settings_begin(LS_SETTINGS_OF_SESSION);

    ls_settings_encode(&record, list, values, LS_REWRITE_SETTINGS_MAX);
    *size = record.len;
    return record.text;
}

static void an_unknown_variable_travels(void **state)
{
    assert_int_equal(ls_settings_kind_of("of_a_later_release", true), LS_SETTINGS_OF_EXPRESSIONS);
    assert_int_equal(ls_settings_kind_of("innodb_ft_enable_stopword", true),
                     LS_SETTINGS_OF_STATEMENTS);
    assert_int_equal(ls_settings_kind_of("lock_wait_timeout", true), 0);
    assert_int_equal(ls_settings_kind_of("old", true), 0);
    assert_int_equal(ls_settings_kind_of("innodb_default_row_format", false),
                     LS_SETTINGS_OF_SERVER);
    assert_int_equal(ls_settings_kind_of("read_only", false), 0);
}

static void a_record_implies_the_defaults_of_its_kinds(void **state)
{
    const struct ls_variable_values values = {4, (char *[]){"4", "", "d/t", "compact"}};
    struct ls_piece record = {};
    void *bytes = encode(&all, &values, &record.len);

    record.data = bytes;
    assert_string_equal(ls_settings_value(record, &all.list[DIGITS]), "4");
    assert_string_equal(ls_settings_value(record, &all.list[MODE]), "");
    assert_string_equal(ls_settings_value(record, &all.list[TABLE]), "d/t");
    assert_null(ls_settings_value(record, &all.list[FORMAT]));

    struct ls_edit list = {};
    ls_settings_append_blindly(&list, record);
    assert_string_equal(list.text, "old_mode=0, innodb_ft_user_stopword_table=_latin1'd/t'");
    free(list.text);

    record.len--; /* an entry without its end does not count */
    assert_string_equal(ls_settings_value(record, &all.list[TABLE]), "");
    free(bytes);
}

/* Or the other nodes would create a table that the origin cannot. */
static void an_engine_that_creates_no_table_travels(void **state)
{
    const struct ls_variables engine = {
        1, (struct ls_variable[]){VARIABLE("default_storage_engine", "VARCHAR", "InnoDB", "",
                                           LS_SETTINGS_OF_STATEMENTS)}};
    const struct ls_variable_values session = {1, (char *[]){"SEQUENCE"}},
                                    global = {1, (char *[]){"InnoDB"}};
    struct ls_piece record = {};
    void *bytes = encode(&engine, &session, &record.len);

    record.data = bytes;
    assert_string_equal(ls_settings_value(record, &engine.list[0]), "SEQUENCE");
    free(bytes);

    struct ls_edit list = {};
    ls_settings_append_unusual(&list, &engine, &session, &global);
    assert_string_equal(list.text, "default_storage_engine=_latin1'SEQUENCE'");
    free(list.text);
}

static void assert_spelt(size_t variable, const char *value, const char *wanted)
{
    struct ls_edit list = {};

    assert_int_equal(ls_settings_append(&list, &all.list[variable], value), wanted != NULL);
    if (wanted != NULL) {
        assert_string_equal(strchr(list.text, '=') + 1, wanted);
    }
    free(list.text);
}

static void a_value_becomes_one_literal_that_this_server_takes(void **state)
{
    assert_spelt(DIGITS, "12", "12");
    assert_spelt(DIGITS, "1, a=2", NULL);
    assert_spelt(MODE, "A,OF_A_LATER_RELEASE,B", "'A,B'");
    assert_spelt(MODE, "", "0");
    assert_spelt(TABLE, "", "NULL");
    assert_spelt(TABLE, "d/'", "_utf8mb4 X'642f27'");
    assert_spelt(FORMAT, "compact", "'compact'");
    assert_spelt(FORMAT, "comp", NULL);
}

static void a_name_may_be_a_keyword(void **state)
{
    const struct ls_variable v =
        VARIABLE("current_user", "INT", "0", "", LS_SETTINGS_OF_EXPRESSIONS);
    struct ls_edit list = {};

    assert_true(ls_settings_append(&list, &v, "1"));
    assert_string_equal(list.text, "`current_user`=1");
    free(list.text);
}

/* MariaDB 12 reports no default for it, and takes no NULL. */
static void a_series_without_a_path_has_the_default_one(void **state)
{
    const struct ls_variable path = {"path",
                                     "VARCHAR",
                                     (char *)ls_settings_stock_of("path", ""),
                                     "",
                                     ls_settings_kind_of("path", true),
                                     NULL};

    assert_string_equal(ls_settings_value((struct ls_piece){"\3", 1}, &path), "CURRENT_SCHEMA");
    assert_null(ls_settings_value((struct ls_piece){"\1", 1}, &path)); /* no row depends on it */

    struct ls_edit list = {};
    assert_true(ls_settings_append(&list, &path, ""));
    assert_string_equal(list.text, "`path`=_utf8mb4 X''");
    free(list.text);
}

static void a_record_leaves_its_event_as_it_was(void **state)
{
    uint8_t plain[LS_EVENT_MADE_MAX];
    const size_t plain_size = ls_event_make_timed_query(1, 2, 3, "DO 1", plain);
    struct ls_rewrite_query query;
    size_t size = 0;

    void *with = ls_rewrite_settings(plain, plain_size, (struct ls_piece){"\1a=b", 5}, &size);
    assert_true(ls_rewrite_read(with, size, &query));
    assert_int_equal(query.session.settings.len, 5);
    assert_string_equal(query.session.settings.data, "\1a=b");
    assert_memory_equal(query.text.at, "DO 1", query.text.len);

    void *without = ls_rewrite_settings(with, size, (struct ls_piece){NULL, 0}, &size);
    assert_int_equal(size, plain_size);
    assert_memory_equal(without, plain, size);
    free(with);
    free(without);
}

static void only_a_filter_of_a_named_source_passes(void **state)
{
    static const char *const filters[] = {"--binlog_do_db=a", "--loose-binlog-ignore=a",
                                          "--wsrep.replicate_do_table=a.b", "--replicate-ignore-db",
                                          "--replicate-rewrite-db=a->b"};
    char name[64];

    for (size_t i = 0; i < sizeof(filters) / sizeof(filters[0]); i++) {
        assert_true(ls_start_option_find_filter(filters[i], name, sizeof(name)));
    }
    assert_string_equal(name, "replicate-rewrite-db");
    assert_false(ls_start_option_find_filter(
        "--source.replicate-do-db=a\n--binlog-direct-non-transactional-updates\n\n"
        "--replicate-annotate-row-events\n--replicate-events-marked-for-skip=REPLICATE\n"
        "--replicate-same-server-id\n",
        name, sizeof(name)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_unknown_variable_travels),
        cmocka_unit_test(a_record_implies_the_defaults_of_its_kinds),
        cmocka_unit_test(an_engine_that_creates_no_table_travels),
        cmocka_unit_test(a_value_becomes_one_literal_that_this_server_takes),
        cmocka_unit_test(a_name_may_be_a_keyword),
        cmocka_unit_test(a_series_without_a_path_has_the_default_one),
        cmocka_unit_test(a_record_leaves_its_event_as_it_was),
        cmocka_unit_test(only_a_filter_of_a_named_source_passes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
