/* The table that judges DDL: each objection alone, and each one against all that rank below it. */
#include "plugin/provider/ddl/rules/objections.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

struct row {
    struct ls_ddl_objections objections;
    wsrep_status_t status;
    enum ls_ddl_tell report;
    const char *start, *words; /* of the text */
};

#define REFUSED "Refused, and no node has changed. "
#define UNPATCHED REFUSED "Without patches (server.patches), this node "
#define TOLD(start, words, ...) {{__VA_ARGS__}, WSREP_NOT_ALLOWED, LS_DDL_TELL_CLIENT, start, words}
#define SILENT(status, ...) {{__VA_ARGS__}, status, LS_DDL_TELL_NOTHING, "", ""}

/* In the order of their rank. No two set the same field. */
static const struct row refusals[] = {
    TOLD(REFUSED, "may have been prepared under another old_mode,", .prepared_under = "old_mode"),
    TOLD("replica", "", .replica = "replica"),
    TOLD(REFUSED, "is sending an SST", .holds_up_backup = true),
    SILENT(WSREP_NODE_FAIL, .is_inconsistent = true),
    SILENT(WSREP_CONN_FAIL, .takes_no_commits = true),

    TOLD(REFUSED, "With AUTO", .from_query.adds_partitions_itself = true),
    TOLD(REFUSED, "without its options", .from_query.loses_options = true),
    TOLD(REFUSED, "is not in InnoDB", .from_query.replaces_in_vain = true),
    TOLD(REFUSED, "Run DROP TABLE first", .from_query.replaces_tied_table = true),
    TOLD(REFUSED, "although wsrep_mode", .from_query.sends_no_rows = true),
    TOLD(REFUSED, "crash-safe Aria", .from_query.is_crash_safe_aria = true),
    TOLD("formula", "", .from_query.formula = "formula"),
    TOLD("definition", "", .from_query.definition = "definition"),

    TOLD(REFUSED, "COMMIT first", .writes_in_transaction = true),
    TOLD(REFUSED, "with a trigger or a stored function", .writes_in_program = true),
    TOLD(REFUSED, "Under LOCK TABLES, a stored program", .writes_in_locked_program = true),

    TOLD("Table 't' asks for storage engine Aria,", "", .forbidden_engine = "Aria",
         .forbidden_table = "t"),
    TOLD("This table cannot be converted", "", .cannot_be_reworded = true),
    TOLD(REFUSED, "duplicates of d.t, because why.", .sorted_db = "d", .sorted_table = "t",
         .sort_cause = "why"),

    TOLD(UNPATCHED, "MyISAM or Aria", .unpatched.writes_other_engine = true),
    TOLD(UNPATCHED, "who CURRENT_USER", .unpatched.names_own_account = true),
    TOLD(UNPATCHED, "whose password", .unpatched.sets_own_password = true),
    TOLD(UNPATCHED, "holds LOCK TABLES", .unpatched.holds_table_locks = true),
    TOLD(UNPATCHED, "in which it has parsed", .unpatched.is_parsed_differently = true),
    TOLD(UNPATCHED, "Add LOCK=SHARED", .unpatched.may_copy_partitions_online = true),
    TOLD(UNPATCHED, "the session's settings here", .unpatched.lacks_settings = true),
    TOLD(UNPATCHED, "with error 1820.", .unpatched.query_error = 1820),
    TOLD("Without patches", "old_passwords", .unpatched.lacks_old_passwords = true),

    TOLD("Cannot read the authentication plugin of ann.", "", .password.unread_plugin_of = "ann"),
    TOLD("The authentication plugin 'pam' is not", "", .password.missing_plugin = "pam"),
    TOLD("With checker, set a password", "", .password.cannot_foresee = true,
         .password.validator = "checker"),
    TOLD("Your password does not satisfy", "", .password.is_rejected = true),
    TOLD("Another statement", "of ann; repeat", .password.changed_account = "ann"),
    TOLD("Cannot read the account of ann.", "", .password.unread_account = "ann"),

    SILENT(WSREP_WARNING, .meets_build = true),
    TOLD(REFUSED, "trigger's table was renamed", .has_lost_trigger = true),
    TOLD(REFUSED, "does not have that role", .has_lost_role = true),
    TOLD(REFUSED, "admin does not exist", .lacks_admin = true),
    TOLD(REFUSED, "the view's file", .drops_unread_view = true),
    SILENT(WSREP_WARNING, .has_stale_table = true),

    TOLD(REFUSED, "ignores IDENTIFIED", .unsafe.identifies_current_user = true),
    TOLD(REFUSED, "With AUTO", .unsafe.adds_partitions_itself = true),
    TOLD(REFUSED, "SYSTEM_TIME INTERVAL", .unsafe.removes_own_history = true),
    TOLD(REFUSED, "reads double quotes", .unsafe.changes_own_quoting = true),
    TOLD(REFUSED, "would join the words", .unsafe.joins_words = true),
    TOLD(REFUSED, "has a default such as", .unsafe.takes_varying_default = true),
    TOLD(REFUSED, "a cluster\" in the manual",
         .unsafe.cannot_reload = "this node lacks plugin_load_add=lockstep_status"),
    TOLD(REFUSED, "Drop only the tables", .unsafe.drops_system_schema = true),
    TOLD(REFUSED, "has the file 100%s.csv.", .unsafe.stray_file = "100%s.csv"),
    TOLD(REFUSED, "Write its value", .unsafe.needs_session = true),
    TOLD(REFUSED, "another result from UUID.", .unsafe.write_part = "UUID"),
    TOLD(REFUSED, "because it differs.", .unsafe.write_table = "it differs"),
    TOLD(REFUSED, "values of its parameters", .unsafe.has_parameter = true),
    TOLD(REFUSED "rows", "", .unsafe.of_rows = "rows"),
    TOLD("emptying", "", .emptying = "emptying"),

    TOLD(REFUSED, "SET SESSION path", .sets_path = true),
    TOLD(UNPATCHED, "new path", .unpatched.lacks_path = true),
    TOLD(UNPATCHED, "utf8mb3 or utf8mb4", .unpatched.lacks_utf8 = true),
    TOLD(REFUSED, "SET SESSION character_set_collations", .sets_collations = true),
    TOLD(REFUSED, "has read the view", .sets_mode_of_view = true),

    TOLD("files", "", .lacks_files = "files"),
    TOLD("lock", "", .lacks_lock = "lock"),
    TOLD("The other nodes lack", "temporary table", .mixes_temporary = true),
    TOLD("In this sql_mode", "only a part", .sends_part_of_model = true),
    TOLD("model", "", .misread_model = "model"),
    TOLD("EXCHANGE PARTITION", "", .exchanges_in_transaction = true),
    {{.lacks_definer_right = true}, WSREP_NOT_ALLOWED, LS_DDL_TELL_LOG, "An account", "SET USER"},

    TOLD(REFUSED, "cannot share an event", .cannot_share_event = true),
    TOLD(REFUSED, "cannot convert a table", .cannot_convert = true),
    TOLD(REFUSED, "Node n2 has not reported", .member = {.is_found = true, .name = "n2"}),
};
constexpr size_t REFUSALS = sizeof(refusals) / sizeof(refusals[0]);

