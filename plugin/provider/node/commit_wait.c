/* Reads the server's locks, but only while no client commits. */
#include "plugin/provider/node/commit_wait.h"

#include "plugin/provider/mariadb/server/blocker.h"

#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stdio.h>

/* The server loads one provider at a time. */
static struct {
    atomic_ulong of_writers, of_head;
    uint64_t commits; /* at the last sample */
    bool logged;
} found;

void ls_commit_wait_sample(const struct ls_fitness *v, uint64_t commits, unsigned long head_holder,
                           unsigned long pauser)
{
    bool quiet = commits == found.commits && v->may_write;
    char text[LS_COMMIT_WAIT_SIZE];

    found.commits = commits;
    unsigned long blocker = quiet ? ls_blocker_of_writers() : 0;
    atomic_store(&found.of_writers, quiet && blocker == 0 ? ls_blocker_behind(pauser) : blocker);
    atomic_store(&found.of_head, quiet ? ls_blocker_behind(head_holder) : 0);
    if (v->commits_stalled && !found.logged) {
        bool named = ls_commit_wait_describe(v, text) != 0;

        ls_info("This node cannot commit, and fails health checks: %s. %s", text,
                named ? "Wait for that connection, or KILL it" : "Check SHOW PROCESSLIST");
    }
    found.logged = v->commits_stalled;
}

unsigned long ls_commit_wait_blocker(void)
{
    return atomic_load(&found.of_writers);
}

unsigned long ls_commit_wait_describe(const struct ls_fitness *v, char out[LS_COMMIT_WAIT_SIZE])
{
    unsigned long id = ls_commit_wait_blocker();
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
