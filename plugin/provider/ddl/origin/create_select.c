/* See create_select.h. */
#include "plugin/provider/ddl/origin/create_select.h"

#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/local_writes.h"
#include "plugin/sql/misread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define REFUSED "Refused, and no node has changed. "
#define ADVICE ". Create the table first, and fill it with INSERT ... SELECT"

static bool (*_Atomic refuses_writes)(void);

void ls_create_select_watch(bool (*refuses)(void))
{
    atomic_store(&refuses_writes, refuses);
}

/* The server replicates the definition as SHOW CREATE TABLE prints it in the session's sql_mode. */
static bool loses_options(const struct ls_sql_text *text)
{
    return ls_statement_session_omits_options() &&
           ls_sql_gives_options(text, strcmp(ls_session_default_engine(), "InnoDB") == 0);
}

/* Returns why the statement cannot be replicated for its storage engine, or NULL. Only a server
 * with log_bin logs the rows of other engines than InnoDB, whatever wsrep_mode says. */
static const char *find_engine_fault(const struct ls_sql_text *text)
{
    const struct ls_engines_conversion c = ls_engines_convert(text, ls_session_default_engine());
    const bool keeps_engine = c.text != NULL && ls_engine_choice() == LS_ENGINES_KEEP;
    struct ls_lexer s = ls_lexer_begin(text);

    free(c.text);
    if (keeps_engine && !ls_server_has_binlog() && ls_server_replicates_engine(c.engine)) {
        return REFUSED "The other nodes would get this table without its rows, although "
                       "wsrep_mode names its storage engine" ADVICE;
    }
    if (keeps_engine && ls_server_has_binlog() && strcmp(c.engine, "Aria") == 0 &&
        !ls_lexer_seek_outer(&s, "TRANSACTIONAL = 0|TRANSACTIONAL 0")) {
        return REFUSED "With log_bin, the server cannot replicate this statement for a crash-safe "
                       "Aria table" ADVICE;
    }
    return NULL;
}

/* Whether its first row would be refused, when OR REPLACE has dropped the old table. */
static bool replaces_in_vain(const struct ls_sql_text *text)
{
    const struct ls_engines_conversion c = ls_engines_convert(text, ls_session_default_engine());

    free(c.text);
    return c.other[0] != '\0' && ls_statement_parse(text).or_replace &&
           ls_engine_choice_refuses_writes() && ls_local_write_engine_keeps_rows(c.other) &&
           !ls_session_enforces_innodb() && !ls_statement_session_follows_primary();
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
static bool replaces_tied_table(const struct ls_sql_text *text)
{
    if (!ls_statement_parse(text).or_replace || ls_statement_session_follows_primary()) {
        return false;
    }
    struct ls_sql_text utf8 = *text;
    char *copy = ls_nested_to_utf8(text->at, text->len, &utf8.len);
    struct ls_table_name t;

    utf8.at = copy;
    const struct ls_statement st = ls_statement_parse(&utf8);
    const bool exists =
        ls_statement_session_resolve(&st.object, &t) && ls_frm_has_file(t.db, t.table, "frm");
    free(copy);
    return exists && (ls_frm_has_file(t.db, t.table, "TRG") || may_have_parent(&t)) &&
           ls_table_facts_is_visible(&t);
}

bool ls_create_select_refuses(void)
{
    const struct ls_sql_text text = ls_statement_session_text();

    if (!ls_statement_session_uses_toi() || !ls_sql_creates_from_query(&text)) {
        return false;
    }
    /* OR REPLACE drops the old table long before the commit. */
    bool (*refuses)(void) = atomic_load(&refuses_writes);
    if (refuses != NULL && refuses()) {
        return true;
    }
    if (ls_sql_adds_partitions_itself(&text)) {
        return ls_server_fail_statement(REFUSED LS_SQL_AUTOMATIC_PARTITIONS);
    }
    if (loses_options(&text)) {
        return ls_server_fail_statement(
            REFUSED "In this sql_mode the other nodes would get the table without its options, "
                    "such as its character set or AUTO_INCREMENT" ADVICE);
    }
    if (replaces_in_vain(&text)) {
        return ls_server_fail_statement(
            REFUSED "The new table is not in InnoDB, so the other nodes would not get its rows. "
                    "Use ENGINE=InnoDB");
    }
    if (replaces_tied_table(&text)) {
        return ls_server_fail_statement(
            REFUSED "The old table has a trigger or a foreign key, which only this node would lack "
                    "until the statement ends. Run DROP TABLE first");
    }
    const char *fault = find_engine_fault(&text);

    return fault != NULL && ls_server_fail_statement(fault);
}
