/* See inspection.h. */
#include "plugin/provider/node/inspection.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"

#include "wsrep/os/thread.h"

/* The server loads one provider at a time. */
static ls_mutex lock = LS_MUTEX_STATIC;
static bool is_allowed;

void ls_inspection_allow(bool allowed)
{
    ls_mutex_lock(&lock);
    is_allowed = allowed;
    ls_mutex_unlock(&lock);
}

void ls_inspection_run(void (*fn)(void *ctx, struct ls_own_session *s), void *ctx)
{
    struct ls_own_session s;

    ls_mutex_lock(&lock);
    if (is_allowed && ls_own_session_known() && !ls_recover_server_is_starting() &&
        !ls_server_is_shutting_down()) {
        if (ls_own_session_open(&s)) {
            fn(ctx, &s);
        }
        ls_own_session_close(&s);
    }
    ls_mutex_unlock(&lock);
}
