/* See locks.h. */
#include "plugin/provider/transparent/locks.h"

#include "plugin/provider/mariadb/server/locks/lock_holders.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <stdlib.h>

constexpr int64_t KILL_AGAIN_US = 20'000;

static void wake(void *ctx, uint64_t connection)
{
    struct ls_locks *l = ctx;

    ls_cond_broadcast(&l->changed[connection % LS_LOCKS_CONDS]);
}

void ls_locks_start(struct ls_provider *p)
{
    struct ls_locks *l = ls_alloc(sizeof(*l));

    ls_mutex_init(&l->lock);
    ls_cond_init(&l->progressed);
    for (size_t i = 0; i < LS_LOCKS_CONDS; i++) {
        ls_cond_init(&l->changed[i]);
    }
    ls_lock_requests_init(&l->requests, wake, l);
    p->locks = l;
}

void ls_locks_stop(struct ls_provider *p)
{
    struct ls_locks *l = p->locks;

    ls_mutex_lock(&l->lock);
    l->stopping = true;
    ls_mutex_unlock(&l->lock);
    if (l->killer_started) {
        ls_thread_join(l->killer);
    }
    ls_lock_requests_destroy(&l->requests);
    for (size_t i = 0; i < LS_LOCKS_CONDS; i++) {
        ls_cond_destroy(&l->changed[i]);
    }
    ls_cond_destroy(&l->progressed);
    ls_mutex_destroy(&l->lock);
    free(l);
    p->locks = NULL;
}

/* The engine is dropped outside the mutex, because that may take the provider's lock. */
void ls_locks_unlock(struct ls_provider *p)
{
    struct ls_locks *l = p->locks;
    struct ls_lock_follower *f = &l->requests.follower;
    const bool is_due = f->outbox != NULL;

    atomic_store(&l->has_requests, l->requests.count > 0);
    ls_mutex_unlock(&l->lock);
    struct ls_engine *e = is_due ? ls_node_use_engine(p) : NULL;
    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&l->lock);
    while (f->outbox != NULL && ls_engine_submit_control(e, LS_ENTRY_RECORD, f->outbox->bytes,
                                                         f->outbox->size) == LS_OK) {
        ls_lock_follower_sent(f);
    }
    atomic_store(&l->has_unsent, f->outbox != NULL);
    ls_mutex_unlock(&l->lock);
    ls_node_drop_engine(p);
}

void ls_locks_tick(struct ls_provider *p)
{
    if (atomic_exchange(&p->locks->has_unsent, false)) {
        ls_mutex_lock(&p->locks->lock);
        ls_locks_unlock(p);
    }
}

/* ---- former holders ---- */

static bool must_be_killed(const struct ls_lock_request *r)
{
    return r->is_held && r->state == LS_LOCK_LOST && !r->is_killed;
}

/* The lowest id above `after` of a connection that must be killed; 0: none. */
static uint64_t next_victim(const struct ls_locks *l, uint64_t after)
{
    uint64_t found = 0;

    for (size_t i = 0; i < LS_LOCK_BUCKETS; i++) {
        for (const struct ls_lock_request *r = l->requests.by_connection[i]; r != NULL;
             r = r->next) {
            const uint64_t id = r->bid.connection;
            found = must_be_killed(r) && id > after && (found == 0 || id < found) ? id : found;
        }
    }
    return found;
}

static void note_killed(struct ls_locks *l, uint64_t connection)
{
    for (struct ls_lock_request *r = l->requests.by_connection[connection % LS_LOCK_BUCKETS];
         r != NULL; r = r->next) {
        r->is_killed |= r->bid.connection == connection;
    }
}

/* A client learns of the loss of a lock only by the end of its connection. Killing takes the
 * server's mutexes, for which the delivery thread must not wait. */
