/* See facts.h. */
#include "plugin/provider/transparent/facts.h"

#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

bool ls_node_transparent_seed(struct ls_provider *p)
{
    struct ls_error err = {0};
    struct ls_gtid last;
    const enum ls_rc rc =
        ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_TRANSPARENT, &last, &err);

    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the last value of cluster.transparent: %s. A bootstrap without the "
                "write-set log takes it from wsrep_provider_options. Check lockstep_transparent",
                err.text);
    }
    ls_mutex_lock(&p->lock);
    const bool on = rc == LS_OK ? last.seqno > 0 : p->settings.transparent;
    ls_mutex_unlock(&p->lock);
    return on;
}

enum ls_report_hooks ls_node_transparent_hooks(const struct ls_provider *p)
{
    if (!atomic_load(&p->state.storage_up)) {
        return LS_HOOKS_UNKNOWN;
    }
    return p->compat.lacks_transparent ? LS_HOOKS_LACKING : LS_HOOKS_COMPLETE;
}
