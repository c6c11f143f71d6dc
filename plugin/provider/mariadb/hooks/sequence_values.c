/* Takes the place of val_int() in the virtual tables of Item_func_nextval and Item_func_setval.
 * Every use of a sequence ends there: in a query, a default, a trigger or a view. */
#include "plugin/provider/mariadb/hooks/sequence_values.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/client_errors.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/server/constants.h"

#include "wsrep/os/foreign.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

constexpr int64_t STEP_POLL_US = 1000;
#define INTERNAL_ERROR "122"

static ls_sequence_function *usual_next, *usual_set;
static const struct ls_sequence_handlers *_Atomic intercepting;
static atomic_bool has_been_on, has_common_step;
static atomic_uint local_calls;
static thread_local bool is_evaluating;

static thread_local struct {
    ls_sequence_handler *fn;
    void *ctx;
} visitor;

static void note_on(void)
{
    if (!atomic_load(&has_been_on)) {
        atomic_store(&has_been_on, true);
    }
}

/* The switch is off a moment before each node has its own offset again. */
void ls_sequence_values_leave(struct ls_sequence *s)
{
    while (!ls_transparent_is_on() && atomic_load(&has_common_step)) {
        if (ls_server_is_shutting_down()) {
            ls_isolation_fail();
            return;
        }
        ls_thread_sleep(STEP_POLL_US);
    }
    ls_sequence_call_locally(s);
}

static void call_locally(struct ls_sequence *s)
{
    if (atomic_load(&has_been_on) && ls_sequence_find(s) == LS_SEQUENCE_PERMANENT) {
        ls_sequence_values_leave(s);
    } else {
        s->result = s->function(s->item);
    }
}

/* A TOI statement runs on every node, and is refused if it would draw values. */
static bool is_replicated(void)
{
    void *connection = ls_server_connection();

    return ls_symbols.replicates(connection) && ls_symbols.is_local(connection);
}

/* InnoDB stores the row of a temporary sequence, and then fails to make a certification key for it.
 * The second call finds the row unchanged, and needs no key. A SETVAL that has failed stays NULL,
 * so its first call is made on a copy. */
static void call_for_temporary(struct ls_sequence *s)
{
    const bool sets = s->function == usual_set;
    struct ls_expected_error e;
    void *copy[LS_SEQUENCE_ITEM_WORDS_MAX];

    if (ls_symbols.push_handler == NULL || ls_symbols.pop_handler == NULL) {
        s->result = s->function(s->item);
        return;
    }
    ls_expected_error_begin(&e, LS_ER_GET_ERRNO, INTERNAL_ERROR);
    const bool has_copy =
        sets && ls_foreign_peek(s->item, (void *)copy, sizeof(copy)) == sizeof(copy);
    s->result = s->function(has_copy ? (void *)copy : s->item);
    if (ls_expected_error_end(&e) || (has_copy && ls_session_error() == 0)) {
        s->result = s->function(s->item);
    }
}

static void call_for_cluster(struct ls_sequence *s, ls_sequence_handler *fn, void *ctx)
{
    switch (ls_sequence_find(s)) {
    case LS_SEQUENCE_PERMANENT:
        note_on();
        fn(ctx, s);
        break;
    case LS_SEQUENCE_TEMPORARY:
        call_for_temporary(s);
        break;
    case LS_SEQUENCE_UNKNOWN:
        ls_server_fail_statement(
            "Lockstep cannot find an open sequence for this NEXTVAL or SETVAL, "
            "so it has drawn no value. If the name is that of a sequence, "
            "check this server with `lockstepctl test-server`");
        break;
    }
}

static long long evaluate(ls_sequence_function *function, void *item)
{
    const struct ls_sequence_handlers *h = atomic_load(&intercepting);
    struct ls_sequence s = {.function = function, .item = item};

    if (visitor.fn != NULL) {
        call_for_cluster(&s, visitor.fn, visitor.ctx);
        return 0;
    }
    atomic_fetch_add(&local_calls, 1); /* before the switch is read */
    const bool is_local = h == NULL || !ls_transparent_is_on() || !is_replicated();
    if (is_local) {
        call_locally(&s);
    }
    atomic_fetch_sub(&local_calls, 1);
    if (!is_local) {
        call_for_cluster(&s, function == usual_next ? h->next_value : h->set_value, h->ctx);
    }
    return s.result;
}

static long long evaluate_flagged(ls_sequence_function *function, void *item)
{
    is_evaluating = true;
    const long long result = evaluate(function, item);
    is_evaluating = false;
    return result;
}

static long long next_value(void *item)
{
    ls_slot_note(LS_SLOT_NEXT_VALUE);
    return evaluate_flagged(usual_next, item);
}

static long long set_value(void *item)
{
    ls_slot_note(LS_SLOT_SET_VALUE);
    return evaluate_flagged(usual_set, item);
}

static bool is_sequence(const void *handler)
{
    struct ls_piece name[2];
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
           ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape) &&
           ls_table_has(&traits, LS_TRAIT_SEQUENCE);
}

/* The server takes a logged row for a SETVAL, here as on the other nodes. */
static bool applies_binary_log(void)
{
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_lexer s = ls_lexer_begin(&text);

    return ls_statement_session_follows_primary() || ls_lexer_is(&s, "BINLOG");
}

bool ls_sequence_values_refuse_row(const void *handler)
{
    return usual_set != NULL && !is_evaluating && ls_session_adds_rows() && is_replicated() &&
           is_sequence(handler) && !applies_binary_log() &&
           ls_server_fail_statement("Refused, and no node has changed. The other nodes would not "
                                    "get the definition in a row that "
                                    "is written into a sequence. Use ALTER SEQUENCE or SETVAL()");
}

bool ls_hook_sequence_values(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *next = ls_slot_find_exported(s->nextval_table, s->next_value);
    void *set = ls_slot_find_exported(s->setval_table, s->set_value);

    if (next == NULL || set == NULL || !ls_sequence_init()) {
        return false;
    }
    usual_next = *(ls_sequence_function **)next;
    usual_set = *(ls_sequence_function **)set;
    return ls_slot_replace(next, (ls_slot_function *)next_value) &&
           ls_slot_replace(set, (ls_slot_function *)set_value);
}

void ls_sequence_values_intercept(const struct ls_sequence_handlers *handlers)
{
    atomic_store(&intercepting, handlers);
}

void ls_sequence_values_visit(ls_sequence_handler *fn, void *ctx)
{
    visitor.fn = fn;
    visitor.ctx = ctx;
}

void ls_sequence_values_follow(bool is_on)
{
    note_on();
    atomic_store(&has_common_step, is_on);
}

bool ls_sequence_values_are_drawn_locally(void)
{
    return atomic_load(&local_calls) > 0;
}
