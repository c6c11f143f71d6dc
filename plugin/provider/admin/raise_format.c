/* Asks the cluster for a newer format, and waits for it. */
#include "plugin/provider/admin/raise_format.h"

#include "plugin/provider/node/node.h"

#include "wsrep/os/clock.h"

#define PATIENCE_US 5000000
#define REPEAT_US 500000

/* Returns when the format is in force, or at the deadline. */
static void await_format(struct ls_provider *p, unsigned format, int64_t deadline_us)
{
    ls_mutex_lock(&p->lock);
    while (p->cluster.config.format < format &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    ls_mutex_unlock(&p->lock);
}

static enum ls_rc check_members(struct ls_engine *e, unsigned format, struct ls_error *err)
{
    struct ls_engine_stats stats;

    ls_engine_get_stats(e, &stats);
    if (stats.primary && format <= stats.format_possible) {
        return LS_OK;
    }
    return ls_error_set(
        err, LS_E_INVAL,
        "Not raising the cluster format to %u: %s. Every member, arbitrators too, must be "
        "connected and run a release that supports it",
        format, stats.primary ? stats.format_obstacle : "this node is not in a primary component");
}

/* A request is lost with its leader, so it is repeated. */
static enum ls_rc request(struct ls_provider *p, struct ls_engine *e, unsigned format,
                          struct ls_error *err)
{
    const int64_t deadline_us = ls_clock_us() + PATIENCE_US;
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && ls_node_format(p) < format) {
        if (ls_clock_us() > deadline_us) {
            return ls_error_set(err, LS_E_TIMEOUT,
                                "The cluster has not confirmed format %u in time. Check "
                                "lockstep_format on the leader, and try again there",
                                format);
        }
        rc = check_members(e, format, err);
        if (rc == LS_OK) {
            rc = ls_engine_raise_format(e, (uint16_t)format, err);
        }
        if (rc == LS_OK) {
            await_format(p, format, ls_clock_us() + REPEAT_US);
        }
    }
    return rc;
}

enum ls_rc ls_raise_format(struct ls_provider *p, struct ls_engine *e, const char *value,
                           struct ls_error *err)
{
    int64_t given = 0;

    (void)ls_option_parse_int(value, &given); /* the option's range was checked */
    unsigned format = (unsigned)given, before = ls_node_format(p);
    if (format < before) {
        return ls_error_set(err, LS_E_INVAL,
                            "The cluster format is %u, and cannot be lowered to %u", before,
                            format);
    }
    return request(p, e, format, err);
}
