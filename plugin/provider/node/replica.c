/* See replica.h. */
#include "plugin/provider/node/replica.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"

bool ls_replica_is(const struct ls_provider *p)
{
    return atomic_load(&p->cluster.replica);
}

void ls_replica_follow(struct ls_provider *p)
{
    const struct ls_member *me = ls_config_find(&p->cluster.config, &p->cluster.self);

    if (me != NULL && atomic_exchange(&p->cluster.replica, me->replica) != me->replica) {
        ls_info("This node is %s", me->replica ? "a replica: it serves reads, and refuses writes"
                                               : "a voter now, and takes writes");
    }
}

const char *ls_replica_refusal(const struct ls_provider *p)
{
    return ls_replica_is(p) ? "This node is a replica, and takes no writes. Nothing was committed: "
                              "write to a voter"
                            : NULL;
}

/* The server replaces any other error number by its own. */
bool ls_replica_refuses_write(const struct ls_provider *p)
{
    const char *why = ls_replica_refusal(p);

    if (why == NULL) {
        return false;
    }
    ls_server_fail_statement(why);
    return true;
}

/* With a binary log the server forgets a failed CREATE TABLE ... SELECT, and only the error that it
 * raises afterwards ends that (mariadb/server/checks/replace_table.h). It raises none if one is
 * set. */
bool ls_replica_refuses_commit(const struct ls_provider *p)
{
    const char *why = ls_replica_refusal(p);

    if (why != NULL && ls_session_creates_table()) {
        ls_server_explain_failure(why);
        return true;
    }
    return ls_replica_refuses_write(p);
}

bool ls_replica_is_only_voter(const struct ls_config *c, const struct ls_uuid *self)
{
    return ls_config_count_without_replicas(c) == 1 && !ls_config_is_replica(c, self);
}