static void *kill_former_holders(void *arg)
{
    struct ls_locks *l = arg;
    uint64_t id = 0;

    ls_mutex_lock(&l->lock);
    while (!l->stopping && next_victim(l, 0) != 0) {
        id = next_victim(l, id);
        ls_mutex_unlock(&l->lock);
        const bool is_killed = id != 0 && ls_lock_holder_kill(id);
        if (is_killed) {
            ls_info("Closed connection %llu: its locks of GET_LOCK() ended when this node left the "
                    "primary component",
                    (unsigned long long)id);
        } else if (id == 0) {
            ls_thread_sleep(KILL_AGAIN_US);
        }
        ls_mutex_lock(&l->lock);
        if (is_killed) {
            note_killed(l, id);
        }
    }
    l->killer_runs = false;
    ls_mutex_unlock(&l->lock);
    return NULL;
}

static void start_killer(struct ls_locks *l)
{
    if (l->killer_runs || next_victim(l, 0) == 0) {
        return;
    }
    if (l->killer_started) {
        ls_thread_join(l->killer);
    }
    l->killer_started = ls_thread_start(&l->killer, "ls-locks", kill_former_holders, l);
    l->killer_runs = l->killer_started;
    if (!l->killer_started) {
        ls_warn("Cannot start a thread to close the connections that have lost their locks of "
                "GET_LOCK(). They can commit nothing more. Close them with KILL");
    }
}

/* ---- the stream ---- */

void ls_locks_deliver_config(struct ls_provider *p, const struct ls_entry *e,
                             const struct ls_config *c)
{
    const struct ls_member *me = ls_config_find(c, &p->cluster.self);
    const bool admits =
        me != NULL && me->joined_index == e->index && me->incarnation == p->cluster.incarnation;
    struct ls_lock_view view = {.transparent_since = c->plan.transparent_since};

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (!m->no_data) {
            view.members[view.count++] = (struct ls_lock_member){m->id, m->joined_index};
        }
    }
    ls_mutex_lock(&p->locks->lock);
    ls_lock_requests_view(&p->locks->requests, e, &view, admits ? &p->cluster.self : NULL);
    start_killer(p->locks);
    ls_locks_unlock(p);
}

void ls_locks_deliver(struct ls_provider *p, const struct ls_entry *e,
                      const struct ls_lock_record *r)
{
    ls_mutex_lock(&p->locks->lock);
    ls_lock_requests_record(&p->locks->requests, e, r);
    ls_locks_unlock(p);
}

void ls_locks_delivered(struct ls_provider *p, uint64_t index)
{
    struct ls_locks *l = p->locks;

    atomic_store(&l->delivered, index);
    if (atomic_load(&l->readers) > 0) {
        ls_mutex_lock(&l->lock);
        ls_cond_broadcast(&l->progressed);
        ls_mutex_unlock(&l->lock);
    }
}

/* The server may take queries before the admission is delivered. They must find the switch. */
void ls_locks_connected(struct ls_provider *p, const struct ls_config *admission)
{
    const struct ls_lock_view view = {.transparent_since = admission->plan.transparent_since};

    ls_mutex_lock(&p->locks->lock);
    ls_lock_requests_view(&p->locks->requests, &(struct ls_entry){}, &view, NULL);
    start_killer(p->locks);
    ls_locks_unlock(p);
}

void ls_locks_leave(struct ls_provider *p)
{
    ls_mutex_lock(&p->locks->lock);
    ls_lock_requests_leave(&p->locks->requests);
    start_killer(p->locks);
    ls_locks_unlock(p);
}

enum ls_lock_ownership ls_locks_ownership(struct ls_provider *p, uint64_t connection)
{
    struct ls_locks *l = p->locks;

    if (!atomic_load(&l->has_requests)) {
        return LS_LOCK_NO_HOLDER;
    }
    ls_mutex_lock(&l->lock);
    const enum ls_lock_ownership ownership = ls_lock_requests_ownership(&l->requests, connection);
    ls_mutex_unlock(&l->lock);
    return ownership;
}
