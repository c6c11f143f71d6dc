/* Only InnoDB knows which definitions it takes. So the reworded statement is tried first. If InnoDB
 * refuses it, as it then does on all nodes, the client's own statement follows. */
#include "plugin/provider/ddl/origin/to_innodb.h"

#include "plugin/provider/apply/open_creations.h"
#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/unseen_tables.h"
#include "plugin/provider/ddl/rules/conversion.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/hooks/create_table.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/ignored_keys.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/rewrite.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t ALTER_SIZE = 4 * LS_TABLE_NAME_SIZE + 256;

static struct ls_ddl_conversion *state(void)
{
    return &ls_ddl_request()->outer.conversion;
}

static void give_warning(void)
{
    if (state()->warning[0] != '\0') {
        ls_server_warn_of_engine(state()->warning, state()->takes_note);
        state()->warning[0] = '\0';
    }
}

static void word_converted(const struct ls_table_name *t, const char *engine)
{
    snprintf(state()->warning, sizeof(state()->warning),
             "Using storage engine InnoDB for table '%s' in place of %s, because of "
             "cluster.other_engines",
             t->table, engine);
}

static void word_kept(const struct ls_table_name *t, const char *engine, const char *why,
                      unsigned error)
{
    char number[32] = "";

    if (error != 0) {
        snprintf(number, sizeof(number), " (error %u)", error);
    }
    snprintf(state()->warning, sizeof(state()->warning),
             "Table '%s' keeps storage engine %s, because %s%s. %s", t->table, engine, why, number,
             ls_server_replicates_engine(engine)
                 ? "Its changes are replicated only as statements, by wsrep_mode"
             : ls_engine_choice_refuses_writes() ? "Writes to it are refused"
                                                 : "Its rows are not replicated");
}

