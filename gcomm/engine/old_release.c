/* See old_release.h. */
#include "gcomm/engine/old_release.h"

#include "gcomm/engine/loop.h"
#include "wsrep/base/logger.h"

#include <stdio.h>

#define WAYS_OUT                                                                                   \
    "Either stop all nodes, upgrade them and start them again. Or run Lockstep 0.8.0 on all "      \
    "nodes, this one too (0.7.0 first, below format 9), run 'lockstepctl upgrade-format', and "    \
    "then upgrade node by node"
static_assert(LS_RECORD_FORMAT_LOWEST == 10, "WAYS_OUT names the release of that format");

/* Returns that configuration, or NULL. The entry that raises the format may yet be truncated. */
static const struct ls_config *find_outdated(const struct ls_core_status *st)
{
    return ls_config_is_outdated(st->config) ? st->config
           : ls_config_is_outdated(st->old)  ? st->old
                                             : NULL;
}

bool engine_old_release_is_outdated(const struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return find_outdated(&st) != NULL;
}

void engine_old_release_update(struct ls_engine *e)
{
    ls_net_set_lowest_version(e->net, engine_old_release_is_outdated(e) ? LS_WIRE_VERSION_MAX
                                                                        : LS_WIRE_VERSION_MIN);
}

bool engine_old_release_is_near(const struct ls_engine *e, char why[LS_ADVICE_SIZE])
{
    const char *addr = ls_net_old_release(e->net);
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    const struct ls_config *outdated = find_outdated(&st);
    if (addr == NULL || (outdated == NULL && st.config->count > 0)) {
        return false;
    }
    if (outdated != NULL) {
        snprintf(why, LS_ADVICE_SIZE,
                 "this node's files have cluster format %u, and %.64s runs an earlier "
                 "release. " WAYS_OUT,
                 outdated->format, addr);
    } else {
        snprintf(why, LS_ADVICE_SIZE, "%.64s runs a release before 0.8.0. " WAYS_OUT, addr);
    }
    return true;
}

void engine_old_release_leave(struct ls_engine *e, uint16_t format)
{
    ls_error_log("Not joining the cluster: it has cluster format %u, and this release needs at "
                 "least %u. This node's data is unchanged. " WAYS_OUT,
                 format, LS_RECORD_FORMAT_LOWEST);
    engine_finish(e, "the cluster format is too old, see above");
}
