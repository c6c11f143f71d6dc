/* Asks the cluster to change its plan, and waits for that. */
#include "plugin/provider/admin/plan.h"

#include "plugin/provider/node/node.h"

#include "wsrep/os/clock.h"

#include <string.h>
#include <strings.h>

#define PATIENCE_US 5000000
#define REPEAT_US 250000

/* `lock` is held. A request for the writer is sent even if the plan names that node already, since
 * the leader then tries at once. */
static bool is_settled(const struct ls_config *c, const struct ls_plan_request *r, bool sent)
{
    const struct ls_member *m = ls_config_find(c, &r->id);

    if (r->kind == LS_CHANGE_TAKE_TURN) {
        return !ls_uuid_is_zero(&c->plan.turn);
    }
    if (r->kind == LS_CHANGE_END_TURN) {
        return !ls_uuid_equal(&c->plan.turn, &r->id);
    }
    return sent && c->plan.version != r->version &&
           (m != NULL ? strcmp(c->plan.writer, m->name) == 0
                      : ls_uuid_is_zero(&r->id) && c->plan.writer[0] == '\0');
}

/* A request is lost with its leader, or overtaken by another, so it is repeated. */
static enum ls_rc request(struct ls_provider *p, struct ls_engine *e, const char *option,
                          struct ls_plan_request r, struct ls_error *err)
{
    const struct ls_config *c = &p->cluster.config;
    int64_t deadline_us = ls_clock_us() + PATIENCE_US;
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&p->lock);
    if (c->format < LS_FORMAT_PLAN) {
        rc = ls_error_set(err, LS_E_VERSION,
                          "%s needs cluster format %d. Run 'lockstepctl upgrade-format'", option,
                          LS_FORMAT_PLAN);
    }
    for (bool sent = false; rc == LS_OK && !is_settled(c, &r, sent); sent = true) {
        int64_t repeat_us = ls_clock_us() + REPEAT_US;

        r.version = c->plan.version;
        ls_mutex_unlock(&p->lock);
        rc = ls_clock_us() < deadline_us
                 ? ls_engine_request_plan(e, &r, err)
                 : ls_error_set(err, LS_E_TIMEOUT,
                                "%s: the cluster has not confirmed it in time. Check that this "
                                "node has quorum, and try again",
                                option);
        ls_mutex_lock(&p->lock);
        while (rc == LS_OK && c->plan.version == r.version &&
               ls_cond_wait_until(&p->changed, &p->lock, repeat_us)) {
        }
    }
    ls_mutex_unlock(&p->lock);
    return rc;
}

enum ls_rc ls_cluster_set_writer(struct ls_provider *p, struct ls_engine *e, const char *value,
                                 struct ls_error *err)
{
    struct ls_plan_request r = {.kind = LS_CHANGE_WRITER};
    bool valid = strcasecmp(value, "any") == 0;

    if (strlen(value) == 36 && ls_uuid_parse(value, &r.id)) {
        ls_mutex_lock(&p->lock);
        const struct ls_member *m = ls_config_find(&p->cluster.config, &r.id);
        valid = m != NULL && !m->no_data && !m->replica;
        ls_mutex_unlock(&p->lock);
    }
    return valid
               ? request(p, e, "cluster.writer", r, err)
               : ls_error_set(err, LS_E_INVAL,
                              "cluster.writer: '%.100s' is neither 'any' nor the UUID of a member "
                              "that takes writes. Use 'lockstepctl switchover'",
                              value);
}

enum ls_rc ls_cluster_set_turn(struct ls_provider *p, struct ls_engine *e, const char *value,
                               struct ls_error *err)
{
    bool take = strcasecmp(value, "take") == 0;
    struct ls_plan_request r = {.kind = take ? LS_CHANGE_TAKE_TURN : LS_CHANGE_END_TURN};

    if (!take && strcasecmp(value, "end") != 0) {
        return ls_error_set(err, LS_E_INVAL, "cluster.turn: '%.100s' is neither 'take' nor 'end'",
                            value);
    }
    ls_mutex_lock(&p->lock);
    r.id = p->cluster.self;
    ls_mutex_unlock(&p->lock);
    return request(p, e, "cluster.turn", r, err);
}
