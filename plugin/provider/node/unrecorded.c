/* Sleeps between the attempts, and logs the cause every ten seconds. */
#include "plugin/provider/node/unrecorded.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#define PAUSE_US 100000
#define LOG_US 10000000

static bool pause_for(enum ls_rc rc, const char *what, const struct ls_error *err)
{
    static _Atomic int64_t next_log_us;

    if (ls_server_is_shutting_down()) {
        return false;
    }
    if (ls_clock_us() >= atomic_load(&next_log_us)) {
        atomic_store(&next_log_us, ls_clock_us() + LOG_US);
        ls_warn("Waiting to record %s: %s. Later commits on this node wait too. %s", what,
                err->text,
                rc == LS_E_NOSPC ? "Free disk space"
                                 : "Close connections, or raise the server's limit of open files");
    }
    ls_thread_sleep(PAUSE_US);
    return true;
}

bool ls_unrecorded_waits_for_files(enum ls_rc rc, const char *what, const struct ls_error *err)
{
    return rc == LS_E_NOFILES && pause_for(rc, what, err);
}

bool ls_unrecorded_waits(enum ls_rc rc, const char *what, const struct ls_error *err)
{
    if (rc != LS_OK && ((rc != LS_E_NOFILES && rc != LS_E_NOSPC) || !pause_for(rc, what, err))) {
        ls_fatal_unrecorded(what, err);
    }
    return rc != LS_OK;
}

void ls_unrecorded_await_state(struct ls_provider *p, enum ls_rc rc, const char *what,
                               struct ls_error *err)
{
    while (ls_unrecorded_waits(rc, what, err)) {
        rc = ls_saved_state_write_again(p->data.saved, err);
    }
}
