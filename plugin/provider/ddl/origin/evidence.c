/* See evidence.h. */
#include "plugin/provider/ddl/origin/evidence.h"

#include "plugin/provider/ddl/failure.h"
#include "plugin/provider/ddl/origin/dump_keys.h"
#include "plugin/provider/ddl/origin/passwords.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/accounts.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/error_classes.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/late_refusals.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

static bool asks_for_other_engine(void)
{
    if (!ls_statement_session_is_known()) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_engines_conversion c = ls_engines_convert(&text, ls_session_default_engine());

    free(c.text);
    return c.other[0] != '\0';
}

static void read_tables(const struct ls_provider *p, struct ls_local_toi *t)
{
    struct ls_definitions d;

    ls_definitions_read(p->server.data_dir, t->note, t->note_size, &d);
    if (t->facts.command != LS_COMMAND_PLAIN && t->facts.command != LS_COMMAND_RENAME_TABLE) {
        t->facts.may_use_sequence = !d.known || d.uses_sequences || ls_refuse_names_sequence();
    }
    t->facts.uses_other_engine = d.has_own_rows || asks_for_other_engine();
}

/* The server refuses to change a log table while it logs there, which each node decides itself. */
static bool names_log_table(const struct ls_local_toi *t)
{
    return t->note != NULL && (ls_note_names(t->note, t->note_size, "mysql", "general_log").table ||
                               ls_note_names(t->note, t->note_size, "mysql", "slow_log").table);
}

struct view_sources {
    struct ls_table_name view;
    bool are_tables;
};

/* A routine's lock shows as one on mysql.proc. */
static void check_source(void *ctx, const char *db, const char *table)
{
    struct view_sources *s = ctx;
    struct ls_frm frm;

    if (strcmp(db, s->view.db) != 0 || strcmp(table, s->view.table) != 0) {
        s->are_tables &= strcmp(db, "mysql") != 0 && ls_frm_read(db, table, 0, &frm);
    }
}

/* Whether a new view is known to use no other view and no routine. The server has locked those. */
static bool reads_only_tables(struct ls_ddl_request *r)
{
    struct view_sources s = {.are_tables = true};

    return ls_statement_session_is_known() &&
           ls_statement_session_resolve(&ls_ddl_parse_utf8(&r->own)->object, &s.view) &&
           ls_table_locks_each_of(ls_server_connection(), check_source, &s) && s.are_tables;
}

/* A replica's thread may repeat a statement that has failed. */
static void read_late_refusal(struct ls_ddl_request *r, struct ls_ddl_facts *f)
{
    if (r->follows_primary || r->temporary != LS_TEMPORARY_NONE ||
        r->passwords.found.secrecy != LS_SECRECY_NONE) {
        return;
    }
    f->late_refusal = ls_late_refusal_of(ls_session_command_name(), &r->own.head);
    f->is_administrator = f->late_refusal != LS_REFUSED_ANY_TIME && ls_refuse_spares_session();
    f->has_binlog = ls_server_has_binlog();
    f->reads_only_tables = f->late_refusal == LS_REFUSED_BY_SOURCES && reads_only_tables(r);
}

void ls_evidence_before(struct ls_provider *p, struct ls_ddl_request *r)
{
    const enum ls_command command = r->command;
    struct ls_local_toi *t = &r->toi;
    struct ls_ddl_facts *f = &t->facts;

    f->command = command;
    f->under_lock_tables = r->holds_table_locks;
    f->has_only_text = ls_public_session() != NULL;
    t->statement = ls_session_statement();
    t->follows_error = ls_session_error() != 0;
    if (command == LS_COMMAND_ALTER_TABLE) {
        t->shared_text = ls_session_shared_text();
        f->limits_algorithm = t->shared_text != NULL || ls_session_limits_alter();
        f->names_second_table = ls_refuse_checks_other_table();
        f->exchanges = ls_refuse_exchanges();
        f->switches_locked_keys =
            ls_dump_keys_are_switched(&r->own.head, ls_ddl_request_altered(r));
    } else if (command == LS_COMMAND_OTHER) {
        read_late_refusal(r, f);
    }
    f->may_be_stale = command == LS_COMMAND_CREATE_TABLE && ls_refuse_may_be_like();
    if (r->temporary == LS_TEMPORARY_ONLY || r->write.is_preparation) {
        t->is_private = true;
        t->shared_text = ls_strdup(LS_STATEMENT_NOTHING);
    }
    if (ls_server_has_tables()) { /* an unknown command is never repeated */
        t->note =
            ls_note_make(r->in.keys, r->in.key_count, (uint8_t)ls_ddl_repeat_of(f), &t->note_size);
    }
    if (command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE ||
        command == LS_COMMAND_MAINTAIN || command == LS_COMMAND_TRUNCATE ||
        command == LS_COMMAND_RENAME_TABLE ||
        (command == LS_COMMAND_PLAIN &&
         ls_statement_drops_tables(r->own.text.at, r->own.text.len))) {
        read_tables(p, t);
    }
    t->flags = ls_ddl_needs_holding(f) || (command != LS_COMMAND_UNKNOWN && names_log_table(t)) ||
                       r->passwords.found.secrecy != LS_SECRECY_NONE
                   ? LS_DDL_FLAGS_HELD
                   : LS_WS_PROMPT;
    /* Its turn may refuse it for these, and the other nodes skip only a held statement. */
    LS_ASSERT((t->flags & LS_WS_HELD) != 0 ||
              (!f->may_become_unsafe && r->passwords.found.count == 0));
    t->run.note = (wsrep_buf_t){t->note, t->note_size};
    t->run.events = r->events;
}

