/* The exit handler that writes grastate.dat; see exit_position.h. */
#include "sst/state/exit_position.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

static struct {
    ls_mutex lock;
    bool registered;
    bool due;
    char dir[PATH_MAX];
    struct ls_grastate state;
} saved = {.lock = LS_MUTEX_STATIC};

static void at_exit(void)
{
    struct ls_saved_state *file;
    struct ls_saved_state_found found;

    ls_mutex_lock(&saved.lock);
    if (saved.due) {
        ls_logger_set_sink(NULL); /* the server's log is closed */
        if (ls_saved_state_open(saved.dir, &file, &found, NULL) == LS_OK) {
            (void)ls_saved_state_set(file, &saved.state, NULL);
            ls_saved_state_close(file);
        }
    }
    ls_mutex_unlock(&saved.lock);
}

void ls_exit_position_set(const char *dir, const struct ls_grastate *state)
{
    ls_mutex_lock(&saved.lock);
    if (!saved.registered) {
        saved.registered = atexit(at_exit) == 0;
    }
    snprintf(saved.dir, sizeof(saved.dir), "%s", dir);
    saved.state = *state;
    saved.due = true;
    ls_mutex_unlock(&saved.lock);
}

void ls_exit_position_forget(void)
{
    ls_mutex_lock(&saved.lock);
    saved.due = false;
    ls_mutex_unlock(&saved.lock);
}
