/* See guard.h. */
#include "plugin/provider/client/guard.h"

#include "plugin/provider/client/changed_settings.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/row_keys.h"
#include "plugin/provider/ddl/origin/late_conversion.h"
#include "plugin/provider/ddl/origin/replace.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/applier/edited_events.h"
#include "plugin/provider/mariadb/server/checks/write_faults.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/audited_parser.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/habits.h"
#include "plugin/provider/mariadb/server/session/outsiders.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/guard_plugin.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/records/guard_events.h"
#include "plugin/sql/assignments.h"
#include "plugin/sql/command.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/local_writes.h"
#include "plugin/sql/misread.h"

#include "wsrep/base/text.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CANNOT "Refused. Without patches (server.patches), this node cannot replicate "
#define IN_TWO_STEPS "Create the table first, and fill it with INSERT ... SELECT"

static const char unkeyed[] = CANNOT
    "CREATE TABLE ... SELECT for a table that is partitioned or not in InnoDB. " IN_TWO_STEPS;
static const char with_fulltext[] =
    CANNOT "the stop words of a CREATE TABLE ... SELECT with a FULLTEXT index. " IN_TWO_STEPS;
static const char with_constraint[] =
    CANNOT "CREATE TABLE ... SELECT with a named foreign key, whose name another node may take "
           "meanwhile. " IN_TWO_STEPS;
static const char with_settings[] =
    CANNOT "a CREATE TABLE ... SELECT after a SET of a variable such as innodb_strict_mode or "
           "innodb_compression_default. " IN_TWO_STEPS;
static const char writes_others[] =
    CANNOT "a CREATE TABLE ... SELECT that locks another table for writing. " IN_TWO_STEPS;
static const char reads_for_set[] =
    CANNOT "the transaction of a SET that uses a table and changes autocommit. Set autocommit in a "
           "statement of its own";
static const char writes_for_call[] =
    CANNOT "what a function writes for this CALL, whose procedure was called with such a function "
           "too. Call the function in a SET first";

static struct ls_provider *_Atomic served;
/* The table that this thread has created last, outside the cluster's order. */
static thread_local struct ls_table_name created;
/* The statement of this thread that has locked a table for writing, until it ends. */
static thread_local struct writing {
    unsigned long long query_id; /* 0: none */
    bool has_savepoint;          /* one of its triggers or functions has set it */
} writing;
/* The query id of this thread's last SAVEPOINT under LOCK TABLES, where no lock is reported. */
static thread_local unsigned long long locked_savepoint;

struct statement {
    char *memory; /* for free() */
    struct ls_sql_text text;
    struct ls_statement head;
};

static struct statement read_statement(void)
{
    struct statement s = {};

    s.memory = ls_client_text(&s.text.len);
    s.text.at = s.memory != NULL ? s.memory : "";
    s.head = ls_statement_of(s.text.at, s.text.len);
    return s;
}

static struct ls_table_name name_of(const char *db, const char *table)
{
    struct ls_table_name n;

    ls_text_copy(n.db, sizeof(n.db), db);
    ls_text_copy(n.table, sizeof(n.table), table);
    return n;
}

/* 0: it has no .frm file, as the tables of performance_schema. */
static uint32_t traits_of(const char *db, const char *table)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index((struct ls_piece){db, strlen(db)},
                                     (struct ls_piece){table, strlen(table)}, 0, &traits, &shape)
               ? traits.has
               : 0;
}

/* ---- writes outside InnoDB ---- */

/* A .frm file shows only the server's own storage engines. */
static bool keeps_rows(const struct ls_table_name *n)
{
    char engine[LS_ENGINE_NAME_SIZE];
    struct ls_frm frm;

    if (!ls_frm_read(n->db, n->table, 0, &frm) || (frm.traits & LS_TRAIT_INNODB) != 0) {
        return false;
    }
    if (frm.has_no_rollback) {
        return true;
    }
    ls_table_facts_engine(n, engine);
    return ls_local_write_engine_keeps_rows(engine);
}

