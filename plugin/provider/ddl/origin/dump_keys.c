/* The server's own statement would lock the table exclusively. Outside the order it has no priority
 * for that, and fails in a deadlock with the node's comparison of definitions. */
#include "plugin/provider/ddl/origin/dump_keys.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/sql/command.h"

/* ALTER ONLINE TABLE is refused, and alter_algorithm=COPY rebuilds the table. */
bool ls_dump_keys_are_switched(const struct ls_statement *st, const struct ls_table_name *table)
{
    return table != NULL && ls_lexer_is(&st->at_verb, "ALTER TABLE") &&
           ls_command_only_switches_keys(st) && !ls_session_limits_alter() &&
           ls_refuse_has_write_lock(table);
}

/* A binary log must have the statement, because an asynchronous replica's table may be of MyISAM. A
 * primary's statement has a GTID, which all nodes must store. */
static bool may_stay_here(struct ls_provider *p, const struct ls_ddl_hooked *s)
{
    return p != NULL && ls_state_accepts_commits(p) && !ls_replica_is(p) &&
           !ls_server_has_binlog() && !s->follows_primary;
}

static bool is_innodb_table(const struct ls_frm *frm)
{
    return (frm->traits & (LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE | LS_TRAIT_UNKNOWN)) ==
           LS_TRAIT_INNODB;
}

/* The server has checked read_only, and has committed the open transaction. */
bool ls_dump_keys_answer(struct ls_provider *p, const struct ls_ddl_hooked *s, bool *ok)
{
    const struct ls_statement *st = &s->parse.head;
    const struct ls_table_name *table = s->has_table ? &s->table : NULL;
    struct ls_frm frm;

    if (!may_stay_here(p, s) || !ls_dump_keys_are_switched(st, table) ||
        !ls_refuse_may_alter(table->db) || !ls_frm_read(table->db, table->table, 0, &frm) ||
        !is_innodb_table(&frm)) {
        return false;
    }
    if (frm.has_optional_index || ls_lexer_is(&st->body, "ENABLE")) {
        ls_server_note_lack_of_engine(frm.has_innodb_partitions ? "partition" : "InnoDB", table->db,
                                      table->table);
    }
    *ok = ls_nested_execute_utf8("DO 0"); /* for its OK */
    return true;
}
