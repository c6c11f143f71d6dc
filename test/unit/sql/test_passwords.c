/* Finds passwords in statements, and replaces them. */
#include "plugin/sql/passwords.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Each hash is "password|user|host|plugin". "weak" is rejected, and so is a hash that begins with
 * f. result NULL: the text stays. */
static void check_in(const char *collation, uint64_t sql_mode, const char *statement,
                     enum ls_secrecy secrecy, const char *result)
{
    const struct ls_sql_text text = {statement, strlen(statement), sql_mode};
    struct ls_passwords all = ls_passwords_find(&text, collation);
    size_t len = 0;

    for (struct ls_password *p = all.at; all.count > 0 && p < all.at + all.count; p++) {
        p->is_rejected = strcmp(p->clear.at, "weak") == 0;
        if (p->form == LS_PASSWORD_HASH || p->form == LS_PASSWORD_SET_HASH) {
            p->is_rejected = p->clear.at[0] == 'f';
            continue;
        }
        assert_true(asprintf(&p->hash, "%s|%s|%s|%s", p->clear.at, p->user.at ? p->user.at : "",
                             p->host.at ? p->host.at : "", p->plugin.at ? p->plugin.at : "") > 0);
    }
    char *copy = ls_passwords_replace(&text, &all, &len);
    assert_string_equal(copy != NULL ? copy : "-", result != NULL ? result : "-");
    assert_int_equal(all.secrecy, secrecy);
    free(copy);
    ls_passwords_free(&all);
}

static void check(const char *statement, enum ls_secrecy secrecy, const char *result)
{
    check_in("utf8mb4_general_ci", 0, statement, secrecy, result);
}

static void each_form_is_replaced(void **state)
{
    check("create user if not exists u identified by'p'", LS_SECRECY_SINGLE,
          "create user if not exists u identified by PASSWORD 'p|u|%|'");
    check(
        "CREATE OR REPLACE USER `a``b`@10.0.0.1 IDENTIFIED /* x */ BY \"p\"", LS_SECRECY_COMPOUND,
        "CREATE OR REPLACE USER `a``b`@10.0.0.1 IDENTIFIED /* x */ BY  PASSWORD 'p|a`b|10.0.0.1|'");
    check("ALTER USER CURRENT_USER() IDENTIFIED VIA a OR b AS '' OR 'c' USING PASSWORD ('p')",
          LS_SECRECY_SINGLE,
          "ALTER USER CURRENT_USER() IDENTIFIED VIA a OR b AS '' OR 'c' USING 'p|||c'");
    check("GRANT SELECT (a, b), INSERT ON d.t TO u@'h' IDENTIFIED BY 'p'", LS_SECRECY_GRANT,
          "GRANT SELECT (a, b), INSERT ON d.t TO u@'h' IDENTIFIED BY  PASSWORD 'p|u|h|'");
    check("GRANT r TO a, b IDENTIFIED WITH x AS PASSWORD('p')", LS_SECRECY_COMPOUND,
          "GRANT r TO a, b IDENTIFIED WITH x AS 'p|b|%|x'");
    check("SET PASSWORD FOR u@localhost=PASSWORD('p')", LS_SECRECY_SINGLE,
          "SET PASSWORD FOR u@localhost='p|u|localhost|'");
    check("SET @a = PASSWORD('q'), PASSWORD := OLD_PASSWORD('p')", LS_SECRECY_COMPOUND,
          "SET @a = PASSWORD('q'), PASSWORD := 'p|||'");
    check("SET STATEMENT a=1, b=2 FOR SET PASSWORD = PASSWORD('p')", LS_SECRECY_SINGLE,
          "SET STATEMENT a=1, b=2 FOR SET PASSWORD = 'p|||'");
}

static void a_password_is_read_as_the_server_does(void **state)
{
    check("SET PASSWORD = PASSWORD('a''b\\'c\\n\\Z\\%\\q\\\\_')", LS_SECRECY_SINGLE,
          "SET PASSWORD = 'a'b'c\n\032\\%q\\_|||'");
    check_in("latin1_bin", LS_MODE_NO_BACKSLASH_ESCAPES, "SET PASSWORD = PASSWORD('a\\')",
             LS_SECRECY_SINGLE, "SET PASSWORD = 'a\\|||'");
    check_in("sjis_bin", 0, "SET PASSWORD = PASSWORD('\x95\\')", LS_SECRECY_SINGLE,
             "SET PASSWORD = '\x95\\|||'");
    check_in("latin1_bin", 0, "SET PASSWORD = PASSWORD('\x95\\n')", LS_SECRECY_SINGLE,
             "SET PASSWORD = '\x95\n|||'");
}