/* REPAIR and its like lock a table for writing, and change no row. */
static bool refuses_local_write(const struct ls_table_name *n)
{
    char text[LS_LOCAL_WRITE_TEXT_SIZE];

    if (!ls_local_write_is_refused(n->db, n->table, true) || !keeps_rows(n)) {
        return false;
    }
    const struct statement s = read_statement();
    const enum ls_command command = ls_command_of(&s.head);
    const bool by_dml = command == LS_COMMAND_ROWS || ls_server_holds_table_locks();
    free(s.memory);
    if (command == LS_COMMAND_MAINTAIN || !ls_local_write_is_refused(n->db, n->table, by_dml)) {
        return false;
    }
    ls_local_write_word(n->db, n->table, LS_LOCAL_WRITE_ROWS, text);
    ls_guarded_session_stop(text);
    return true;
}

/* ---- CREATE TABLE ... SELECT ---- */

/* The server gives such a statement its key only if the table's handler is InnoDB's own, and does
 * not replicate a transaction without keys. */
static bool gets_key(const struct ls_table_name *n)
{
    struct ls_frm frm;

    return ls_frm_read(n->db, n->table, 0, &frm) && (frm.traits & LS_TRAIT_INNODB) != 0 &&
           !frm.has_innodb_partitions;
}

static void check_creation(const struct ls_table_name *n, uint32_t traits)
{
    if (strcmp(n->db, created.db) == 0 && strcmp(n->table, created.table) == 0) {
        created.table[0] = '\0';
        if (!gets_key(n)) {
            ls_guarded_session_stop(unkeyed);
        }
    } else if ((traits & LS_TRAIT_INNODB) != 0 && (traits & LS_TRAIT_SEQUENCE) == 0) {
        const struct statement s = read_statement();

        if (!s.head.temporary) {
            ls_guarded_session_stop(writes_others);
        }
        free(s.memory);
    }
}

static bool asks_for_unkeyed(const struct statement *s)
{
    struct ls_lexer at = s->head.body;
    char *converted = ls_engines_convert(&s->text, "").text;
    const bool is_other = converted != NULL;

    free(converted);
    ls_lexer_seek_outer(&at, "PARTITION BY|SELECT");
    return is_other || ls_lexer_is(&at, "PARTITION BY");
}

/* At the first lock, which is before the table exists unless the query reads none. */
static void check_definition(void)
{
    const struct statement s = read_statement();
    struct ls_lexer at = s.head.body;

    if (!s.head.temporary && ls_lexer_seek(&at, "SELECT|VALUES")) {
        if (ls_command_defines_fulltext(&s.head)) {
            ls_guarded_session_stop(with_fulltext);
        } else if (ls_command_may_name_foreign_key(&s.head)) {
            ls_guarded_session_stop(with_constraint);
        } else if (ls_changed_settings_shape_table()) {
            ls_guarded_session_stop(with_settings);
        }
    }
    free(s.memory);
}

static void expect_replacement(struct ls_provider *p, const struct ls_sql_text *text)
{
    if (ls_guarded_session_follows_replacements() &&
        ls_statement_replaces_table(text->at, text->len) && ls_sql_creates_from_query(text)) {
        ls_client_replace_expect(p, true);
    }
}

/* Returns the error that the commit would get for the new table's definition, or NULL. */
static const char *foresee_definition(const struct statement *s, const char *db, const char *table)
{
    if (!ls_sql_creates_from_query(&s->text)) {
        return NULL;
    }
    const char *own = ls_generated_table_foresee(&s->head);

    return own != NULL ? own : ls_generated_table_foresee_copy(s->head.body, db, table);
}

/* The tables of the SELECT are locked before the old table is dropped. So a replacement that would
 * be refused later can keep it. */
