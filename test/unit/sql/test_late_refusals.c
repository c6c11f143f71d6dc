/* Which statements on views, routines and accounts are held, and until when. */
#include "plugin/sql/late_refusals.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void the_list(void **state)
{
    static const struct {
        const char *command, *text;
        enum ls_late_refusal refusal;
    } cases[] = {
        {"create_user", "CREATE USER u", LS_REFUSED_NEVER},
        {"create_user", "CREATE USER IF NOT EXISTS 'u'@'%', `v`@localhost;", LS_REFUSED_NEVER},
        {"create_user", "CREATE USER u IDENTIFIED BY PASSWORD '*00'", LS_REFUSED_ANY_TIME},
        {"create_user", "CREATE USER u /*!100000 IDENTIFIED VIA ed25519 */", LS_REFUSED_ANY_TIME},
        {"create_user", "CREATE USER", LS_REFUSED_ANY_TIME},
        {"create_role", "CREATE ROLE r", LS_REFUSED_ANY_TIME},
        {"drop_user", "DROP USER IF EXISTS u@h", LS_REFUSED_NEVER},
        {"drop_user", "DROP USER u, CURRENT_USER", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT SELECT, CREATE VIEW ON d.* TO u WITH GRANT OPTION", LS_REFUSED_NEVER},
        {"grant", "grant all on *.* to a, b@c", LS_REFUSED_NEVER},
        {"grant", "GRANT EXECUTE ON PROCEDURE `d`.p TO r", LS_REFUSED_NEVER},
        {"grant", "GRANT SELECT (a) ON d.v TO u", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT SELECT ON d.t TO u IDENTIFIED BY 'p'", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT SELECT ON d.t TO u WITH MAX_USER_CONNECTIONS 1", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT SELECT ON d.t TO CURRENT_ROLE", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT PROXY ON a TO b", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT SELECT ON d.t", LS_REFUSED_ANY_TIME},
        {"grant", "GRANT", LS_REFUSED_ANY_TIME},
        {"grant_role", "GRANT r /*!999999 ON d.t */ TO u", LS_REFUSED_ANY_TIME},
        {"revoke", "REVOKE GRANT OPTION ON d.t FROM u", LS_REFUSED_NEVER},
        {"create_procedure", "CREATE PROCEDURE p() SELECT 1", LS_REFUSED_NEVER},
        {"create_function", "CREATE FUNCTION f() RETURNS INT RETURN 1", LS_REFUSED_BY_BINLOG},
        {"create_udf", "CREATE FUNCTION f RETURNS INT SONAME 'f.so'", LS_REFUSED_ANY_TIME},
        {"drop_view", "DROP VIEW v, w", LS_REFUSED_NEVER},
        {"drop_view", "DROP VIEW IF EXISTS v", LS_REFUSED_UNTIL_TURN},
        {"create_view", "CREATE OR REPLACE VIEW v AS SELECT 1", LS_REFUSED_BY_SOURCES},
        {"create_view", "ALTER VIEW v AS SELECT 1", LS_REFUSED_ANY_TIME},
        {"create_view", "/*!999999 CREATE */ ALTER VIEW v AS SELECT 1", LS_REFUSED_ANY_TIME},
        {"", "DROP VIEW v", LS_REFUSED_ANY_TIME},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_statement st = ls_statement_of(cases[i].text, strlen(cases[i].text));

        if (ls_late_refusal_of(cases[i].command, &st) != cases[i].refusal) {
            fail_msg("%s", cases[i].text);
        }
    }
}

static void expect(struct ls_ddl_facts f, bool is_held, bool is_certain)
{
    assert_int_equal(ls_ddl_needs_holding(&f), is_held);
    assert_int_equal(ls_ddl_is_certain_at_turn(&f), is_certain);
}

#define OTHER(...) ((struct ls_ddl_facts){.command = LS_COMMAND_OTHER, __VA_ARGS__})
#define ADMIN(refusal, ...) OTHER(.is_administrator = true, .late_refusal = refusal, __VA_ARGS__)

static void the_session(void **state)
{
    (void)state;
    expect(ADMIN(LS_REFUSED_NEVER, .has_binlog = true), false, true);
    expect(ADMIN(LS_REFUSED_BY_BINLOG), false, true);
    expect(ADMIN(LS_REFUSED_BY_BINLOG, .has_binlog = true), true, false);
    expect(ADMIN(LS_REFUSED_UNTIL_TURN), true, true);
    expect(ADMIN(LS_REFUSED_BY_SOURCES, .reads_only_tables = true), true, true);
    expect(ADMIN(LS_REFUSED_BY_SOURCES), true, false);
    expect(ADMIN(LS_REFUSED_ANY_TIME), true, false);
    expect(ADMIN(LS_REFUSED_NEVER, .under_lock_tables = true), true, false);
    expect(ADMIN(LS_REFUSED_NEVER, .has_only_text = true), true, false);
    expect(OTHER(.late_refusal = LS_REFUSED_NEVER), true, false);
}

static void the_keys_of_a_dump(void **state)
{
    struct ls_ddl_facts f = {.command = LS_COMMAND_ALTER_TABLE, .under_lock_tables = true};

    (void)state;
    expect(f, true, false);
    f.switches_locked_keys = true;
    expect(f, false, false);
    f.uses_other_engine = true;
    expect(f, true, false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_list), cmocka_unit_test(the_session),
                                       cmocka_unit_test(the_keys_of_a_dump)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
