/* Takes each semicolon for the end of a statement. The parts of a compound one are then unknown. */
#include "plugin/sql/init_script.h"

#define LEAVES_REPLICATION                                                                         \
    "SET wsrep_on = OFF|SET wsrep_on = 0|SET SESSION wsrep_on = OFF|SET SESSION wsrep_on = 0"
#define SETS_MORE "SET PASSWORD|SET DEFAULT ROLE|SET STATEMENT"
#define HARMLESS                                                                                   \
    "SET|USE|SELECT|DO|SHOW|FLUSH|CACHE INDEX|LOAD INDEX|CHANGE MASTER|START|STOP|COMMIT|"         \
    "CREATE TEMPORARY|DROP TEMPORARY|UPDATE performance_schema . ? SET|"                           \
    "INSERT INTO performance_schema .|DELETE FROM performance_schema . ? WHERE"
#define CHANGES_SEQUENCE "NEXTVAL|SETVAL|NEXT VALUE"

static bool has(struct ls_lexer s, const char *pattern)
{
    return ls_lexer_seek(&s, pattern);
}

/* Without a default database, only a qualified name can be that of a stored function. */
static bool is_harmless(const struct ls_lexer *s, bool allows_programs, bool has_database)
{
    if (allows_programs && ls_lexer_is(s, "CALL")) {
        return true;
    }
    return ls_lexer_is(s, HARMLESS) && !ls_lexer_is(s, SETS_MORE) && !has(*s, CHANGES_SEQUENCE) &&
           (allows_programs || !ls_lexer_is(s, "SET|SELECT|DO|CREATE") ||
            !has(*s, has_database ? "(" : ". ? ("));
}

struct ls_lexer ls_init_script_find_write(const struct ls_sql_text *text, bool allows_programs)
{
    bool has_database = false;

    for (struct ls_lexer s = ls_lexer_begin(text);
         s.size > 0 && !ls_lexer_is(&s, LEAVES_REPLICATION); ls_lexer_next(&s)) {
        const struct ls_lexer first = s;

        if (ls_lexer_is_mark(&s, ';')) {
            continue;
        }
        const struct ls_lexer statement =
            ls_lexer_seek(&s, ";") ? ls_lexer_until(&first, s.at) : first;
        if (!is_harmless(&statement, allows_programs, has_database)) {
            return statement;
        }
        has_database |= ls_lexer_is(&statement, "USE");
    }
    return (struct ls_lexer){};
}
