/* Access to the replication engine, and the small operations on shared state that several layers
 * need. */
#include "plugin/provider/node/node.h"

#include "plugin/provider/mariadb/innodb.h"
#include "plugin/provider/mariadb/innodb_purge.h"

#include "wsrep/base/logger.h"

#include <stdio.h>

#define KEEP_TIMES 10
#define USUAL_SECONDS 6 /* longer, and the log grows by what is written in more than 60 s */

struct ls_engine *ls_node_use_engine(struct ls_provider *p)
{
    atomic_fetch_add(&p->engine_users, 1);
    struct ls_engine *e = atomic_load(&p->engine);
    if (e == NULL) {
        atomic_fetch_sub(&p->engine_users, 1);
    }
    return e;
}

void ls_node_drop_engine(struct ls_provider *p)
{
    /* The lock is only needed when somebody waits to take the engine down. */
    if (atomic_fetch_sub(&p->engine_users, 1) == 1 && atomic_load(&p->engine) == NULL) {
        ls_mutex_lock(&p->lock);
        ls_cond_broadcast(&p->changed);
        ls_mutex_unlock(&p->lock);
    }
}

void ls_node_settle_ddl(struct ls_provider *p)
{
    if (atomic_exchange(&p->half, false)) {
        ls_saved_state_mark_safe(p->saved, NULL);
    }
}

const char *ls_node_member_text(const struct ls_config *c, const struct ls_uuid *id,
                                char out[LS_MEMBER_TEXT_SIZE])
{
    const struct ls_member *m = ls_config_find(c, id);

    if (m == NULL) {
        snprintf(out, LS_MEMBER_TEXT_SIZE, "(left the group)");
    } else {
        snprintf(out, LS_MEMBER_TEXT_SIZE, "%d.%u (%s)", ls_config_index_of(c, id), m->segment,
                 m->name);
    }
    return out;
}

bool ls_node_is_past(const struct ls_provider *p, const struct ls_entry *e)
{
    return e->index < p->known_upto;
}

void ls_node_storage_up(struct ls_provider *p)
{
    ls_innodb_keep_order(&p->innodb);
    ls_innodb_purge_guard();
    if (!atomic_exchange(&p->engines_up, true)) {
        ls_innodb_check_order(&p->innodb);
    }
}

void ls_node_storage_watch(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    unsigned seconds = ls_innodb_flush_timeout(&p->innodb);

    if (atomic_load(&p->engines_up)) {
        ls_innodb_keep_order(&p->innodb);
    }
    if (e == NULL) {
        return;
    }
    ls_engine_keep(e, KEEP_TIMES * seconds);
    ls_node_drop_engine(p);
    if (seconds == p->flush_timeout_s) {
        return;
    }
    p->flush_timeout_s = seconds;
    if (seconds > USUAL_SECONDS) {
        ls_warn("innodb_flush_log_at_timeout is %u: the storage engine may be without what was "
                "written in so many seconds, so the write-set log keeps what was written in %u s, "
                "also on a disk that has no room for it: new write-sets wait then. Set it to 1; "
                "the write-set log makes commits durable",
                seconds, KEEP_TIMES * seconds);
    }
}