static const struct row others[] = {
    SILENT(WSREP_OK),
    /* These only word or qualify another objection. */
    SILENT(WSREP_OK, .is_surely_prepared_so = true, .forbidden_table = "t", .sorted_table = "t",
           .password.validator = "checker", .reorders = LS_DDL_REORDERS_MAX, .reports_unsafe = true,
           .cannot_pass = true, .forbids_engines = true),
    TOLD(REFUSED, "was prepared under", .prepared_under = "x", .is_surely_prepared_so = true),
    TOLD(REFUSED, "=refuse forbids", .cannot_convert = true, .forbids_engines = true),
    TOLD(REFUSED, "of n2 cannot fly: it lacks a patch for that (see lockstepctl status). Walk",
         .member = {true, "n2", "fly", "Walk"}),
    /* A table that is always written is given up. */
    SILENT(WSREP_WARNING, .has_stale_table = true, .reorders = LS_DDL_REORDERS_MAX - 1,
           .unsafe.of_rows = "rows"),
    TOLD(REFUSED "rows", "", .has_stale_table = true, .reorders = LS_DDL_REORDERS_MAX,
         .unsafe.of_rows = "rows"),
    TOLD(REFUSED "rows", "", .unsafe.of_rows = "rows", .reports_unsafe = true, .cannot_pass = true),
};

static void expect(const struct ls_ddl_objections *o, const struct row *wanted)
{
    const struct ls_ddl_plan plan = ls_ddl_judge(o);

    if (strncmp(plan.text, wanted->start, strlen(wanted->start)) != 0 ||
        strstr(plan.text, wanted->words) == NULL) {
        fail_msg("wanted \"%s\" and \"%s\", got \"%s\"", wanted->start, wanted->words, plan.text);
    }
    assert_int_equal(plan.status, wanted->status);
    assert_int_equal(plan.report, wanted->report);
    assert_true(strlen(plan.text) < sizeof(plan.text) - 1); /* its advice is not cut off */
}

/* The rows are static, so all their other bytes are zero. */
static void add(struct ls_ddl_objections *to, const struct row *row)
{
    for (size_t i = 0; i < sizeof(*to); i++) {
        ((unsigned char *)to)[i] |= ((const unsigned char *)&row->objections)[i];
    }
}

static void each_case_gets_its_answer(void **state)
{
    for (size_t i = 0; i < REFUSALS; i++) {
        expect(&refusals[i].objections, &refusals[i]);
    }
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        expect(&others[i].objections, &others[i]);
    }
}

static void the_first_refusal_wins(void **state)
{
    struct ls_ddl_objections all;

    memset(&all, 0, sizeof(all)); /* add() also reads the padding */
    for (size_t i = REFUSALS; i-- > 0;) {
        add(&all, &refusals[i]);
        expect(&all, &refusals[i]);
    }
}

static void reporting_lets_only_a_hazard_pass(void **state)
{
    for (size_t i = 0; i < REFUSALS; i++) {
        struct ls_ddl_objections o = refusals[i].objections;

        o.reports_unsafe = true;
        if (ls_ddl_is_unsafe(&o.unsafe)) {
            expect(&o, &(struct row){{}, WSREP_OK, LS_DDL_TELL_WARNING, "", refusals[i].words});
        } else {
            o.unsafe.of_rows = "rows";
            expect(&o, &refusals[i]);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_case_gets_its_answer),
        cmocka_unit_test(the_first_refusal_wins),
        cmocka_unit_test(reporting_lets_only_a_hazard_pass),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