static void check_replacement(struct ls_provider *p, const char *db, const char *table)
{
    const struct statement s = read_statement();

    if (ls_statement_replaces_table(s.text.at, s.text.len)) {
        const char *fault = asks_for_unkeyed(&s) ? unkeyed : foresee_definition(&s, db, table);

        if (ls_replica_refuses_write(p)) {
            ls_guarded_session_stop(NULL);
        } else if (fault != NULL) {
            ls_guarded_session_stop(fault);
        } else {
            expect_replacement(p, &s.text);
        }
    }
    free(s.memory);
}

/* ---- transactions that begin or end inside a statement ---- */

static void note_autocommit(void *found, const struct ls_lexer *name,
                            enum ls_assignment_scope scope)
{
    *(bool *)found |= scope == LS_SET_SESSION && ls_lexer_is(name, "autocommit");
}

/* InnoDB would take no part in the transaction that such a SET leaves open, so only the other nodes
 * would commit its rows. The server reads its own tables, as for a time zone, in another one. */
static bool begins_in_set(const char *db, const char *table)
{
    bool found = false;

    if (!ls_session_sets_variables() || strcmp(db, "mysql") == 0 ||
        (traits_of(db, table) & LS_TRAIT_INNODB) == 0) {
        return false;
    }
    const struct statement s = read_statement();
    ls_assignments_each(&s.text, true, note_autocommit, &found);
    free(s.memory);
    return found;
}

/* The server commits a CALL's arguments without ending their wsrep transaction, and would go on in
 * that. Only a procedure's statement locks a table while another statement is writing. */
static bool goes_on_in_call(unsigned long long query_id)
{
    if (writing.query_id == 0 || writing.query_id == query_id) {
        return false;
    }
    const struct statement s = read_statement();
    const bool calls = ls_lexer_is(&s.head.at_verb, "CALL");
    free(s.memory);
    return calls;
}

/* ---- the events ---- */

/* The server also locks tables of its own in that statement, and releases them at once. */
static void note_held(const char *db, const char *table, unsigned long long query_id)
{
    if (!ls_server_holds_table_locks() || ls_server_can_close_connection() ||
        strcmp(db, "mysql") == 0 || !ls_guarded_session_is_client("")) {
        return;
    }
    const struct statement s = read_statement();
    if (ls_lexer_is(&s.head.at_verb, "LOCK")) {
        ls_held_tables_add(LS_HELD_BY_LOCK_TABLES, query_id, db, table);
    }
    free(s.memory);
}

/* A replay of CREATE TABLE ... SELECT would log its GTID twice. */
static void note_source(const char *db, const char *table, unsigned long long query_id)
{
    if (!ls_server_holds_table_locks() && !ls_server_can_close_connection() &&
        (traits_of(db, table) & LS_TRAIT_INNODB) != 0) {
        ls_held_tables_add(LS_HELD_BY_STATEMENT, query_id, db, table);
    }
}

static void locks(const char *user, const char *db, const char *table, bool writes,
                  unsigned long long query_id)
{
    struct ls_provider *p = atomic_load(&served);
    const bool creates = ls_session_creates_table();
    const char *outside = p != NULL && writes ? ls_outsiders_refusal_of_lock(user, db) : NULL;

    if (outside != NULL) {
        ls_guarded_session_stop(outside);
        return;
    }
    if (p != NULL && begins_in_set(db, table) && ls_guarded_session_is_client(user)) {
        ls_guarded_session_stop(reads_for_set);
        return;
    }
    note_held(db, table, query_id);
    if (p != NULL && !writes && ls_changed_settings_concern_reads() &&
        ls_guarded_session_has_client()) {
        (void)ls_changed_settings_lock(query_id, traits_of(db, table), false);
    }
    if (p == NULL || (!writes && !creates) || !ls_guarded_session_is_client(user) ||
        ls_server_is_killed()) {
        return;
    }
    if (creates) {
        check_replacement(p, db, table);
    }
    if (creates && !ls_server_is_killed()) {
        check_definition();
    }
    if (!writes && !ls_server_is_killed()) {
        note_source(db, table, query_id);
    }
    if (!writes || ls_server_is_killed()) {
        return;
    }
    if (goes_on_in_call(query_id)) {
        ls_guarded_session_stop(writes_for_call);
        return;
    }
    writing = (struct writing){.query_id = query_id};
    if (ls_server_skips_unique_checks()) {
        ls_converted_writes_note_unchecked(
            (struct ls_piece[]){{db, strlen(db)}, {table, strlen(table)}});
    }
    ls_row_keys_begin_statement(p);
    const uint32_t traits = traits_of(db, table);
    const char *fault = ls_lock_faults_of_write(db, table, traits);
    fault = fault != NULL ? fault : ls_changed_settings_lock(query_id, traits, true);
    if (fault != NULL) {
        ls_guarded_session_stop(fault);
        return;
    }
    if ((traits & LS_TRAIT_INNODB) != 0 && !creates) {
        return;
    }
    const struct ls_table_name n = name_of(db, table);
    if (!(ls_engine_choice_refuses_writes() && refuses_local_write(&n)) && creates) {
        check_creation(&n, traits);
    }
}

