/* See writes.h. */
#include "plugin/provider/ddl/origin/writes.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/client/dump_filter.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/local_writes.h"
#include "plugin/provider/mariadb/hooks/prepared_statement.h"
#include "plugin/provider/mariadb/hooks/write_statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/password_plugins.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/outsiders.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/user_variables.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/local_writes.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/ordered_writes.h"
#include "plugin/sql/search.h"

#include "wsrep/base/alloc.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct ls_provider *_Atomic served;

/* ---- which tables ---- */

/* Any other write to these tables stays on its node, as ANALYZE LOCAL TABLE does. */
static bool loads_statistics(const struct ls_table_name *n)
{
    return ls_server_skips_unique_checks() && strcmp(n->db, "mysql") == 0 &&
           (strcmp(n->table, "table_stats") == 0 || strcmp(n->table, "column_stats") == 0 ||
            strcmp(n->table, "index_stats") == 0);
}

static bool is_replicated(const struct ls_table_name *n, const char *engine)
{
    const bool is_ordinary = strcmp(engine, "MyISAM") == 0 || strcmp(engine, "Aria") == 0;

    return (ls_local_write_is_refused(n->db, n->table, true) || loads_statistics(n)) &&
           ((is_ordinary && strcmp(n->db, "mysql") == 0) || ls_server_replicates_engine(engine));
}

static const char *engine_of(const struct ls_frm *frm)
{
    return frm->engine == LS_DB_TYPE_MYISAM ? "MyISAM"
           : frm->engine == LS_DB_TYPE_ARIA ? "Aria"
                                            : "";
}

static bool is_innodb(const struct ls_table_name *n)
{
    struct ls_frm frm;

    return n != NULL && ls_frm_read(n->db, n->table, 0, &frm) &&
           (frm.traits & LS_TRAIT_INNODB) != 0;
}

bool ls_writes_are_ordered(const struct ls_table_name *n)
{
    struct ls_frm frm;

    return atomic_load(&served) != NULL && ls_write_statement_can_be_ordered() &&
           ls_frm_read(n->db, n->table, 0, &frm) && is_replicated(n, engine_of(&frm));
}

const char *ls_writes_obstacle_to_reload(struct ls_provider *p, const struct ls_ddl_request *r)
{
    char member[LS_NAME_SIZE];

    if (!ls_write_statement_can_be_ordered()) {
        return "this node lacks the patches for that";
    }
    if (r->follows_primary) {
        return "it comes from an asynchronous primary";
    }
    if (!ls_engine_choice_refuses_writes()) {
        return "cluster.other_engines is keep";
    }
    if (ls_node_abilities_find_other_series(p, member)) {
        return "the nodes run different series of MariaDB";
    }
    return ls_dump_filter_is_running() ? NULL : "this node lacks plugin_load_add=lockstep_status";
}

/* ---- whether it is repeatable ---- */

#define SAY(out, ...) (void)snprintf(out, sizeof(out), __VA_ARGS__)

/* All nodes have the same committed rows at the statement's turn, unless this session has an older
 * snapshot of them. */
static const char *hazard_of_innodb(const struct ls_ddl_request *r, const struct ls_frm *frm)
{
    if ((frm->traits & LS_TRAIT_SEQUENCE) != 0) {
        return "is a sequence";
    }
    if (!ls_ordered_write_has_one_target(&r->sent.text)) {
        return "is in InnoDB, and may be written too";
    }
    return ls_session_is_in_transaction() || ls_write_statement_reads_uncommitted()
               ? "is in InnoDB, and would be read in a transaction or under READ UNCOMMITTED"
               : NULL;
}

/* Returns why the nodes may not find the same in this table, or NULL. */
static const char *hazard_of_table(const struct ls_ddl_request *r, const struct ls_table_name *n)
{
    const bool is_of_server = strcmp(n->db, "mysql") == 0;
    struct ls_frm frm;

    if (!ls_frm_read(n->db, n->table, 0, &frm)) {
        const bool is_known = ls_frm_has_file(n->db, n->table, "frm")
                                  ? is_of_server && strcmp(n->table, "user") == 0
                                  : ls_ordered_write_is_counting(n->table);
        return is_known ? NULL : "is a view, or no stored table";
    }
    if ((frm.traits & LS_TRAIT_INNODB) != 0 && !is_of_server) {
        return hazard_of_innodb(r, &frm);
    }
    if (!is_replicated(n, engine_of(&frm))) {
        return "may have other rows on each node";
    }
    if (is_of_server && strcmp(n->table, "event") == 0 &&
        ls_ordered_write_uses_event_state(&r->sent.text)) {
        return "has another status, originator and last_executed on each node";
    }
    if (is_of_server && ls_ordered_write_reads_grantor(&r->sent.text, n->table)) {
        return "has another Grantor and Timestamp on each node";
    }
    return !ls_ordered_write_has_one_target(&r->sent.text) &&
                   ls_frm_has_file(n->db, n->table, "TRG")
               ? "has a trigger"
               : NULL;
}

