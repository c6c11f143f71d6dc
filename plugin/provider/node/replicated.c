/* Sets, renews and removes lockstep-replicated.dat: see replicated.h. */
#include "plugin/provider/node/replicated.h"

#include "plugin/provider/mariadb/data_files.h"
#include "plugin/provider/mariadb/recover.h"
#include "plugin/provider/mariadb/session.h"

#include "sst/state/local_data.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdlib.h>

static struct {
    ls_mutex lock;
    char dir[PATH_MAX];
    bool watched; /* every session of this process has replicated so far */
    bool holds;
    bool in_statement; /* a TOI statement runs, and new tablespaces are its own */
} mark = {.lock = LS_MUTEX_STATIC};

/* InnoDB has shut down by now. An SST script may have deleted the mark. A failure leaves it
 * outdated, which only rules an SST out. */
static void renew_at_exit(void)
{
    ls_replicated_look();
    ls_mutex_lock(&mark.lock);
    if (mark.holds && ls_recovery_mark_is_set(mark.dir, LS_MARK_REPLICATED) &&
        !ls_local_data_is_vouched(mark.dir)) {
        (void)ls_local_data_vouch(mark.dir, NULL);
    }
    ls_mutex_unlock(&mark.lock);
}

/* `lock` is held. */
static void remove_mark(void)
{
    mark.holds = false;
    if (ls_recovery_mark_clear(mark.dir, LS_MARK_REPLICATED, NULL) != LS_OK &&
        ls_local_data_is_vouched(mark.dir)) {
        ls_warn("Cannot remove lockstep-replicated.dat from %s. After a crash this node could "
                "choose an SST, and its unreplicated changes would be lost. Remove the file",
                mark.dir);
    }
}

void ls_replicated_init(const char *data_dir)
{
    ls_mutex_lock(&mark.lock);
    ls_text_copy(mark.dir, sizeof(mark.dir), data_dir);
    mark.watched = !ls_recover_storage_is_open() &&
                   ls_session_watch_local_changes(ls_replicated_end) && atexit(renew_at_exit) == 0;
    mark.holds = mark.watched && ls_local_data_is_vouched(mark.dir);
    if (!mark.holds) {
        remove_mark();
    }
    ls_mutex_unlock(&mark.lock);
}

void ls_replicated_begin(void)
{
    ls_mutex_lock(&mark.lock);
    if (mark.watched) {
        mark.holds = true;
        (void)ls_local_data_vouch(mark.dir, NULL); /* without it the node takes the IST */
    }
    ls_mutex_unlock(&mark.lock);
}

/* `lock` is held. */
static void end(void)
{
    mark.watched = false;
    if (mark.holds) {
        remove_mark();
    }
}

void ls_replicated_end(void)
{
    ls_mutex_lock(&mark.lock);
    end();
    ls_mutex_unlock(&mark.lock);
}

/* `lock` is held. */
static void look(void)
{
    if (ls_data_files_collect() && !mark.in_statement) {
        end();
    }
}

void ls_replicated_look(void)
{
    ls_mutex_lock(&mark.lock);
    look();
    ls_mutex_unlock(&mark.lock);
}

void ls_replicated_set_statement(bool runs)
{
    ls_mutex_lock(&mark.lock);
    look();
    mark.in_statement = runs;
    ls_mutex_unlock(&mark.lock);
}

bool ls_replicated_holds(void)
{
    ls_mutex_lock(&mark.lock);
    bool holds = mark.holds;
    ls_mutex_unlock(&mark.lock);
    return holds;
}
