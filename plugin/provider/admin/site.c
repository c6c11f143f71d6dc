/* Checks an operator's request to move the votes, passes it on, and waits for the result. */
#include "plugin/provider/admin/site.h"

#include "plugin/provider/node/node.h"

#include "gcomm/core/votes.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define PATIENCE_US 5000000
#define REPEAT_US 500000
#define WITHDRAW_US 3000000
#define POLL_US 20000

/* Waits until the deadline while the votes are elsewhere. *member: one in that site; zero: none. */
static bool await_votes(struct ls_provider *p, const char *site, int64_t deadline_us,
                        struct ls_uuid *member)
{
    const struct ls_config *c = &p->cluster.config;

    ls_mutex_lock(&p->lock);
    while (!ls_votes_are_at(c, site) && ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    bool moved = ls_votes_are_at(c, site);
    *member = ls_uuid_zero;
    for (uint32_t i = 0; i < c->count; i++) {
        if (strcmp(c->members[i].site, site) == 0) {
            *member = c->members[i].id;
        }
    }
    ls_mutex_unlock(&p->lock);
    return moved;
}

static enum ls_rc request_switch(struct ls_engine *e, const char *site,
                                 const struct ls_uuid *member, struct ls_error *err)
{
    struct ls_engine_stats stats;

    ls_engine_get_stats(e, &stats);
    if (!stats.primary) {
        return ls_error_set(err, LS_E_NOT_PRIMARY,
                            "cluster.site: this node is not in a primary component");
    }
    if (ls_uuid_is_zero(member)) {
        return ls_error_set(err, LS_E_INVAL, "cluster.site: no member is in site %s",
                            ls_site_name(site));
    }
    return ls_engine_switch_site(e, member, err);
}

/* Says that the votes have not moved only when the request can no longer take effect. */
static enum ls_rc withdraw(struct ls_provider *p, struct ls_engine *e, const char *site,
                           struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + WITHDRAW_US;
    const char *name = ls_site_name(site);
    struct ls_engine_stats stats;
    struct ls_uuid member;

    ls_engine_get_stats(e, &stats);
    uint64_t before = stats.switch_withdrawals;
    enum ls_rc rc = ls_engine_switch_site(e, &ls_uuid_zero, err);

    while (rc == LS_OK && ls_clock_us() < deadline_us) {
        if (await_votes(p, site, ls_clock_us() + POLL_US, &member)) {
            return LS_OK;
        }
        ls_engine_get_stats(e, &stats);
        if (stats.primary && stats.switch_withdrawals > before && stats.switching_to[0] == '\0' &&
            strcmp(stats.primary_site, name) != 0) {
            return ls_error_set(err, LS_E_TIMEOUT,
                                "cluster.site: the votes have not moved to site %s in time. More "
                                "than half of its nodes must be connected and keep up. See "
                                "'lockstepctl switchover --site %s'",
                                name, name);
        }
    }
    return ls_error_set(err, LS_E_TIMEOUT,
                        "cluster.site: the switchover to site %s is not decided yet, and the votes "
                        "may still move. See 'lockstepctl switchover --site %s'",
                        name, name);
}

/* A request is lost with its leader, and lapses while the site is not ready, so it is repeated. */
enum ls_rc ls_site_switch(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + PATIENCE_US, until_us = 0;
    char site[LS_SITE_SIZE];
    struct ls_uuid member;

    if (value[0] == '\0' || !ls_site_parse(value, site)) {
        return ls_error_set(err, LS_E_INVAL, "cluster.site: '%.100s' is no name of a site", value);
    }
    while (!await_votes(p, site, until_us, &member)) {
        if (ls_clock_us() > deadline_us) {
            return withdraw(p, e, site, err);
        }
        enum ls_rc rc = request_switch(e, site, &member, err);
        if (rc != LS_OK) {
            return rc;
        }
        until_us = ls_clock_us() + REPEAT_US;
    }
    return LS_OK;
}

enum ls_rc ls_site_take_over(struct ls_provider *p, struct ls_engine *e, const char *value,
                             struct ls_error *err)
{
    char site[LS_SITE_SIZE];

    if (value[0] == '\0' || !ls_site_parse(value, site) || strcmp(site, p->settings.site) != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster.take_over: this node is in site %s, not in '%.100s'",
                            ls_site_name(p->settings.site), value);
    }
    return ls_engine_take_over(e, err);
}
