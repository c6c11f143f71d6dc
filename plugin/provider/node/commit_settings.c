/* See commit_settings.h. */
#include "plugin/provider/node/commit_settings.h"

#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/node.h"

struct ls_commit_plan ls_node_plan_commit(const struct ls_provider *p,
                                          const struct ls_commit_traits *commit)
{
    const bool has_binlog = ls_server_has_binlog();
    const struct ls_commit_facts facts = {
        .node = {.managed = atomic_load(&p->managed),
                 .syncs_log = atomic_load(&p->syncs_log),
                 .log_beside_data = atomic_load(&p->log_beside_data),
                 .commit_early = atomic_load(&p->commits_early),
                 .innodb_syncs = ls_innodb_surely_syncs(&p->innodb),
                 .can_skip_sync = ls_unsynced_commit_is_possible(&p->innodb) &&
                                  atomic_load(&p->binlog.xids) != LS_XIDS_OTHER,
                 .has_binlog = has_binlog,
                 .binlog_hooked = atomic_load(&p->binlog.hooked),
                 .offsets_xids = ls_binlog_offsets_xids(),
                 .syncs_binlog = has_binlog && ls_session_syncs_binlog()},
        .commit = *commit};

    return ls_commit_plan(&facts);
}

struct ls_commit_plan ls_node_plan_any_commit(const struct ls_provider *p)
{
    return ls_node_plan_commit(p, &(struct ls_commit_traits){});
}