static void follow_replacement(const char *db, const char *table, bool has_dropped)
{
    struct ls_provider *p = atomic_load(&served);
    const bool is_ordered = ls_guarded_session_is_ordered();

    if (p == NULL || !ls_guarded_session_follows_replacements() || !ls_session_creates_table() ||
        !(is_ordered || ls_guarded_session_is_client(""))) {
        return;
    }
    const struct statement s = read_statement();
    if (ls_statement_replaces_table(s.text.at, s.text.len)) {
        const struct ls_table_name n = name_of(db, table);

        ls_client_replace_follow(p, &n, is_ordered, has_dropped);
    }
    free(s.memory);
}

static void has_created(const char *db, const char *table)
{
    if (ls_guarded_session_is_client("")) {
        created = name_of(db, table);
    }
    follow_replacement(db, table, false);
}

/* The server does not replicate DROP SEQUENCE if the session has a temporary table of that name. */
static void follow_sequence(const char *db, const char *table)
{
    struct ls_provider *p = atomic_load(&served);

    if (p == NULL || !ls_guarded_session_follows_replacements() ||
        !ls_guarded_session_is_client("")) {
        return;
    }
    const struct statement s = read_statement();
    if (s.head.verb == LS_VERB_DROP && s.head.target == LS_ON_SEQUENCE) {
        const struct ls_table_name n = name_of(db, table);

        ls_client_replace_follow(p, &n, false, true);
        ls_client_replace_fails_early(p);
    }
    free(s.memory);
}

static void has_dropped(const char *db, const char *table)
{
    follow_sequence(db, table);
    follow_replacement(db, table, true);
}

static void alters(void)
{
    const char *fault = ls_guarded_session_is_client("") ? ls_lock_faults_of_alter() : NULL;

    if (fault != NULL) {
        ls_guarded_session_stop(fault);
    }
}

static void doubt_rows(struct ls_provider *p)
{
    uint64_t id = 0;
    struct ls_trx *trx =
        ls_guarded_session_transaction(&id) ? ls_trx_find(&p->client->trxs, id) : NULL;

    if (trx != NULL) {
        trx->may_lack_rows = true;
    }
}

/* The statements of a trigger or function have later query ids than the one that runs it. */
static void follow_locked(struct ls_provider *p, unsigned long long query_id, const char *text,
                          size_t len, bool has_failed)
{
    const struct ls_statement st = ls_statement_of(text, len);

    if (ls_lexer_is(&st.at_verb, "SAVEPOINT")) {
        locked_savepoint = query_id;
    } else if (has_failed && query_id < locked_savepoint && !ls_lexer_is(&st.at_verb, "CALL") &&
               ls_guarded_session_may_lose_rows(true)) {
        doubt_rows(p);
    }
}

