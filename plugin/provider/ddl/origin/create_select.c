/* See create_select.h. */
#include "plugin/provider/ddl/origin/create_select.h"

#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/edited_events.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/formula_tables.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/formula_settings.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/local_writes.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/new_columns.h"

#include <stdlib.h>
#include <string.h>

constexpr unsigned VIEWS_MAX = 32; /* that are read for one statement */
static_assert(LS_FORMULA_TABLES_TEXT_SIZE <= LS_DDL_TEXT_SIZE);

/* The server replicates the definition as SHOW CREATE TABLE prints it in the session's sql_mode. */
static bool loses_options(const struct ls_sql_text *text)
{
    return ls_statement_session_omits_options() &&
           ls_sql_gives_options(text, strcmp(ls_session_default_engine(), "InnoDB") == 0);
}

/* Only a server with log_bin logs the rows of other engines than InnoDB, whatever wsrep_mode says.
 */
static void examine_engine(const struct ls_ddl_hooked *s, struct ls_ddl_objections *o)
{
    const struct ls_engines_conversion *c = &s->conversion;
    struct ls_lexer options = s->parse.head.body;

    if (c->text == NULL || ls_engine_choice() != LS_ENGINES_KEEP) {
        return;
    }
    o->from_query.sends_no_rows = !ls_server_has_binlog() && ls_server_replicates_engine(c->engine);
    o->from_query.is_crash_safe_aria =
        ls_server_has_binlog() && strcmp(c->engine, "Aria") == 0 &&
        !ls_lexer_seek_outer(&options, "TRANSACTIONAL = 0|TRANSACTIONAL 0");
}

/* Whether its first row would be refused, when OR REPLACE has dropped the old table. */
static bool replaces_in_vain(const struct ls_engines_conversion *c)
{
    return c->other[0] != '\0' && ls_engine_choice_refuses_writes() &&
           ls_local_write_engine_keeps_rows(c->other) && !ls_session_enforces_innodb();
}

static bool may_have_parent(const struct ls_table_name *t)
{
    char path[LS_FRM_PATH_SIZE];
    uint64_t *parents = NULL;
    size_t count = 0;

    if (!ls_frm_path(t->db, t->table, path)) {
        return false;
    }
    const uint64_t name = ls_foreign_keys_name(path);
    bool has = !ls_foreign_keys_parents(name, &parents, &count);

    for (size_t i = 0; !has && i < count; i++) {
        has = parents[i] != name;
    }
    free(parents);
    return has;
}

/* Until the commit, only this node lacks the old table. It would then accept statements that do not
 * name that table, but that its foreign keys or the names of its triggers forbid (rule 42). */
static bool is_tied(const struct ls_table_name *t)
{
    return (ls_frm_has_file(t->db, t->table, "TRG") || may_have_parent(t)) &&
           ls_table_facts_is_visible(t);
}

struct search {
    struct ls_lexer query;
    unsigned views;
    const char *error;
};

/* The server has qualified the names in a view's query. */
static bool copies_in_part(void *ctx, const struct ls_sql_name *name)
{
    struct search *s = ctx;
    const struct ls_lexer query = s->query;
    struct ls_table_name t;

    if (!ls_statement_session_resolve(name, &t) || !ls_frm_has_file(t.db, t.table, "frm") ||
        ls_statement_session_is_temporary(&t)) {
        return false;
    }
    char *view = ls_frm_read_view_query(t.db, t.table);
    if (view == NULL) {
        s->error = ls_generated_table_foresee_copy(query, t.db, t.table);
    } else if (s->views++ < VIEWS_MAX) {
        s->query = ls_lexer_of(view);
        (void)ls_new_columns_have_source(s->query, copies_in_part, s);
        s->query = query;
    }
    free(view);
    return s->error != NULL;
}

/* Foresees the refusals that the new table's definition would get at its first lock or at the
 * commit. Those checks stay, and are exact. */
static void foresee(struct ls_ddl_hooked *s, struct ls_ddl_objections *o)
{
    const uint32_t read = ls_new_columns_kept_formulas(&s->parse.head, ls_frm_settings_read_by);
    struct search search = {.query = ls_lexer_begin(&ls_ddl_parse_utf8(&s->parse)->text),
                            .error = ls_generated_table_foresee(&s->parse.head)};

    if (read != 0 && ls_formula_settings_of_session(read) != 0) {
        ls_formula_tables_word(s->table.table, read, o->from_query.formula);
    }
    if (search.error == NULL) {
        (void)ls_new_columns_have_source(search.query, copies_in_part, &search);
    }
    o->from_query.definition = search.error;
}

void ls_create_select_examine(struct ls_ddl_hooked *s, struct ls_ddl_objections *o)
{
    const bool replaces = s->parse.head.or_replace && !s->follows_primary;

    o->from_query.adds_partitions_itself = ls_sql_adds_partitions_itself(&s->parse.text);
    o->from_query.loses_options = loses_options(&s->parse.text);
    o->from_query.replaces_in_vain = replaces && replaces_in_vain(&s->conversion);
    examine_engine(s, o);
    if (replaces && s->has_table && ls_frm_has_file(s->table.db, s->table.table, "frm")) {
        o->from_query.replaces_tied_table = is_tied(&s->table);
        foresee(s, o);
    }
}
