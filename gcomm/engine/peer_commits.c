/* See peer_commits.h. A member answers with its position, and then with the question's number.
 *
 * A node that has left or restarted may have committed more than any member shows. It did so before
 * the view that followed, or is still a member and does not answer. So the last view counts as a
 * commit. */
#include "gcomm/engine/peer_commits.h"

#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/peers.h"

void ls_engine_show_commits(struct ls_engine *e, const _Atomic int64_t *position)
{
    e->peer_commits.position = position;
}

uint64_t ls_engine_ask_commits(struct ls_engine *e)
{
    const uint64_t question = atomic_fetch_add(&e->peer_commits.wanted, 1) + 1;

    engine_wake_loop(e);
    return question;
}

int64_t ls_engine_await_commits(struct ls_engine *e, uint64_t question, int64_t until_us)
{
    const struct peer_commits *c = &e->peer_commits;

    ls_mutex_lock(&e->mutex);
    while (c->answered < question && ls_cond_wait_until(&e->applied_moved, &e->mutex, until_us)) {
    }
    const int64_t highest = c->answered >= question && e->open ? c->highest : INT64_MAX;
    ls_mutex_unlock(&e->mutex);
    return highest;
}

/* Returns the configuration whose members can be asked, or NULL. */
static const struct ls_config *config_to_ask(struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return !e->left && e->peer_commits.position != NULL && st.config != NULL && st.config->count > 0
               ? st.config
               : NULL;
}

static bool is_asked(const struct ls_engine *e, const struct ls_member *m)
{
    return !m->no_data && !ls_uuid_equal(&m->id, &e->identity.id);
}

/* Returns the connected process of this member, or NULL. */
static struct engine_peer *peer_of(struct ls_engine *e, const struct ls_member *m)
{
    struct engine_peer *p = engine_peers_find(e, &m->id);

    return p != NULL && p->up && p->incarnation == m->incarnation ? p : NULL;
}

static void publish(struct ls_engine *e, const struct ls_config *config)
{
    struct peer_commits *c = &e->peer_commits;
    const int64_t own = atomic_load(c->position);
    int64_t highest = own > config->view_seqno ? own : config->view_seqno;
    uint64_t answered = c->sent;

    for (uint32_t i = 0; i < config->count; i++) {
        if (is_asked(e, &config->members[i])) {
            const struct engine_peer *p = peer_of(e, &config->members[i]);

            if (p == NULL) {
                return;
            }
            answered = p->commits_answered < answered ? p->commits_answered : answered;
            highest = p->committed > highest ? p->committed : highest;
        }
    }
    ls_mutex_lock(&e->mutex);
    if (answered > c->answered) {
        c->answered = answered;
        c->highest = highest;
        ls_cond_broadcast(&e->applied_moved);
    }
    ls_mutex_unlock(&e->mutex);
}

void engine_peer_commits_turn(struct ls_engine *e)
{
    struct peer_commits *c = &e->peer_commits;
    const uint64_t wanted = atomic_load(&c->wanted);
    const struct ls_config *config = wanted > c->sent ? config_to_ask(e) : NULL;

    c->sent = wanted;
    if (config == NULL) {
        return;
    }
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];

        if (is_asked(e, m) && peer_of(e, m) != NULL) {
            (void)ls_net_send_signal(e->net, &m->id, LS_SIGNAL_ASK_COMMITTED, wanted);
        }
    }
    publish(e, config);
}

void engine_peer_commits_signal(struct ls_engine *e, struct engine_peer *p, enum ls_signal signal,
                                uint64_t value)
{
    const struct peer_commits *c = &e->peer_commits;

    if (signal == LS_SIGNAL_ASK_COMMITTED && c->position != NULL) {
        const int64_t own = atomic_load(c->position);

        ls_net_queue_signal(e->net, &p->id, LS_SIGNAL_COMMITTED, own > 0 ? (uint64_t)own : 0);
        (void)ls_net_send_signal(e->net, &p->id, LS_SIGNAL_COMMITTED_BY, value);
    } else if (signal == LS_SIGNAL_COMMITTED) {
        p->committed = value < INT64_MAX ? (int64_t)value : INT64_MAX;
    } else if (signal == LS_SIGNAL_COMMITTED_BY && value <= c->sent) {
        const struct ls_config *config = config_to_ask(e);

        p->commits_answered = value;
        if (config != NULL) {
            publish(e, config);
        }
    }
}
