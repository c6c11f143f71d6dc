/* See managed.h. The time limit only chooses between two safe ways to answer. */
#include "gcomm/engine/managed.h"

#include "gcomm/engine/batching.h"
#include "gcomm/engine/peers.h"

constexpr int64_t LONGEST_US = 100'000; /* a sync that has stalled raises the mean for a while */
#define PROBES 3
constexpr int64_t SLACK_US = 1000; /* for the acknowledgement's way */
constexpr int64_t BEATS_SLACK_US =
    3000; /* more during beats, when that way includes waits for a CPU */

void engine_managed_init(struct ls_engine *e)
{
    ls_mutex_init(&e->managed.mutex);
    ls_cond_init(&e->managed.cond);
}

void engine_managed_destroy(struct ls_engine *e)
{
    ls_cond_destroy(&e->managed.cond);
    ls_mutex_destroy(&e->managed.mutex);
}

/* A node with log.sync=none acknowledges what it has only written, and reports no sync time. */
static bool do_all_sync(struct ls_engine *e, const struct ls_config *config)
{
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        const struct engine_peer *p = engine_peers_find(e, &m->id);

        if (!m->no_data && !m->replica && !ls_uuid_equal(&m->id, &e->identity.id) &&
            (p == NULL || p->known.report.sync_us == 0)) {
            return false;
        }
    }
    return true;
}

static uint64_t synced_everywhere(struct ls_engine *e)
{
    uint64_t index = e->sync_on && !e->left ? ls_core_held_everywhere(e->core) : 0;
    struct ls_core_status st;

    if (index == 0 || index == e->managed.everywhere) {
        return index;
    }
    ls_core_get_status(e->core, &st);
    return do_all_sync(e, st.config) ? index : 0;
}

/* The mutex is held. The next log may have lower indexes, so a probe ends with this one. */
static void judge_probe(struct managed *m)
{
    if (m->probe != 0 && m->everywhere >= m->probe) {
        m->probes_owed = ls_clock_us() <= m->probe_due_us ? m->probes_owed - 1 : PROBES;
        m->probe = 0;
    } else if (m->everywhere == 0) {
        m->probe = 0;
    }
}

void engine_managed_turn(struct ls_engine *e)
{
    struct managed *m = &e->managed;
    uint64_t index = synced_everywhere(e);

    if (index == m->everywhere) { /* only this thread writes it */
        return;
    }
    ls_mutex_lock(&m->mutex);
    m->everywhere = index;
    judge_probe(m);
    ls_mutex_unlock(&m->mutex);
    ls_cond_broadcast(&m->cond);
}

/* After a wait in vain, commits only time the logs. A node that is always late therefore costs them
 * InnoDB's sync, and no wait before it. A probe has less time than a wait, so that a node at the
 * limit does not make the two alternate. */
bool ls_engine_await_everywhere(struct ls_engine *e, uint64_t index)
{
    struct managed *m = &e->managed;
    int64_t sync_us = atomic_load(&e->sync.mean_us);
    int64_t due_us = ls_clock_us() + (sync_us < LONGEST_US ? sync_us : LONGEST_US) + SLACK_US;

    due_us += engine_batching_is_on(e) ? BEATS_SLACK_US : 0;
    ls_mutex_lock(&m->mutex);
    if (m->probes_owed > 0 && m->probe == 0) {
        m->probe = index;
        m->probe_due_us = due_us - SLACK_US / 2;
        judge_probe(m);
    }
    while (m->everywhere < index && m->everywhere != 0 && m->probes_owed == 0) {
        if (!ls_cond_wait_until(&m->cond, &m->mutex, due_us) && m->everywhere < index) {
            m->probes_owed = PROBES;
        }
    }
    bool held = m->everywhere >= index;
    ls_mutex_unlock(&m->mutex);
    return held;
}
