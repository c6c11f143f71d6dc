/* Collects the evidence for ddl/rules/decisions.h, and submits what follows from it. */
#include "plugin/provider/ddl/origin/held.h"

#include "plugin/provider/client/locked.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/mariadb/accounts.h"
#include "plugin/provider/mariadb/refusals.h"
#include "plugin/provider/mariadb/refuse.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/node.h"

#include "wsrep/os/clock.h"

static enum ls_ddl_repeat repeat_of(enum ls_command command)
{
    switch (command) {
    case LS_COMMAND_ALTER_TABLE:
        return ls_refuse_exchanges() ? LS_REPEAT_NEVER : LS_REPEAT_IF_UNCHANGED;
    case LS_COMMAND_RENAME_TABLE:
        return LS_REPEAT_IF_UNCHANGED;
    case LS_COMMAND_UNKNOWN:
    case LS_COMMAND_ROWS:
    case LS_COMMAND_RENAME_USER:
        return LS_REPEAT_NEVER;
    default:
        return LS_REPEAT_ALWAYS;
    }
}

static bool may_use_sequences(const struct ls_provider *p, const struct ls_local_toi *t)
{
    struct ls_definitions d;

    ls_definitions_read(p->server.data_dir, t->note, t->note_size, &d);
    return !d.known || d.uses_sequences || ls_refuse_names_sequence();
}

/* Whether the server may yet refuse it for a reason that appliers do not have. If this errs, the
 * vote on the error finds that out. */
static bool needs_holding(const struct ls_provider *p, const struct ls_local_toi *t)
{
    bool locked = ls_server_holds_table_locks();

    switch (t->command) {
    case LS_COMMAND_UNKNOWN:
        return false;
    case LS_COMMAND_PLAIN:
    case LS_COMMAND_RENAME_TABLE:
        return locked;
    case LS_COMMAND_ALTER_TABLE:
        return locked || t->shared_text != NULL || ls_session_limits_alter() ||
               ls_refuse_checks_other_table() || may_use_sequences(p, t);
    case LS_COMMAND_CREATE_TABLE:
    case LS_COMMAND_MAINTAIN:
    case LS_COMMAND_TRUNCATE:
        return locked || may_use_sequences(p, t);
    default:
        return true;
    }
}

void ls_held_examine(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                     struct ls_local_toi *t)
{
    unsigned format = ls_node_format(p);

    *t =
        (struct ls_local_toi){.command = ls_session_command(), .statement = ls_session_statement()};
    t->repeat = repeat_of(t->command);
    if (t->command != LS_COMMAND_UNKNOWN) {
        t->note = ls_note_make(keys, count, (uint8_t)t->repeat, &t->note_size);
    }
    if (t->command == LS_COMMAND_ALTER_TABLE && format >= LS_FORMAT_OUTCOMES) {
        t->shared_text = ls_session_shared_text();
    }
    if (format >= LS_FORMAT_CLEARANCES && needs_holding(p, t)) {
        t->flags = LS_WS_HELD | (format >= LS_FORMAT_OUTCOMES ? LS_WS_CLAIMS : 0);
    }
}

bool ls_held_catch_up(struct ls_provider *p)
{
    int64_t received = atomic_load(&p->delivered_seqno), waiter = 0;
    bool deadlock = false, killed = false;

    ls_server_wait_begin();
    while (!deadlock && !killed && atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY &&
           ls_monitor_wait(&p->apply_order, received, ls_clock_us() + LS_LOCKED_CHECK_US, NULL,
                           NULL) == LS_E_TIMEOUT) {
        deadlock = ls_locked_is_deadlock(p, LS_LOCKED_UNORDERED, &waiter);
        killed = ls_server_is_killed();
    }
    ls_server_wait_end();
    if (deadlock) {
        ls_locked_yield(waiter, "was withdrawn, and is executed on no node");
    }
    if (deadlock || killed) {
        ls_server_fail_statement(
            "Killed while it waited for its turn. No node executes the statement");
    }
    return !deadlock && !killed;
}

bool ls_held_begin(struct ls_provider *p, const struct ls_local_toi *t, int64_t seqno,
                   enum ls_clearance_state *state)
{
    if ((t->flags & LS_WS_CLAIMS) != 0) {
        ls_clearance_say(p, seqno, LS_WORD_CLAIM, 0);
        *state = ls_clearance_await(p, seqno, LS_CLEARANCE_CLAIMED);
        if (*state != LS_CLEARANCE_CLAIMED) {
            ls_clearance_say(p, seqno, LS_WORD_SKIP, 0);
            return false;
        }
    }
    ls_clearance_say(p, seqno, LS_WORD_EXECUTE, LS_CLEARANCE_RUNNING_US);
    return true;
}

static enum ls_ddl_change change_of(const struct ls_provider *p, const struct ls_local_toi *t)
{
    const struct ls_definitions *before = &t->before;
    struct ls_definitions now;
    char drop[LS_DROP_TEXT_SIZE];

    if (ls_accounts_may_have_changed() ||
        (t->command == LS_COMMAND_ROWS && ls_session_may_have_changed_rows(t->statement))) {
        return LS_CHANGE_UNKNOWN;
    }
    ls_definitions_read(p->server.data_dir, t->note, t->note_size, &now);
    if (!before->known || !now.known || before->others != now.others) {
        return LS_CHANGE_UNKNOWN;
    }
    if (before->first == now.first) {
        return LS_CHANGE_NOTHING;
    }
    return t->command == LS_COMMAND_CREATE_TABLE && before->first_exists && !now.first_exists &&
                   ls_note_drop_text(t->note, t->note_size, drop)
               ? LS_CHANGE_DROPPED
               : LS_CHANGE_UNKNOWN;
}

bool ls_held_end(struct ls_provider *p, const struct ls_local_toi *t, int64_t seqno, unsigned error)
{
    struct ls_ddl_ending ending = {.refused = ls_refusal_of(error) != LS_REFUSAL_NONE,
                                   .claims = (t->flags & LS_WS_CLAIMS) != 0};

    ending.change = ending.refused ? change_of(p, t) : LS_CHANGE_UNKNOWN;
    struct ls_ddl_report report = ls_ddl_conclude(&ending);
    enum ls_clearance_state state = ls_clearance_report(p, seqno, &report);
    /* The client must take neither success nor an error for the cluster's outcome. */
    if (state != report.matches && !(state == LS_CLEARANCE_SKIP && ending.refused)) {
        ls_server_close_connection();
    }
    return report.compares && !atomic_load(&p->state.inconsistent);
}

bool ls_held_may_have_cleared_error(const struct ls_provider *p, const struct ls_local_toi *t)
{
    return t->command == LS_COMMAND_MAINTAIN ||
           (t->command == LS_COMMAND_ALTER_TABLE && !t->before.first_exists &&
            change_of(p, t) == LS_CHANGE_NOTHING);
}
