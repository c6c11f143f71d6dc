/* See create_select.h. */
#include "plugin/provider/ddl/origin/create_select.h"

#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/local_writes.h"
#include "plugin/sql/misread.h"

#include <stdlib.h>
#include <string.h>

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
    return ls_frm_has_file(t->db, t->table, "frm") &&
           (ls_frm_has_file(t->db, t->table, "TRG") || may_have_parent(t)) &&
           ls_table_facts_is_visible(t);
}

void ls_create_select_examine(const struct ls_ddl_hooked *s, struct ls_ddl_objections *o)
{
    o->from_query.adds_partitions_itself = ls_sql_adds_partitions_itself(&s->parse.text);
    o->from_query.loses_options = loses_options(&s->parse.text);
    if (s->parse.head.or_replace && !s->follows_primary) {
        o->from_query.replaces_in_vain = replaces_in_vain(&s->conversion);
        o->from_query.replaces_tied_table = s->has_table && is_tied(&s->table);
    }
    examine_engine(s, o);
}
