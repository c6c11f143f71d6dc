/* Implements the server's C++ interface MDL_wait_for_graph_visitor. It is used only if the virtual
 * table of the server's own visitor has the same three functions in the same order. */
#include "plugin/provider/mariadb/server/locks/lock_waits.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

constexpr size_t DEPTH_MAX = 32; /* ends the search in a cycle that the server has not broken yet */
#define BLOCKER_DEPTH 2          /* the waiter has 1 */

struct visitor;

/* A result of true ends the search. */
struct visitor_calls {
    bool (*enter_node)(struct visitor *v, void *context);
    void (*leave_node)(struct visitor *v, void *context);
    bool (*inspect_edge)(struct visitor *v, void *context);
};

struct visitor {
    const struct visitor_calls *calls;
    unsigned long server_fields[LS_VISITOR_WORDS_MAX]; /* the base class has a counter here */
    const void *wanted;                                /* a lock context; NULL: any */
    ptrdiff_t context_offset; /* of a connection's lock context in the connection */
    unsigned depth;
    bool found;
    unsigned long found_id;
    char *blocker; /* the lock context at BLOCKER_DEPTH of the current path */
    ls_lock_must_yield *must_yield;
    void *ctx;
};

static bool enter_node(struct visitor *v, void *context)
{
    if (++v->depth == BLOCKER_DEPTH) {
        v->blocker = context;
    }
    return v->depth > DEPTH_MAX;
}

static void leave_node(struct visitor *v, void *context)
{
    (void)context;
    v->depth--;
}

/* The server holds the lock's latch here, so the holder cannot end. */
static bool inspect_edge(struct visitor *v, void *context)
{
    if (v->wanted != NULL && context != v->wanted) {
        return false;
    }
    v->found = true;
    v->found_id = ls_symbols.thread_id((char *)context - v->context_offset);
    return true;
}

bool ls_lock_waits_known(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->lock_context != NULL && s->visit_waits != NULL && s->thread_id != NULL &&
           s->visitor_table != NULL && s->visitor_table[LS_VTABLE_HEAD] == s->visitor_enter &&
           s->visitor_table[LS_VTABLE_HEAD + 1] == s->visitor_leave &&
           s->visitor_table[LS_VTABLE_HEAD + 2] == s->visitor_edge;
}

static bool search(void *waiter, void *holder, unsigned long *holder_id)
{
    static const struct visitor_calls calls = {enter_node, leave_node, inspect_edge};

    if (waiter == NULL || !ls_lock_waits_known()) {
        return false;
    }
    char *context = ls_symbols.lock_context(waiter);
    struct visitor v = {.calls = &calls,
                        .wanted = holder != NULL ? ls_symbols.lock_context(holder) : NULL,
                        .context_offset = context - (char *)waiter};
    ls_symbols.visit_waits(context, &v);
    *holder_id = v.found_id;
    return v.found;
}

bool ls_lock_waits_for(void *waiter, void *holder)
{
    unsigned long id;

    return holder != NULL && search(waiter, holder, &id);
}

bool ls_lock_waits_holder(void *waiter, unsigned long *holder_id)
{
    return search(waiter, NULL, holder_id);
}

struct holders {
    unsigned long *ids;
    size_t count, room;
};

/* The server shows all edges of a connection before it follows one. */
static bool collect_edge(struct visitor *v, void *context)
{
    struct holders *h = v->ctx;

    if (v->depth >= BLOCKER_DEPTH || h->count == h->room) {
        return true;
    }
    h->ids[h->count++] = ls_symbols.thread_id((char *)context - v->context_offset);
    return false;
}

size_t ls_lock_waits_holders(void *waiter, unsigned long *ids, size_t room)
{
    static const struct visitor_calls calls = {enter_node, leave_node, collect_edge};
    struct holders h = {.room = room};

    h.ids = ids;
    if (ls_lock_waits_known()) {
        char *context = ls_symbols.lock_context(waiter);
        struct visitor v = {.calls = &calls, .context_offset = context - (char *)waiter, .ctx = &h};

        ls_symbols.visit_waits(context, &v);
    }
    return h.count;
}

/* The server holds the latch of the lock that the blocker awaits, so that wait cannot be replaced
 * by another. A lock context begins with its MDL_wait. */
static bool break_edge(struct visitor *v, void *context)
{
    if (v->depth < BLOCKER_DEPTH) {
        return false;
    }
    void *blocker = v->blocker - v->context_offset;
    v->found_id = ls_symbols.thread_id(blocker);
    v->found = v->found_id != 0 &&
               v->must_yield(v->ctx, blocker, (char *)context - v->context_offset) &&
               !ls_symbols.end_wait(v->blocker, LS_MDL_WAIT_VICTIM);
    return v->found;
}

bool ls_lock_waits_break(void *waiter, ls_lock_must_yield *must_yield, void *ctx,
                         unsigned long *blocker_id)
{
    static const struct visitor_calls calls = {enter_node, leave_node, break_edge};

    if (!ls_lock_waits_known() || ls_symbols.end_wait == NULL) {
        return false;
    }
    char *context = ls_symbols.lock_context(waiter);
    struct visitor v = {.calls = &calls,
                        .context_offset = context - (char *)waiter,
                        .must_yield = must_yield,
                        .ctx = ctx};
    ls_symbols.visit_waits(context, &v);
    *blocker_id = v.found_id;
    return v.found;
}

/* As above, the server holds the latch of the awaited lock. */
static bool yield_edge(struct visitor *v, void *context)
{
    v->found = v->depth < BLOCKER_DEPTH && context == v->wanted &&
               !ls_symbols.end_wait(v->ctx, LS_MDL_WAIT_VICTIM);
    return v->found;
}

bool ls_lock_waits_yield(void *waiter, void *holder)
{
    static const struct visitor_calls calls = {enter_node, leave_node, yield_edge};

    if (!ls_lock_waits_known() || ls_symbols.end_wait == NULL) {
        return false;
    }
    void *context = ls_symbols.lock_context(waiter);
    struct visitor v = {.calls = &calls, .wanted = ls_symbols.lock_context(holder), .ctx = context};

    ls_symbols.visit_waits(context, &v);
    return v.found;
}
