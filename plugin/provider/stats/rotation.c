/* See rotation.h. */
#include "plugin/provider/stats/rotation.h"

#include "plugin/problems/node.h"
#include "plugin/problems/serving.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/cluster_status.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/stats/variables.h"

#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum rank { WRITER, VOTER, REPLICA, RANKS };

/* The server loads one provider at a time. */
static ls_mutex gate = LS_MUTEX_STATIC;
static struct ls_provider *in_use;

static enum rank rank_of(const struct ls_members *all, const struct ls_member *m)
{
    return m->replica ? REPLICA : ls_uuid_equal(&m->id, &all->stats.writer.id) ? WRITER : VOTER;
}

/* The lockstep_% variables from which ls_problems_of_node() finds the problems of serving.h. */
static const char *const variables[] = {
    "role",          "behind_seconds",  "apply_lag_seconds", "replica_lag_seconds",
    "apply_stalled", "commits_stalled", "write_obstacle",    "fenced_by"};

/* Those, and four of the server's. */
struct own_facts {
    size_t count;
    struct {
        char name[40], value[24];
    } at[sizeof(variables) / sizeof(variables[0]) + 4];
};

static void add_fact(struct own_facts *own, const char *prefix, const char *name, const char *value)
{
    snprintf(own->at[own->count].name, sizeof(own->at[0].name), "%s%s", prefix, name);
    ls_text_copy(own->at[own->count++].value, sizeof(own->at[0].value), value);
}

static void add_variable(void *own, const char *name, const char *value)
{
    add_fact(own, "lockstep_", name, value);
}

static const char *get_fact(const void *ctx, const char *name)
{
    const struct own_facts *own = ctx;

    for (size_t i = 0; i < own->count; i++) {
        if (strcmp(own->at[i].name, name) == 0) {
            return own->at[i].value;
        }
    }
    return NULL;
}

/* Returns the problems that the health endpoint would find in this node as a Synced member. */
static uint64_t find_problems(struct ls_provider *p, const struct ls_members *all)
{
    /* Either alone can last for a moment, as after a change of weights. */
    const bool is_cut_off = !all->stats.majority && ls_server_is_unready();
    struct own_facts own = {};
    struct ls_problems problems = {};

    add_fact(&own, "wsrep_", "local_state", "4");
    add_fact(&own, "wsrep_", "cluster_status", is_cut_off ? "non-Primary" : "Primary");
    add_fact(&own, "wsrep_", "ready", is_cut_off ? "OFF" : "ON");
    add_fact(&own, "wsrep_", "reject_queries", ls_server_rejects_queries() ? "ALL" : "NONE");
    ls_variables_named(p, all, variables, sizeof(variables) / sizeof(variables[0]), add_variable,
                       &own);
    ls_problems_of_node(&problems, &(struct ls_facts){.get = get_fact, .ctx = &own, .node = ""});
    json_decref(problems.list);
    return problems.found;
}

const char *ls_rotation_obstacle(struct ls_provider *p, const struct ls_members *all)
{
    ls_mutex_lock(&p->lock);
    const bool is_drained = p->stall.fitness.drained;
    const bool fails = p->stall.fitness.stalled && p->stall.head.fails;
    const bool runs_own =
        p->stall.fitness.busy && p->stall.head.own && p->stall.head_seqno == p->stall.seqno;
    ls_mutex_unlock(&p->lock);
    uint64_t problems = find_problems(p, all) | (is_drained ? LS_SERVING_BIT(DISABLED) : 0);

    /* These tools close the sessions of a node that they drop. The writer's clients have nowhere
     * else to go, and a client whose statement all nodes execute must get its answer. But an
     * error that stalls the node ends only when an operator sees it. */
    if ((rank_of(all, &all->self) == WRITER || runs_own) && !fails) {
        problems &= LS_SERVING_BROKEN;
    }
    return ls_serving_obstacle(problems, all->self.replica);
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
    if (all != NULL) {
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