static void a_text_in_place_of_a_hash_is_found(void **state)
{
    check("SET PASSWORD FOR u = 'p'", LS_SECRECY_SINGLE, "SET PASSWORD FOR u = 'p|u|%|'");
    check("CREATE USER u IDENTIFIED BY PASSWORD 'p', v IDENTIFIED VIA a AS 'q' OR b",
          LS_SECRECY_COMPOUND,
          "CREATE USER u IDENTIFIED BY PASSWORD 'p|u|%|', v IDENTIFIED VIA a AS 'q|v|%|a' OR b");
}

static void a_rejected_account_gets_no_plugin(void **state)
{
    check("CREATE USER u IDENTIFIED/*!*/BY'weak', v IDENTIFIED BY 'p'", LS_SECRECY_COMPOUND,
          "CREATE USER u IDENTIFIED/*!*/VIA " LS_PLUGIN_OF_REJECTED
          " USING'-', v IDENTIFIED BY  PASSWORD 'p|v|%|'");
    check("ALTER USER u IDENTIFIED BY PASSWORD 'f123456789abcdef'", LS_SECRECY_SINGLE,
          "ALTER USER u IDENTIFIED VIA " LS_PLUGIN_OF_REJECTED " USING  '-'");
    check("GRANT r TO u IDENTIFIED VIA a OR`b`AS PASSWORD('weak')", LS_SECRECY_GRANT,
          "GRANT r TO u IDENTIFIED VIA a OR " LS_PLUGIN_OF_REJECTED " AS '-'");
}

static void other_texts_stay(void **state)
{
    check("CREATE USER u IDENTIFIED BY ''", LS_SECRECY_SINGLE, NULL);
    check("CREATE USER u IDENTIFIED BY PASSWORD '0123456789abcdef'", LS_SECRECY_SINGLE, NULL);
    check("SET PASSWORD = '*0123456789012345678901234567890123456789'", LS_SECRECY_SINGLE, NULL);
    check("SET PASSWORD = 'invalid'", LS_SECRECY_SINGLE, NULL);
    check("SET PASSWORD = ''", LS_SECRECY_SINGLE, NULL);
    check("CREATE USER u IDENTIFIED BY 'unclosed", LS_SECRECY_SINGLE, NULL);
    check("CREATE PROCEDURE p() CREATE USER u IDENTIFIED BY 'p'", LS_SECRECY_SINGLE, NULL);
    check("ALTER SERVER s OPTIONS (PASSWORD 'p')", LS_SECRECY_SINGLE, NULL);
    check("CREATE TABLE t (connection INT) CONNECTION 'x'", LS_SECRECY_SINGLE, NULL);
    check("CREATE TABLE t (connection INT, password TEXT)", LS_SECRECY_NONE, NULL);
    check("UPDATE t SET password = PASSWORD('p')", LS_SECRECY_NONE, NULL);
    check("CREATE USER u", LS_SECRECY_NONE, NULL);
}

/* A statement can end anywhere. */
static void any_prefix_is_safe(void **state)
{
    static const char *const statements[] = {"GRANT ALL ON *.* TO 'a'@h.i IDENTIFIED VIA x USING "
                                             "PASSWORD('\\p') OR y, b IDENTIFIED BY 'q'",
                                             "SET PASSWORD FOR u@ = OLD_PASSWORD('\x95\\')"};

    for (size_t i = 0; i < sizeof(statements) / sizeof(statements[0]); i++) {
        for (size_t len = 0; len <= strlen(statements[i]); len++) {
            struct ls_passwords all =
                ls_passwords_find(&(struct ls_sql_text){statements[i], len, 0}, "sjis_bin");

            assert_true(all.count == 0 || all.at[all.count - 1].end <= len);
            ls_passwords_free(&all);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_form_is_replaced),
        cmocka_unit_test(a_password_is_read_as_the_server_does),
        cmocka_unit_test(a_text_in_place_of_a_hash_is_found),
        cmocka_unit_test(a_rejected_account_gets_no_plugin),
        cmocka_unit_test(other_texts_stay),
        cmocka_unit_test(any_prefix_is_safe),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