static bool execute(const char *text, size_t len)
{
    state()->is_nested = true;
    const bool ok = ls_nested_execute(text, len);
    state()->is_nested = false;
    state()->warning[0] = '\0';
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

/* Returns the ALTER TABLE in the client's character set, for free(). NULL: none reaches the table.
 */
static char *alter_with(const struct ls_table_name *t, const char *clauses, size_t *len)
{
    char text[ALTER_SIZE];
    struct ls_table_name same;
    char *end = ls_sql_quote(stpcpy(text, "ALTER TABLE "), t->db, strlen(t->db));

    end = stpcpy(stpcpy(ls_sql_quote(stpcpy(end, "."), t->table, strlen(t->table)), " "), clauses);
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

bool ls_to_innodb_has_converted(const struct ls_table_name *t)
{
    struct ls_frm frm;

    return ls_frm_read(t->db, t->table, 0, &frm) && (frm.traits & LS_TRAIT_INNODB) != 0 &&
           frm.average_row_length == LS_ENGINES_LABEL_NUMBER;
}

/* Turns the error of a nested statement into a success, with the warning that is worded. */
static bool succeed_with_warning(void)
{
    ls_own_session_clear_error();
    (void)ls_nested_execute_utf8("DO (SELECT 1 FROM (SELECT 1) t)"); /* empties the warnings */
    give_warning();
    return ls_nested_execute_utf8("DO 0");
}

/* LIKE allows no options, so the empty table is converted afterwards. */
static bool create_like(struct ls_parsed_create *statement, const struct ls_ddl_hooked *s)
{
    const struct ls_sql_text *text = &s->parse.text;
    const struct ls_table_name *t = &s->table;
    const bool existed = s->parse.head.conditional && convertible_engine(t) != NULL;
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
    char *alter = alter_with(t, LS_ENGINES_CLAUSES, &len);
    word_converted(t, engine);
    const bool converted = alter != NULL && execute(alter, len);
    free(alter);
    if (converted || ls_server_is_killed()) {
        return converted;
    }
    word_kept(t, engine, "it could not be converted to InnoDB", ls_session_error());
    return succeed_with_warning();
}

/* Gives the label to a table that this statement has created, and keeps its count of rows. */
static bool add_label(const struct ls_table_name *t, const char *engine)
{
    const struct ls_row_counts counts = ls_connection_get_counts(ls_server_connection());
    size_t len = 0;
    char *alter = alter_with(t, LS_ENGINES_LABEL, &len);

    word_converted(t, engine);
    bool ok = alter != NULL && execute(alter, len);
    free(alter);
    if (!ok && !ls_server_is_killed()) { /* as without the privilege ALTER */
        word_converted(t, engine);
        ok = succeed_with_warning();
    }
    if (ok) {
        ls_connection_set_counts(ls_server_connection(), counts);
    }
    return ok;
}

/* Whether IF NOT EXISTS leaves the statement nothing to do. */
static bool finds_table(const struct ls_ddl_hooked *s)
{
    char engine[LS_ENGINE_NAME_SIZE] = "";

    if (s->parse.head.conditional) {
        ls_table_facts_engine(&s->table, engine);
    }
    return engine[0] != '\0';
}

/* Executes the parsed statement with InnoDB. Its text lacks the values of parameters, and the types
 * of variables. */
static bool convert_parsed(struct ls_parsed_create *statement, const struct ls_ddl_hooked *s)
{
    const struct ls_sql_text *text = &s->parse.text;
    const struct ls_engines_conversion *c = &s->conversion;
    const struct ls_table_name *t = &s->table;

    if (finds_table(s)) {
        return ls_create_table_proceed(statement);
    }
    if (!ls_sql_creates_from_query(text) || !ls_create_table_can_take_innodb(statement)) {
        word_kept(t, c->engine, "the statement has parameters or variables", 0);
        give_warning();
        return ls_create_table_proceed(statement);
    }
    return ls_ddl_decide(&(struct ls_ddl_objections){.cannot_be_reworded = c->needs_rewording}) ==
               WSREP_OK &&
           ls_create_table_proceed_as_innodb(statement) && add_label(t, c->engine);
}

/* Returns what to do with the statement that begins. An asynchronous replica keeps the engines of
 * its primary: a second statement would take the GTID of the next one. */
static enum ls_engine_policy choice_for_statement(const struct ls_ddl_hooked *s)
{
    const enum ls_engine_policy choice = ls_engine_choice();

    give_warning();
    if (state()->is_nested || choice == LS_ENGINES_KEEP || !s->is_replicated ||
        s->follows_primary || !s->has_table || ls_conversion_is_servers_schema(s->table.db)) {
        return LS_ENGINES_KEEP;
    }
    const struct ls_parsed *parsed = ls_parsed_find(ls_server_connection());
    state()->takes_note = parsed != NULL && !ls_parsed_is_outermost(parsed, ls_server_connection());
    return choice;
}

/* Rewords the statement also for its foreign keys. `indexes`: as for ls_ignored_keys_rewrite(). */
static void leave_out_foreign_keys(const struct ls_sql_text *text, const char *indexes,
                                   struct ls_engines_conversion *c)
{
    size_t len = 0;
    char *without = ls_ignored_keys_rewrite(
        c->text != NULL ? &(struct ls_sql_text){c->text, c->len, text->sql_mode} : text, indexes,
        &len);

    if (without != NULL) {
        free(c->text);
        c->text = without;
        c->len = len;
        c->needs_rewording = true;
    }
}

static bool convert_create(struct ls_parsed_create *statement, struct ls_ddl_hooked *s)
{
    const struct ls_sql_text *text = &s->parse.text;

    if (s->conversion.is_like) {
        return create_like(statement, s);
    }
    leave_out_foreign_keys(text, "", &s->conversion);
    if (ls_clauses_have_parameter(text) || ls_engines_selects_variable(text)) {
        return convert_parsed(statement, s);
    }
    const bool existed = finds_table(s);
    const bool ok = convert(text, &s->conversion, &s->table);

    if (ok && !existed) {
        ls_unseen_tables_add(&s->table);
    }
    return ok;
}

/* A table that the session may not see is left to the server's own error. */
static const char *engine_of_model(struct ls_ddl_hooked *s)
{
    const struct ls_engines_conversion c =
        ls_engines_convert(&ls_ddl_parse_utf8(&s->parse)->text, ls_session_default_engine());
    char engine[LS_ENGINE_NAME_SIZE] = "";
    struct ls_table_name model;

    if (c.model.name.size > 0 && ls_statement_session_resolve(&c.model, &model) &&
        !ls_statement_session_is_temporary(&model) && ls_table_facts_is_visible(&model)) {
        ls_table_facts_engine(&model, engine);
    }
    free(c.text);
    return ls_engines_convertible(engine, strlen(engine));
}

/* Judges a new table under cluster.other_engines=refuse. engine: NULL if it is none of the three.
 */
static bool may_have_engine(const struct ls_table_name *t, const char *engine)
{
    return ls_ddl_decide(&(struct ls_ddl_objections){.forbidden_engine = engine,
                                                     .forbidden_table = t->table}) == WSREP_OK;
}

static bool has_foreign_keys(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    return ls_lexer_seek(&s, "FOREIGN KEY|REFERENCES");
}

/* Whether wsrep_mode replicates the engine of a new table, which then keeps it. The rows of CREATE
 * TABLE ... SELECT are no ordered write (writes.h). */
static bool has_replicated_engine(struct ls_ddl_hooked *s)
{
    if (!ls_server_replicates_engine("MyISAM") && !ls_server_replicates_engine("Aria")) {
        return false;
    }
    const char *engine = s->conversion.is_like ? engine_of_model(s) : s->conversion.engine;
    return engine != NULL && ls_server_replicates_engine(engine) &&
           !ls_sql_creates_from_query(&s->parse.text);
}

static bool create_by_choice(struct ls_parsed_create *statement, struct ls_ddl_hooked *s)
{
    const struct ls_engines_conversion *c = &s->conversion;
    const enum ls_engine_policy choice = choice_for_statement(s);

    if (choice == LS_ENGINES_KEEP || (c->text == NULL && !c->is_like) || has_replicated_engine(s)) {
        return ls_create_table_proceed(statement);
    }
    if (choice != LS_ENGINES_REFUSE || ls_emptying_has_dropped(&s->table)) {
        return convert_create(statement, s);
    }
    const char *engine = c->is_like ? engine_of_model(s) : c->engine;

    if (!may_have_engine(&s->table, engine != NULL && !finds_table(s) ? engine : NULL)) {
        return false;
    }
    /* The engine of a temporary model shows only in its copy. */
    return c->is_like ? create_like(statement, s) : ls_create_table_proceed(statement);
}

bool ls_to_innodb_create(struct ls_parsed_create *statement, struct ls_ddl_hooked *s)
{
    const bool reserves_names =
        ls_sql_creates_from_query(&s->parse.text) && has_foreign_keys(&s->parse.text);

    if (reserves_names) {
        ls_open_creations_begin();
    }
    const bool ok = create_by_choice(statement, s);
    if (reserves_names) {
        ls_open_creations_end();
    }
    return ok;
}

/* ---- ALTER TABLE ---- */

static bool names_innodb(const struct ls_sql_text *text)
{
    struct ls_alter alter;

    return ls_clauses_read_alter(text, &alter) && alter.asks_innodb_of_table;
}

static void leave_out_foreign_keys_of(const struct ls_table_name *t, const struct ls_sql_text *text,
                                      struct ls_engines_conversion *c)
{
    char *utf8 = has_foreign_keys(text) ? ls_table_facts_indexes(t) : NULL;
    size_t len = utf8 != NULL ? strlen(utf8) : 0;
    char *indexes = len > 0 ? ls_statement_session_from_utf8(utf8, &len) : NULL;
    char *string = indexes != NULL ? strndup(indexes, len) : NULL;

    leave_out_foreign_keys(text, string != NULL ? string : "", c);
    free(string);
    free(indexes);
    free(utf8);
}

/* Executes a statement that asks for InnoDB on a converted table, which becomes an ordinary one. */
static bool remove_label(const struct ls_sql_text *text, struct ls_engines_conversion *c, bool *ok)
{
    c->text = ls_clauses_add_first(text, LS_ENGINES_NO_LABEL, &c->len);
    if (c->text != NULL) {
        *ok = execute(c->text, c->len);
    }
    return c->text != NULL;
}

/* Executes a statement without the foreign keys that its session expects the table to ignore. Knex
 * and Laravel add each key of a new table in this way. */
static bool ignore_foreign_keys(const struct ls_sql_text *text, struct ls_engines_conversion *c,
                                const struct ls_table_name *t, bool *ok)
{
    leave_out_foreign_keys_of(t, text, c);
    if (c->text == NULL) {
        return false;
    }
    snprintf(state()->warning, sizeof(state()->warning),
             "Table '%s' gets no foreign key, like the storage engine that this session has just "
             "asked for. ALTER TABLE ... ENGINE=InnoDB makes it an ordinary table",
             t->table);
    *ok = execute(c->text, c->len);
    return true;
}

/* A table that has such an engine already is not new, and its rows may differ between the nodes. */
static bool alter_engine(const struct ls_sql_text *text, struct ls_engines_conversion *c,
                         const struct ls_table_name *t, enum ls_engine_policy choice, bool *ok)
{
    char engine[LS_ENGINE_NAME_SIZE];

    ls_table_facts_engine(t, engine);
    if (strcmp(engine, "InnoDB") != 0 || ls_server_replicates_engine(c->engine)) {
        return false;
    }
    if (choice == LS_ENGINES_REFUSE && !may_have_engine(t, c->engine)) {
        *ok = false;
        return true;
    }
    if (ls_clauses_have_parameter(text)) {
        return false;
    }
    leave_out_foreign_keys_of(t, text, c);
    *ok = convert(text, c, t);
    return true;
}

bool ls_to_innodb_alter(struct ls_ddl_hooked *s, void (*catch_up)(void), bool *ok)
{
    const enum ls_engine_policy choice = choice_for_statement(s);
    const struct ls_sql_text *text = &s->parse.text;
    struct ls_engines_conversion *c = &s->conversion;

    if (choice == LS_ENGINES_KEEP) {
        return false;
    }
    const bool depends_on_label =
        names_innodb(text) || (has_foreign_keys(text) && ls_unseen_tables_have(&s->table));
    if (c->text == NULL && (!depends_on_label || ls_clauses_have_parameter(text))) {
        return false;
    }
    catch_up();
    if (c->text != NULL) {
        return alter_engine(text, c, &s->table, choice, ok);
    }
    return ls_to_innodb_has_converted(&s->table) &&
           (names_innodb(text) ? remove_label(text, c, ok)
                               : ignore_foreign_keys(text, c, &s->table, ok));
}
