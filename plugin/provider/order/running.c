/* A list of the connections that execute ordered work. */
#include "plugin/provider/order/running.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"

#include "wsrep/os/clock.h"

#include <stddef.h>

constexpr int64_t FRAGMENT_STALLED_US = 10'000'000;

static thread_local struct ls_runner *this_applier;
static thread_local int64_t group_first, group_last;

void ls_running_init(struct ls_running *r)
{
    *r = (struct ls_running){.runners = &r->local};
    ls_mutex_init(&r->lock);
}

void ls_running_destroy(struct ls_running *r)
{
    ls_mutex_destroy(&r->lock);
}

void ls_running_join(struct ls_running *r, struct ls_runner *me)
{
    *me = (struct ls_runner){.connection = ls_server_connection(),
                             .connection_id = ls_server_connection_id()};
    ls_mutex_lock(&r->lock);
    me->next = r->runners;
    r->runners = me;
    ls_mutex_unlock(&r->lock);
    this_applier = me;
}

void ls_running_leave(struct ls_running *r, struct ls_runner *me)
{
    struct ls_runner **link = &r->runners;

    this_applier = NULL;
    ls_mutex_lock(&r->lock);
    while (*link != me) {
        link = &(*link)->next;
    }
    *link = me->next;
    ls_mutex_unlock(&r->lock);
}

void ls_running_apply(int64_t seqno)
{
    group_first = group_last = 0;
    if (this_applier != NULL) {
        atomic_store_explicit(&this_applier->seqno, seqno, memory_order_release);
    }
}

void ls_running_apply_group(int64_t first, int64_t last)
{
    ls_running_apply(first);
    group_first = first;
    group_last = last;
}

int64_t ls_running_first_of(int64_t seqno)
{
    return seqno == group_last ? group_first : seqno;
}

void ls_running_fragment(bool on)
{
    if (this_applier != NULL) {
        atomic_store_explicit(&this_applier->fragment_us, on ? ls_clock_us() : 0,
                              memory_order_relaxed);
    }
}

static bool is_stalled_in_fragment(const struct ls_runner *o)
{
    int64_t since_us = atomic_load(&o->fragment_us);

    return since_us != 0 && ls_clock_us() - since_us > FRAGMENT_STALLED_US;
}

static thread_local bool in_statement;

void ls_running_set_statement(bool on)
{
    if (in_statement && !on) {
        ls_table_traits_forget();
    } else if (on) {
        (void)ls_changed_tables_generation(); /* makes space for the statement's changes */
    }
    in_statement = on;
}

bool ls_running_is_statement(void)
{
    return in_statement;
}

int64_t ls_running_statement(struct ls_running *r)
{
    return in_statement ? atomic_load(&(this_applier != NULL ? this_applier : &r->local)->seqno)
                        : 0;
}

void ls_running_local_begin(struct ls_running *r, int64_t seqno)
{
    ls_mutex_lock(&r->lock);
    r->local.connection = ls_server_connection();
    r->local.connection_id = ls_server_connection_id();
    atomic_store(&r->local.seqno, seqno);
    ls_mutex_unlock(&r->lock);
}

void ls_running_local_end(struct ls_running *r)
{
    ls_mutex_lock(&r->lock);
    /* The next one may have begun already: a replay passes the orders in the server's callback. */
    if (r->local.connection == ls_server_connection()) {
        r->local.connection = NULL;
        atomic_store(&r->local.seqno, 0);
    }
    ls_mutex_unlock(&r->lock);
}

bool ls_running_has_begun(struct ls_running *r, int64_t seqno)
{
    bool found = false;

    ls_mutex_lock(&r->lock);
    for (const struct ls_runner *o = r->runners; o != NULL && !found; o = o->next) {
        found = seqno > 0 && o->connection != NULL && atomic_load(&o->seqno) == seqno;
    }
    ls_mutex_unlock(&r->lock);
    return found;
}

bool ls_running_is_on(struct ls_running *r, int64_t seqno, unsigned long connection_id)
{
    bool found = false;

    ls_mutex_lock(&r->lock);
    for (const struct ls_runner *o = r->runners; o != NULL && !found; o = o->next) {
        found = o->connection_id == connection_id && atomic_load(&o->seqno) == seqno;
    }
    ls_mutex_unlock(&r->lock);
    return found;
}

typedef bool waits_for(const struct ls_runner *o, unsigned long holder_id);

static bool finds_waiter(struct ls_running *r, waits_for *waits, unsigned long holder_id,
                         int64_t before, int64_t *seqno)
{
    bool found = false;

    ls_mutex_lock(&r->lock);
    for (const struct ls_runner *o = r->runners; o != NULL && !found; o = o->next) {
        *seqno = atomic_load(&o->seqno);
        /* The applier may have gone on to a later write-set while the graph was read. */
        found = *seqno > 0 && *seqno < before && waits(o, holder_id) &&
                atomic_load(&o->seqno) == *seqno;
    }
    ls_mutex_unlock(&r->lock);
    return found;
}

static bool may_wait_for_me(const struct ls_runner *o, unsigned long)
{
    return ls_lock_waits_for(o->connection, ls_server_connection()) || is_stalled_in_fragment(o);
}

bool ls_running_waits_for_me(struct ls_running *r, int64_t before, int64_t *seqno)
{
    return finds_waiter(r, may_wait_for_me, 0, before, seqno);
}

static bool waits_directly(const struct ls_runner *o, unsigned long holder_id)
{
    unsigned long ids[256];
    size_t count = ls_lock_waits_holders(o->connection, ids, sizeof(ids) / sizeof(ids[0]));

    while (count > 0 && ids[count - 1] != holder_id) {
        count--;
    }
    return count > 0;
}

bool ls_running_is_blocked_by(struct ls_running *r, unsigned long holder_id, int64_t before,
                              int64_t *seqno)
{
    return finds_waiter(r, waits_directly, holder_id, before, seqno);
}

bool ls_running_waits_for_lock(struct ls_running *r, int64_t seqno, unsigned long *holder_id)
{
    bool found = false;

    ls_mutex_lock(&r->lock);
    for (const struct ls_runner *o = r->runners; o != NULL && !found; o = o->next) {
        found = atomic_load(&o->seqno) == seqno && ls_lock_waits_holder(o->connection, holder_id);
    }
    ls_mutex_unlock(&r->lock);
    return found;
}