static enum ls_ddl_effect change_of(const struct ls_provider *p, const struct ls_local_toi *t)
{
    const struct ls_definitions *before = &t->run.before;
    struct ls_definitions now;
    char drop[LS_DROP_TEXT_SIZE];

    if (ls_accounts_may_have_changed() ||
        (t->facts.command == LS_COMMAND_ROWS && ls_session_may_have_changed_rows(t->statement))) {
        return LS_EFFECT_UNKNOWN;
    }
    ls_definitions_read(p->server.data_dir, t->note, t->note_size, &now);
    if (!before->known || !now.known || before->others != now.others) {
        return LS_EFFECT_UNKNOWN;
    }
    if (before->first == now.first) {
        return LS_EFFECT_NOTHING;
    }
    return t->facts.command == LS_COMMAND_CREATE_TABLE && before->first_exists &&
                   !now.first_exists && ls_note_drop_text(t->note, t->note_size, drop)
               ? LS_EFFECT_DROPPED
               : LS_EFFECT_UNKNOWN;
}

/* An applier sees some errors that the server clears (mariadb/server/applier/apply_failure.h). With
 * RENAME TO, the first table is the new name. */
static bool may_have_cleared_error(const struct ls_provider *p, const struct ls_local_toi *t)
{
    return t->facts.command == LS_COMMAND_MAINTAIN ||
           (t->facts.command == LS_COMMAND_ALTER_TABLE &&
            (!t->run.before.first_exists || t->run.before.lacks_other) &&
            change_of(p, t) == LS_EFFECT_NOTHING);
}

/* Whether the other nodes need not begin the statement, because it has changed nothing here. */
static bool has_failed_locally(const struct ls_provider *p, const struct ls_local_toi *t,
                               unsigned error)
{
    const struct ls_own_outcome own = ls_ddl_failure_of(p, &t->run, error, "", NULL).own;

    return own.is_of_system && own.trace == LS_TRACE_NONE;
}

/* The same for a statement that may have a password. The other nodes would log its text, or accept
 * the hash of a password that was rejected here. */
static bool has_failed_with_secret(const struct ls_provider *p, const struct ls_ddl_request *r,
                                   unsigned error)
{
    const enum ls_secrecy secrecy = r->passwords.found.secrecy;
    const bool is_of_object = ls_refusal_is_of_existence(error) ||
                              error == LS_ER_PASSWORD_NO_MATCH ||
                              error == LS_ER_CANT_CREATE_FEDERATED_TABLE;

    return ((secrecy == LS_SECRECY_SINGLE && is_of_object) ||
            ((secrecy == LS_SECRECY_SINGLE || secrecy == LS_SECRECY_GRANT) &&
             ls_refusal_is_of_password(error))) &&
           change_of(p, &r->toi) == LS_EFFECT_NOTHING;
}

struct ls_ddl_ending ls_evidence_after(struct ls_provider *p, const struct ls_ddl_request *r,
                                       const wsrep_buf_t *error)
{
    const struct ls_local_toi *t = &r->toi;

    if (t->is_private || t->follows_error) {
        return (struct ls_ddl_ending){.unsure = true};
    }
    const unsigned shared = ls_origin_passwords_shared_error(&r->passwords, ls_session_error());
    struct ls_ddl_ending e = {.error = ls_accounts_end_statement(shared),
                              .passed = error != NULL && error->len > 0,
                              .killed = ls_server_kill_error() != 0};
    enum ls_refusal refusal = ls_refusal_of(e.error);
    bool held = (t->flags & LS_WS_HELD) != 0;

    /* Whatever its error is, the other nodes must not do with their rights what has failed here. */
    const bool has_failed_early =
        r->write.is_repeatable && e.error != 0 && !r->write.has_changed_rows;
    if (held && t->facts.command == LS_COMMAND_ROWS &&
        (has_failed_early || ls_session_has_only_prepared())) {
        e.refused = true;
        e.change = LS_EFFECT_NOTHING;
        return e;
    }
    const enum ls_hidden_rejection hidden =
        e.error == 0 ? ls_origin_passwords_hidden_rejection(&r->passwords) : LS_REJECTION_NONE;
    if (hidden != LS_REJECTION_NONE) {
        e.refused = true;
        e.change = hidden == LS_REJECTION_HIDDEN ? LS_EFFECT_NOTHING : LS_EFFECT_UNKNOWN;
        return e;
    }
    /* An applier would get the cause of this error in its place, and outvote this node. */
    const bool meets_invalid_view =
        t->facts.command == LS_COMMAND_OTHER && e.error == LS_ER_VIEW_INVALID;
    e.refused =
        refusal == LS_REFUSAL_SESSION ||
        (held && (refusal == LS_REFUSAL_METHOD || meets_invalid_view ||
                  has_failed_with_secret(p, r, e.error) || (t->facts.has_only_text && e.killed) ||
                  (e.error != 0 && has_failed_locally(p, t, e.error))));
    if (ls_refusal_is_of_function_body(e.error) && ls_accounts_may_have_changed()) {
        e.refused = false; /* OR REPLACE has dropped the old function, and does so on all nodes */
    }
    const bool may_be_of_build = (t->flags & LS_WS_BUILT) != 0 && !ls_refusal_is_of_swap(e.error);
    const bool by_own_rows = ls_ddl_has_failed_by_own_rows(&t->run, e.error);
    e.incidental = ls_ddl_is_incidental(e.error) && !by_own_rows;
    e.change =
        (e.refused || by_own_rows || may_be_of_build) && held ? change_of(p, t) : LS_EFFECT_UNKNOWN;
    e.passed = e.passed && !by_own_rows;
    e.by_own_rows = by_own_rows && e.change == LS_EFFECT_NOTHING;
    e.unsure = e.error == 0 && may_have_cleared_error(p, t);
    return e;
}