static void examine_tables(struct ls_provider *p, const struct ls_ddl_request *r,
                           struct ls_ddl_hazards *h)
{
    char member[LS_NAME_SIZE];

    for (size_t i = 0; i < r->in.key_count && h->write_table[0] == '\0'; i++) {
        const struct ls_table_name *n = ls_ddl_request_table(r, i);
        const char *hazard = n != NULL ? hazard_of_table(r, n) : NULL;

        if (hazard != NULL) {
            SAY(h->write_table, "'%.64s.%.64s' %s", n->db, n->table, hazard);
        } else if (n != NULL && ls_local_write_differs_by_series(n->db, n->table) &&
                   ls_node_abilities_find_other_series(p, member)) {
            SAY(h->write_table,
                "'mysql.%.64s' may differ on node %.64s, which runs another series of MariaDB",
                n->table, member);
        }
    }
}

static const char *hazard_of_statement(const struct ls_ddl_request *r)
{
    const struct ls_table_name *n = ls_ddl_request_table(r, 0);
    struct ls_frm frm;
    const bool numbers_rows =
        n != NULL && ls_frm_read(n->db, n->table, 0, &frm) && frm.id.type != 0;

    if (ls_write_statement_runs_programs()) {
        return "a trigger or a stored function";
    }
    if (numbers_rows && ls_statement_session_insert_id() != 0 && !r->follows_primary) {
        return "SET insert_id";
    }
    if (numbers_rows && ls_server_takes_null_for_last_id() &&
        ls_ordered_write_tests_for_null(&r->sent.text)) {
        return "IS NULL under sql_auto_is_null";
    }
    return ls_ordered_write_depends_on_order(&r->sent.text, numbers_rows)
               ? "an order of rows that no ORDER BY gives"
               : NULL;
}

/* ---- what the other nodes get ---- */

/* Keeps the strings of PASSWORD() out of the logs. The server would convert a string first if the
 * connection's character set is not the client's. */
static void hash_passwords(struct ls_ddl_request *r)
{
    const char *client = ls_statement_session_collation_name(r->query.client);
    const char *connection = ls_statement_session_collation_name(r->query.connection);
    const struct ls_logged_sql words = {r->sent.text.at, r->sent.text.len, ""};
    bool prefers_old = false;
    size_t len = 0, size = 0;

    if (!ls_words_has(&words, "PASSWORD") ||
        strncmp(client, connection, strcspn(client, "_") + 1) != 0 ||
        !ls_password_plugins_prefer_old(&prefers_old)) {
        return;
    }
    struct ls_passwords all = ls_passwords_find_calls(&r->sent.text, client);
    for (size_t i = 0; i < all.count; i++) {
        struct ls_password *p = &all.at[i];
        const bool is_old = prefers_old || p->form == LS_PASSWORD_SET_OLD;

        p->hash = ls_password_plugins_hash(
            is_old ? LS_PLUGIN_OLD_PASSWORD : LS_PLUGIN_NATIVE_PASSWORD, p->clear.at, p->clear.len);
    }
    char *text = ls_passwords_replace(&r->sent.text, &all, &len);
    if (text != NULL) {
        void *events =
            ls_rewrite_text(r->events.ptr, r->events.len, (struct ls_piece){text, len}, &size);

        ls_ddl_request_replace_events(r, events, size);
    }
    free(text);
    ls_passwords_free(&all);
}

/* Returns false if a value cannot be read. */
static bool add_variables(struct ls_ddl_request *r)
{
    char name[LS_USER_VARIABLE_SIZE];
    struct ls_piece *bodies = NULL;
    size_t count = 0, size = 0;
    bool ok = true;

    for (struct ls_lexer s = r->sent.head.at_verb;
         ok && ls_ordered_write_next_variable(&s, name);) {
        bodies = ls_resize_array(bodies, count + 1, sizeof(*bodies));
        bodies[count] = ls_user_variable_encode(name);
        ok = bodies[count++].data != NULL;
    }
    if (ok && count > 0) {
        void *events =
            ls_rewrite_user_variables(r->events.ptr, r->events.len, bodies, count, &size);

        ls_ddl_request_replace_events(r, events, size);
    }
    while (count > 0) {
        free((void *)bodies[--count].data);
    }
    free(bodies);
    return ok;
}

