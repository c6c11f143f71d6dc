/* Reads the server's locks, but only while no client commits. */
#include "plugin/provider/node/commit_wait.h"

#include "plugin/provider/mariadb/server/locks/blocker.h"
#include "plugin/provider/node/proxy_clients.h"

#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stdio.h>

/* A client whose lock is in the way, and all that was seen of its address so far. */
struct holder {
    unsigned long id;
    struct ls_blocker_address address;
};

/* The server loads one provider at a time. */
static struct {
    atomic_ulong of_writers, of_head;
    atomic_bool awaited;
    atomic_uint held_writes;
    _Atomic enum ls_lock_route route;
    struct holder writers, head;
    struct ls_blocker met; /* by a write, since the last commit */
    uint64_t commits;      /* at the last sample */
    bool logged;
} found;

/* A client that times out and tries again is often between two waits, so the lock is remembered. */
static bool find_blocker(const struct ls_commit_wait_facts *f)
{
    struct ls_blocker now = ls_blocker_of_writers();

    if (now.id == 0 && f->waits_for_pause) {
        now = (struct ls_blocker){.id = ls_blocker_behind(f->pauser)};
    }
    if (now.id != 0 || (found.met.id != f->pauser && !ls_blocker_stays(&found.met))) {
        found.met = now;
    }
    return now.id != 0;
}

static enum ls_lock_route route_of(struct holder *h, unsigned long id)
{
    if (h->id != id) {
        *h = (struct holder){.id = id};
    }
    if (id == 0) {
        return LS_ROUTE_LOCAL;
    }
    ls_blocker_compare_address(id, &h->address);
    if (h->address.known && h->address.ip[0] == '\0') {
        return LS_ROUTE_LOCAL;
    }
    return h->address.known && h->address.any_other && !h->address.any_same &&
                   !ls_proxy_clients_come_from(h->address.ip)
               ? LS_ROUTE_APART
               : LS_ROUTE_SHARED;
}

void ls_commit_wait_sample(const struct ls_fitness *v, const struct ls_commit_wait_facts *f)
{
    bool quiet = f->commits == found.commits && v->may_write;
    char text[LS_COMMIT_WAIT_SIZE];

    found.commits = f->commits;
    if (!quiet) {
        found.met = (struct ls_blocker){};
    }
    bool awaited = quiet && find_blocker(f);
    unsigned long of_head = quiet ? ls_blocker_behind(f->head_holder) : 0;
    enum ls_lock_route writers = route_of(&found.writers, found.met.id);
    enum ls_lock_route head = route_of(&found.head, of_head);

    atomic_store(&found.route, writers > head ? writers : head);
    atomic_store(&found.awaited, awaited);
    atomic_store(&found.of_writers, found.met.id);
    atomic_store(&found.of_head, of_head);
    if (v->commits_stalled && !found.logged) {
        bool named = ls_commit_wait_describe(v, text) != 0;

        ls_info("This node cannot commit, and fails health checks: %s. %s", text,
                named ? "Wait for that connection, or KILL it" : "Check SHOW PROCESSLIST");
    }
    found.logged = v->commits_stalled;
}

void ls_commit_wait_write_begins(void)
{
    atomic_fetch_add(&found.held_writes, 1);
}

void ls_commit_wait_write_ends(void)
{
    atomic_fetch_sub(&found.held_writes, 1);
}

bool ls_commit_wait_holds_write(void)
{
    return atomic_load(&found.held_writes) > 0;
}

enum ls_lock_route ls_commit_wait_route(void)
{
    return atomic_load(&found.route);
}

unsigned long ls_commit_wait_blocker(bool *awaited)
{
    *awaited = atomic_load(&found.awaited);
    return atomic_load(&found.of_writers);
}

unsigned long ls_commit_wait_describe(const struct ls_fitness *v, char out[LS_COMMIT_WAIT_SIZE])
{
    unsigned long id = atomic_load(&found.of_writers);
    long long waited_s = v->commit_wait_us / 1000000;

    out[0] = '\0';
    if (waited_s == 0) {
        return 0;
    }
    id = id != 0 ? id : atomic_load(&found.of_head);
    if (id != 0) {
        snprintf(out, LS_COMMIT_WAIT_SIZE,
                 "its clients have waited %lld s for a lock of connection %lu", waited_s, id);
    } else {
        snprintf(out, LS_COMMIT_WAIT_SIZE,
                 "its clients have waited %lld s for an earlier write-set", waited_s);
    }
    return id;
}