static void fails(unsigned code, const char *message)
{
    struct ls_provider *p = atomic_load(&served);
    uint64_t id = 0;

    if (p == NULL) {
        return;
    }
    ls_apply_failure_note_audited(code, message);
    if (ls_public_session() != NULL) {
        ls_changed_settings_note_failed_ddl();
    }
    if (code == LS_ER_STATEMENT_TIMEOUT && ls_guarded_session_has_client()) {
        ls_changed_settings_note_timeout();
    }
    if (!ls_guarded_session_transaction(&id)) {
        if (ls_guarded_session_follows_replacements() && ls_session_creates_table()) {
            ls_client_replace_fails_early(p);
        }
    } else if (ls_guarded_session_may_lose_rows(writing.has_savepoint)) {
        doubt_rows(p);
    }
}

static void begins(const char *text, size_t len)
{
    struct ls_provider *p = atomic_load(&served);

    if (ls_guarded_session_has_client()) {
        ls_changed_settings_begin(text, len);
        ls_habit_note_statement(text, len);
    }
    if (p != NULL && ls_guarded_session_is_client("")) {
        ls_late_conversion_await(text, len);
        ls_row_keys_begin_statement(p);
        expect_replacement(p, &(struct ls_sql_text){text, len, 0}); /* it may lock no table */
    }
}

void lockstep_guard_text_v1(enum lockstep_text_event event, const char *text, size_t len)
{
    const struct ls_sql_text sql = {text, len, 0};

    if (!ls_guarded_session_has_client()) {
        return;
    }
    switch (event) {
    case LOCKSTEP_TEXT_QUERY:
        ls_changed_settings_catch_up(text, len);
        ls_habit_prepare();
        ls_audited_parser_begin(&sql);
        break;
    case LOCKSTEP_TEXT_PREPARE:
        ls_audited_parser_prepare(&sql);
        break;
    case LOCKSTEP_TEXT_EXECUTE:
        ls_changed_settings_catch_up(text, len);
        ls_habit_prepare();
        ls_audited_parser_execute(&sql);
        break;
    case LOCKSTEP_TEXT_WARNING:
        ls_changed_settings_note_warning();
        break;
    case LOCKSTEP_TEXT_QUIT:
        ls_converted_writes_end_session();
        break;
    }
}

static void has_executed(unsigned long long query_id, const char *text, size_t len, bool has_failed)
{
    struct ls_provider *p = atomic_load(&served);

    if (p != NULL) {
        ls_client_replace_expect(p, false);
    }
    if (p != NULL && ls_server_holds_table_locks()) {
        follow_locked(p, query_id, text, len, has_failed);
    }
    ls_held_tables_end_statement(query_id);
    if (ls_guarded_session_has_client()) {
        ls_changed_settings_end(query_id, text, len, has_failed);
        ls_habit_note_statement(text, len);
        ls_audited_parser_end(&(struct ls_sql_text){text, len, 0}, has_failed);
    }
    if (query_id == writing.query_id) {
        writing = (struct writing){};
    } else if (writing.query_id != 0) {
        const struct ls_statement st = ls_statement_of(text, len);

        writing.has_savepoint |= ls_lexer_is(&st.at_verb, "SAVEPOINT");
    }
    ls_late_conversion_run();
}

static void ends(void)
{
    ls_guard_plugin_note(false);
}

static void has_ended_session(unsigned long connection_id)
{
    ls_held_tables_forget(connection_id);
    ls_changed_settings_forget(connection_id);
    ls_audited_parser_forget(connection_id);
    ls_habit_forget(connection_id);
}

const struct lockstep_guard *lockstep_guard_v1(void)
{
    static const struct lockstep_guard guard = {locks,        has_created, has_dropped,
                                                alters,       fails,       begins,
                                                has_executed, ends,        has_ended_session};

    if (!ls_guard_plugin_is_needed()) {
        return NULL;
    }
    ls_guard_plugin_note(true);
    return &guard;
}

void ls_guard_serve(struct ls_provider *p)
{
    atomic_store(&served, p);
}
