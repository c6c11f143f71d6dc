/* Only InnoDB knows which definitions it takes. So the reworded statement is tried first. If InnoDB
 * refuses it, as it then does on all nodes, the client's own statement follows. */
#include "plugin/provider/ddl/origin/to_innodb.h"

#include "plugin/provider/ddl/origin/create_select.h"
#include "plugin/provider/ddl/rules/conversion.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/hooks/create_table.h"
#include "plugin/provider/mariadb/server/nested_sql.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/statement_session.h"
#include "plugin/provider/mariadb/server/transparent.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/rewrite.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WARNING_SIZE 512
#define ALTER_SIZE (4 * LS_TABLE_NAME_SIZE + 256)

static _Thread_local bool is_nested;
/* The server forgets earlier warnings when a statement begins, and counts no later one. So the
 * nested statement gives this one. */
static _Thread_local char warning[WARNING_SIZE];

static void give_warning(void)
{
    if (warning[0] != '\0') {
        ls_server_warn_of_engine(warning);
        warning[0] = '\0';
    }
}

static void word_converted(const struct ls_table_name *t, const char *engine)
{
    snprintf(warning, sizeof(warning),
             "Using storage engine InnoDB for table '%s' in place of %s, because "
             "cluster.transparent is on",
             t->table, engine);
}

static void word_kept(const struct ls_table_name *t, const char *engine, const char *why,
                      unsigned error)
{
    char number[32] = "";

    if (error != 0) {
        snprintf(number, sizeof(number), " (error %u)", error);
    }
    snprintf(warning, sizeof(warning), "Table '%s' keeps storage engine %s, because %s%s. %s",
             t->table, engine, why, number,
             ls_server_replicates_engine(engine)
                 ? "Its changes are replicated only as statements, by wsrep_mode"
                 : "Its rows are not replicated");
}

static bool execute(const char *text, size_t len)
{
    is_nested = true;
    const bool ok = ls_nested_execute(text, len);
    is_nested = false;
    warning[0] = '\0';
    return ok;
}

static bool convert(const struct ls_sql_text *text, const struct ls_engines_conversion *c,
                    const struct ls_table_name *t)
{
    word_converted(t, c->engine);
    if (execute(c->text, c->len)) {
        return true;
    }
    const unsigned error = ls_session_error();
    if (!ls_conversion_may_blame_innodb(error) || ls_server_is_killed()) {
        return false;
    }
    ls_own_session_clear_error();
    word_kept(t, c->engine, "InnoDB cannot take its definition", error);
    return execute(text->at, text->len);
}

/* The values of parameters are not in the text. */
static bool convert_parsed(struct ls_parsed_create *statement, const struct ls_sql_text *text,
                           const char *engine, const struct ls_table_name *t)
{
    struct ls_lexer s = ls_lexer_begin(text);
    const bool can = ls_lexer_seek(&s, "SELECT") && ls_create_table_names_convertible(statement);

    if (can) {
        word_converted(t, engine);
    } else {
        word_kept(t, engine, "the statement has parameters", 0);
    }
    give_warning();
    return can ? ls_create_table_proceed_as_innodb(statement) : ls_create_table_proceed(statement);
}

/* Returns the ALTER TABLE in the client's character set, for free(). NULL: none reaches the table.
 */
static char *conversion_of(const struct ls_table_name *t, size_t *len)
{
    char text[ALTER_SIZE];
    struct ls_table_name same;
    char *end = ls_sql_quote(stpcpy(text, "ALTER TABLE "), t->db, strlen(t->db));

    end =
        stpcpy(ls_sql_quote(stpcpy(end, "."), t->table, strlen(t->table)), " " LS_ENGINES_CLAUSES);
    *len = (size_t)(end - text);
    return ls_statement_session_altered_table(&(struct ls_sql_text){text, *len, 0}, &same)
               ? ls_statement_session_from_utf8(text, len)
               : NULL;
}

static const char *convertible_engine(const struct ls_table_name *t)
{
    char engine[LS_ENGINE_NAME_SIZE];

    ls_table_facts_engine(t, engine);
    return ls_engines_convertible(engine, strlen(engine));
}

/* LIKE allows no options, so the empty table is converted afterwards. */
static bool create_like(struct ls_parsed_create *statement, const struct ls_sql_text *text,
                        const struct ls_table_name *t)
{
    const bool existed = ls_statement_parse(text).conditional && convertible_engine(t) != NULL;
    size_t len = 0;

    if (existed) {
        return ls_create_table_proceed(statement);
    }
    if (!execute(text->at, text->len)) {
        return false;
    }
    const char *engine = convertible_engine(t);
    if (engine == NULL) {
        return true;
    }
    char *alter = conversion_of(t, &len);
    word_converted(t, engine);
    const bool converted = alter != NULL && execute(alter, len);
    free(alter);
    if (converted || ls_server_is_killed()) {
        return converted;
    }
    word_kept(t, engine, "it could not be converted to InnoDB", ls_session_error());
    ls_own_session_clear_error();
    (void)ls_nested_execute_utf8("DO (SELECT 1 FROM (SELECT 1) t)"); /* empties the warnings */
    give_warning();
    return ls_nested_execute_utf8("DO 0");
}

/* An asynchronous replica keeps the engines of its primary: a second statement would take the GTID
 * of the next one. */
static bool is_wanted(void)
{
    give_warning();
    return !is_nested && ls_transparent_is_on() && ls_statement_session_uses_toi() &&
           !ls_statement_session_follows_primary();
}

static bool find_table(const struct ls_sql_text *text, struct ls_table_name *out)
{
    struct ls_sql_text utf8 = *text;
    char *copy = ls_nested_to_utf8(text->at, text->len, &utf8.len);

    utf8.at = copy;
    const struct ls_statement st = ls_statement_parse(&utf8);
    const bool found = st.verb == LS_VERB_ALTER ? ls_statement_session_altered_table(&utf8, out)
                                                : ls_statement_session_resolve(&st.object, out);
    free(copy);
    return found && !ls_conversion_is_servers_schema(out->db);
}

static bool create_table(struct ls_parsed_create *statement)
{
    if (ls_create_select_refuses()) {
        return false;
    }
    if (!is_wanted()) {
        return ls_create_table_proceed(statement);
    }
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_engines_conversion c = ls_engines_convert(&text, ls_session_default_engine());
    struct ls_table_name t;
    bool ok;

    if ((c.text == NULL && !c.is_like) || !find_table(&text, &t)) {
        ok = ls_create_table_proceed(statement);
    } else if (c.is_like) {
        ok = create_like(statement, &text, &t);
    } else if (ls_clauses_have_parameter(&text)) {
        ok = convert_parsed(statement, &text, c.engine, &t);
    } else {
        ok = convert(&text, &c, &t);
    }
    free(c.text);
    return ok;
}

/* A table that has such an engine already is not new, and its rows may differ between the nodes. */
bool ls_to_innodb_alter(void (*catch_up)(void), bool *ok)
{
    if (!is_wanted()) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_engines_conversion c = ls_engines_convert(&text, ls_session_default_engine());
    char engine[LS_ENGINE_NAME_SIZE] = "";
    struct ls_table_name t;

    if (c.text != NULL && !ls_clauses_have_parameter(&text) && find_table(&text, &t)) {
        catch_up();
        ls_table_facts_engine(&t, engine);
    }
    const bool converts = strcmp(engine, "InnoDB") == 0;
    if (converts) {
        *ok = convert(&text, &c, &t);
    }
    free(c.text);
    return converts;
}

void ls_to_innodb_start(void)
{
    ls_create_table_intercept(create_table);
}
