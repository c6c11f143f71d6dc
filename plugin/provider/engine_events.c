/* Compares the replication engine's statistics with those of the last call. Flow control starts and
 * stops many times a second, so only whole episodes of it become events. */
#include "plugin/provider/engine_events.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define BUSY_NS 100000000 /* paused between two calls: half of the time */
#define QUIET_US 5000000  /* without that, an episode has ended */

static void watch_leader(struct ls_provider *p, struct ls_engine_events *w,
                         const struct ls_engine_stats *s)
{
    if (!s->primary || ls_uuid_equal(&s->leader, &w->leader)) {
        return;
    }
    ls_mutex_lock(&p->lock);
    const struct ls_member *m = ls_config_find(&p->cluster.config, &s->leader);
    if (m != NULL) {
        w->leader = s->leader;
        ls_timeline_add(&p->timeline, "leader", LS_TIMELINE_INFO, "%s is the leader", m->name);
    }
    ls_mutex_unlock(&p->lock);
}

static void watch_writer(struct ls_provider *p, struct ls_engine_events *w,
                         const struct ls_engine_stats *s)
{
    char why[LS_MOVE_TEXT_SIZE];

    if (s->primary && s->writer.number != w->writer && s->moves.learned_us != 0 &&
        !ls_uuid_is_zero(&s->writer.id)) {
        w->writer = s->writer.number;
        ls_move_text(&s->writer, s->moves.cause, why);
        ls_timeline_add(&p->timeline, "writer", LS_TIMELINE_INFO, "%s is the writer: %s",
                        s->writer.name, why);
        ls_info("%s is the writer: %s", s->writer.name, why);
    }
}

static void begin_episode(struct ls_provider *p, const struct ls_engine_stats *s)
{
    const char *by = s->fc_by[0] != '\0' ? s->fc_by : s->fc_last;
    const char *duration = by == s->fc_last ? strrchr(by, ';') : NULL;

    ls_timeline_add(&p->timeline, "flow_control", LS_TIMELINE_WARNING,
                    "Flow control pauses commits for %.*s",
                    (int)(duration != NULL ? (size_t)(duration - by) : strlen(by)), by);
}

static void watch_flow(struct ls_provider *p, struct ls_engine_events *w,
                       const struct ls_engine_stats *s)
{
    int64_t now_us = ls_clock_us();

    if (s->fc_paused_ns < w->paused_ns) { /* a new connection counts from 0 */
        w->paused_ns = 0;
        w->paused_begin_ns = 0;
    }
    if (s->fc_paused_ns - w->paused_ns >= BUSY_NS) {
        if (!w->in_episode) {
            w->in_episode = true;
            w->paused_begin_ns = w->paused_ns;
            begin_episode(p, s);
        }
        w->busy_us = now_us;
    } else if (w->in_episode && now_us - w->busy_us >= QUIET_US) {
        w->in_episode = false;
        ls_timeline_add(&p->timeline, "flow_control", LS_TIMELINE_INFO,
                        "Flow control has ended; it paused commits for %.1f s in all",
                        (double)(s->fc_paused_ns - w->paused_begin_ns) / 1e9);
    }
    w->paused_ns = s->fc_paused_ns;
    atomic_store(&p->cluster.flow_recent, w->in_episode);
}

static void follow_role(struct ls_provider *p, const struct ls_engine_stats *s)
{
    bool has_writer = s->primary && !ls_uuid_is_zero(&s->writer.id);

    ls_mutex_lock(&p->lock);
    bool is_writer = has_writer && ls_uuid_equal(&p->cluster.self, &s->writer.id);
    ls_mutex_unlock(&p->lock);
    ls_proxy_clients_follow(is_writer, has_writer && !is_writer);
}

void ls_engine_events_watch(struct ls_provider *p, struct ls_engine_events *w)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_engine_stats stats;

    if (e != NULL) {
        ls_engine_get_stats(e, &stats);
        ls_node_drop_engine(p);
        watch_leader(p, w, &stats);
        watch_writer(p, w, &stats);
        watch_flow(p, w, &stats);
        follow_role(p, &stats);
    }
}