void ls_writes_examine(struct ls_provider *p, struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    struct ls_ddl_hazards *h = &o->unsafe;

    if (r->command != LS_COMMAND_ROWS || r->temporary != LS_TEMPORARY_NONE) {
        return;
    }
    /* The server also orders an INSERT ... SELECT into InnoDB that is marked as a checksum. */
    const bool is_checksum = is_innodb(ls_ddl_request_table(r, 0));
    if (is_checksum || !ls_write_statement_can_be_ordered()) {
        o->unpatched.writes_other_engine = !is_checksum;
        h->write_part =
            ls_sql_find_unrepeatable(&r->sent.text, &(struct ls_sql_context){.time = true});
        return;
    }
    r->write.is_examined = true;
    r->write.is_preparation =
        ls_write_statement_may_be_prepared() && ls_clauses_have_parameter(&r->sent.text);
    if (r->write.is_preparation) {
        return;
    }
    h->write_part = ls_ordered_write_find_unrepeatable(&r->sent.text, ls_session_shares_time());
    /* Under `keep` the operator has accepted tables that differ. */
    if (h->write_part == NULL && ls_engine_choice_refuses_writes()) {
        /* It may be a trigger's or a function's, whose caller has begun to write. */
        o->writes_in_locked_program = r->holds_table_locks && ls_write_statement_is_in_program();
        h->write_part = hazard_of_statement(r);
        examine_tables(p, r, h);
        r->write.is_repeatable = h->write_part == NULL && h->write_table[0] == '\0';
    }
    hash_passwords(r);
    if (h->write_part == NULL && !add_variables(r)) {
        h->write_part = "a variable whose value cannot be sent";
    }
}

void ls_writes_end(const struct ls_ddl_request *r)
{
    if (r->write.is_examined && r->write.has_changed_rows) {
        ls_write_statement_commit_rows();
    }
    if (r->write.is_examined) {
        ls_write_statement_leave_transaction();
    }
}

/* ---- the hooks ---- */

static bool is_clients_statement(void)
{
    return ls_engine_choice_refuses_writes() && ls_server_connection_id() != 0 &&
           ls_write_statement_can_be_ordered() && ls_statement_session_uses_toi() &&
           !ls_outsiders_include_me() && !ls_statement_session_follows_primary() &&
           !ls_server_is_killed();
}

static bool is_dml(void)
{
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_statement st = ls_statement_parse(&text);

    return ls_session_command() == LS_COMMAND_ROWS && ls_ordered_write_is_dml(&st);
}

/* A write that this leaves unordered is refused at its first row (hooks/local_writes.h). */
static bool order(const struct ls_table_name *n, const char *engine, bool was_locked)
{
    struct ls_provider *p = atomic_load(&served);

    /* Without LOCK TABLES, only the caller of a trigger or a function locks the table earlier. */
    if (p == NULL || !is_replicated(n, engine) || (was_locked && !ls_server_holds_table_locks()) ||
        !is_clients_statement() || ls_session_locks_tables()) {
        return true;
    }
    struct ls_ddl_objections o = {};
    if (ls_write_statement_runs_programs()) {
        /* The server would begin the TOI in the middle of the caller's statement. */
        o.writes_in_program = ls_server_replicates_engine(engine) &&
                              ls_local_write_is_refused(n->db, n->table, is_dml());
        return ls_ddl_decide(&o) == WSREP_OK;
    }
    if (!is_dml()) {
        return true;
    }
    o.writes_in_transaction =
        ls_trx_find(&p->client->trxs, ls_write_statement_transaction()) != NULL;
    if (ls_ddl_decide(&o) == WSREP_OK) {
        ls_write_statement_order(n->db, n->table);
    }
    return ls_session_error() == 0;
}

/* A statement that locks a table is executed, so one that still has a parameter lacks its value. */
static bool will_write(const struct ls_table_name *n, const char *engine, bool was_locked)
{
    return order(n, engine, was_locked) &&
           (!ls_ddl_request()->write.is_preparation ||
            ls_ddl_decide(&(struct ls_ddl_objections){.unsafe.write_part = "a parameter"}) ==
                WSREP_OK);
}

static void note_change(void)
{
    ls_ddl_request()->write.has_changed_rows = true;
}

/* The server begins a TOI for a statement that it only prepares. EXECUTE IMMEDIATE would go on in
 * that one, which has no values. */
static void end_preparation(void)
{
    if (ls_ddl_request()->write.is_preparation) {
        ls_write_statement_leave_order();
    }
}

void ls_writes_watch(struct ls_provider *p)
{
    static const struct ls_local_writes_follower follower = {will_write, note_change};

    atomic_store(&served, p);
    ls_local_writes_report_to(&follower);
    ls_prepared_statement_report_to(end_preparation);
}
