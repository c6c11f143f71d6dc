/* See facts.h. */
#include "plugin/provider/transparent/facts.h"

#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

#include <stdatomic.h>

bool ls_node_transparent_is_possible(void)
{
    return ls_patches_have(LS_FOR_TRANSPARENT);
}

bool ls_node_transparent_seed(struct ls_provider *p)
{
    struct ls_error err = {};
    struct ls_gtid last;
    const enum ls_rc rc =
        ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_TRANSPARENT, &last, &err);

    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the last value of cluster.transparent: %s. A bootstrap without the "
                "write-set log takes it from wsrep_provider_options. Check lockstep_transparent",
                err.text);
    }
    ls_mutex_lock(&p->lock);
    const bool is_given = p->settings.transparent_given, asked = p->settings.transparent;
    ls_mutex_unlock(&p->lock);

    if (rc == LS_OK) {
        return last.seqno > 0;
    }
    return is_given ? asked : ls_node_transparent_is_possible();
}

enum ls_rc ls_node_transparent_keep(struct ls_provider *p, int64_t since, struct ls_error *err)
{
    ls_mutex_lock(&p->lock);
    const struct ls_gtid now = {p->cluster.group, since};
    ls_mutex_unlock(&p->lock);

    return ls_recovery_mark_set(ls_saved_state_dir(p->data.saved), LS_MARK_TRANSPARENT, &now, err);
}

enum ls_report_hooks ls_node_transparent_hooks(const struct ls_provider *p)
{
    if (!atomic_load(&p->state.storage_up)) {
        return LS_HOOKS_UNKNOWN;
    }
    return ls_server_has_tables() && !ls_patches_have(LS_FOR_TRANSPARENT) ? LS_HOOKS_LACKING
                                                                          : LS_HOOKS_COMPLETE;
}
