/* See gtid_domain.h. */
#include "plugin/provider/transfer/gtid_domain.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

#include <inttypes.h>

static bool read_stored(struct ls_provider *p, const struct ls_uuid *cluster, uint32_t *domain)
{
    struct ls_gtid stored;

    if (ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_GTID_DOMAIN, &stored,
                              NULL) != LS_OK ||
        !ls_uuid_equal(&stored.uuid, cluster) || stored.seqno < 0 || stored.seqno > UINT32_MAX) {
        return false;
    }
    *domain = (uint32_t)stored.seqno;
    return true;
}

void ls_gtid_domain_save(struct ls_provider *p)
{
    uint32_t domain, stored;

    /* Until its first reading, a node without patches knows only the domain of its options. */
    if (!ls_server_gtid_domain(&domain) ||
        (ls_mirror_is_open() && !atomic_load(&p->state.storage_up))) {
        return;
    }
    ls_mutex_lock(&p->lock);
    struct ls_gtid mark = {p->cluster.group, domain};
    ls_mutex_unlock(&p->lock);
    if (!ls_uuid_is_zero(&mark.uuid) &&
        (!read_stored(p, &mark.uuid, &stored) || stored != domain)) {
        /* After a failure the next call tries again, and a start without the file warns. */
        (void)ls_recovery_mark_set(ls_saved_state_dir(p->data.saved), LS_MARK_GTID_DOMAIN, &mark,
                                   NULL);
    }
}

void ls_gtid_domain_restore(struct ls_provider *p, const struct ls_uuid *cluster)
{
    uint32_t domain = 0;
    bool stored = read_stored(p, cluster, &domain);
    bool set = (stored || ls_server_gtid_domain(&domain)) && ls_server_set_gtid_domain(domain);

    if (stored && set) {
        ls_info("wsrep_gtid_mode: continuing in GTID domain %" PRIu32 ", as before the outage",
                domain);
        return;
    }
    ls_warn("wsrep_gtid_mode: no donor is available to send the cluster's GTID domain, and this "
            "node cannot restore it. It uses domain %" PRIu32 ". If that is wrong, SET GLOBAL "
            "wsrep_gtid_domain_id on each node",
            set ? domain : 0);
}
