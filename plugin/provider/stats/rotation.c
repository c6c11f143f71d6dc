/* See rotation.h. */
#include "plugin/provider/stats/rotation.h"

#include "plugin/provider/mariadb/server/local_index.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/writer.h"
#include "plugin/records/rotation.h"

#include <stdlib.h>

#define SECOND_US 1000000

enum rank { WRITER, VOTER, REPLICA, RANKS };

/* The server loads one provider at a time. */
static ls_mutex gate = LS_MUTEX_STATIC;
static struct ls_provider *in_use;

static enum rank rank_of(const struct ls_members *all, const struct ls_member *m)
{
    if (all->stats.format < LS_FORMAT_WRITER) {
        return VOTER;
    }
    return m->replica ? REPLICA : ls_uuid_equal(&m->id, ls_writer_id(&all->stats)) ? WRITER : VOTER;
}

/* As ls_facts_lag_s(), by which the health endpoint decides. */
static bool is_far_behind(const struct ls_members *all, const struct ls_fitness *v)
{
    int64_t lag_us = ls_members_lag_us(all);

    return all->self.replica
               ? lag_us < 0 || lag_us / SECOND_US >= LS_LAG_LIMIT_S
               : all->stats.behind_us / SECOND_US + v->lag_us / SECOND_US >= LS_LAG_LIMIT_S;
}

const char *ls_rotation_obstacle(struct ls_provider *p, const struct ls_members *all)
{
    ls_mutex_lock(&p->lock);
    struct ls_fitness v = p->stall.fitness;
    bool runs_own = v.busy && p->stall.head.own && p->stall.head_seqno == p->stall.seqno;
    ls_mutex_unlock(&p->lock);

    if (all->stats.format < LS_FORMAT_WRITER) {
        return NULL;
    }
    /* The first alone can last for a moment, as after a change of weights. */
    if (!all->stats.majority && ls_server_is_unready()) {
        return "no quorum";
    }
    if (ls_server_rejects_queries()) {
        return "rejects queries";
    }
    /* These tools close the sessions of a node that they drop. The writer's clients have nowhere
     * else to go, and a client whose statement all nodes execute must get its answer. */
    if (rank_of(all, &all->self) == WRITER || runs_own) {
        return NULL;
    }
    return v.drained                        ? "drained"
           : v.stalled || v.commits_stalled ? "stalled"
           : is_far_behind(all, &v)         ? "behind"
                                            : NULL;
}

void ls_rotation_order(const struct ls_members *all, uint32_t places[LS_MAX_MEMBERS])
{
    uint32_t count = 0;

    for (enum rank rank = WRITER; rank < RANKS; rank++) {
        for (uint32_t i = 0; i < all->config.count; i++) {
            if (rank_of(all, &all->config.members[i]) == rank) {
                places[count++] = i;
            }
        }
    }
}

/* -1: the index in the server's view stands, as outside a primary component. */
static long own_index(void)
{
    uint32_t places[LS_MAX_MEMBERS];
    long index = -1;

    ls_mutex_lock(&gate);
    struct ls_members *all = in_use != NULL && atomic_load(&in_use->state.phase) > LS_PHASE_OPEN
                                 ? ls_members_read(in_use)
                                 : NULL;
    ls_mutex_unlock(&gate);
    if (all != NULL && all->stats.format >= LS_FORMAT_WRITER) {
        ls_rotation_order(all, places);
        for (uint32_t i = 0; i < all->config.count; i++) {
            index = ls_uuid_equal(&all->config.members[places[i]].id, &all->self.id) ? i : index;
        }
    }
    free(all);
    return index;
}

void ls_rotation_open(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    in_use = p;
    ls_mutex_unlock(&gate);
    ls_local_index_show(own_index);
}

void ls_rotation_close(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    in_use = in_use == p ? NULL : in_use;
    ls_mutex_unlock(&gate);
}
