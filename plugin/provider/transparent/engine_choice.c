/* See engine_choice.h. */
#include "plugin/provider/transparent/engine_choice.h"

#include "plugin/provider/mariadb/hooks/local_writes.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

#include <stdatomic.h>

#define NOT_FOLLOWED (-1)

static _Atomic int chosen, followed = NOT_FOLLOWED;
/* Of the last configuration that was delivered. Before the first one nothing is refused. */
static _Atomic int delivered = LS_ENGINES_KEEP;

/* A starting node follows the cluster's choice even before it has applied a view with it. */
enum ls_engine_policy ls_engine_choice(void)
{
    const int value = atomic_load(&chosen);

    return ls_engine_policy_in_force(
        (enum ls_engine_policy)(value != LS_ENGINES_UNSET ? value : atomic_load(&delivered)));
}

bool ls_engine_choice_refuses_writes(void)
{
    return ls_engine_choice() != LS_ENGINES_KEEP;
}

void ls_engine_choice_deliver(const struct ls_config *c)
{
    atomic_store(&delivered, c->plan.other_engines);
    ls_local_writes_follow(ls_engine_choice_refuses_writes);
}

void ls_engine_choice_take(enum ls_engine_policy value)
{
    atomic_store(&chosen, (int)value);
}

static enum ls_rc read_kept(struct ls_provider *p, enum ls_engine_policy *out, struct ls_error *err)
{
    struct ls_gtid kept;
    const enum ls_rc rc =
        ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_OTHER_ENGINES, &kept, err);

    if (rc != LS_OK) {
        return rc;
    }
    if (kept.seqno < LS_ENGINES_UNSET || kept.seqno > LS_ENGINES_KEEP) {
        return ls_error_set(err, LS_E_INVAL, "%lld is no such value", (long long)kept.seqno);
    }
    *out = (enum ls_engine_policy)kept.seqno;
    return LS_OK;
}

static enum ls_engine_policy asked_of(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const enum ls_engine_policy asked = p->settings.other_engines;
    ls_mutex_unlock(&p->lock);
    return asked;
}

static void keep(struct ls_provider *p, enum ls_engine_policy now)
{
    enum ls_engine_policy kept = LS_ENGINES_UNSET;
    struct ls_error err = {};
    const enum ls_rc rc = read_kept(p, &kept, NULL);

    if (kept == now && (rc == LS_OK || (rc == LS_E_NOTFOUND && asked_of(p) == now))) {
        return;
    }
    ls_mutex_lock(&p->lock);
    const struct ls_gtid mark = {p->cluster.group, now};
    ls_mutex_unlock(&p->lock);
    while (ls_unrecorded_waits(
        ls_recovery_mark_set(ls_saved_state_dir(p->data.saved), LS_MARK_OTHER_ENGINES, &mark, &err),
        "the value of " LS_OTHER_ENGINES_OPTION, &err)) {
    }
}

void ls_engine_choice_follow(struct ls_provider *p)
{
    const enum ls_engine_policy now = (enum ls_engine_policy)atomic_load(&chosen);
    const int before = atomic_load(&followed);

    if (before == (int)now || !atomic_load(&p->state.storage_up)) {
        return;
    }
    const enum ls_engine_policy asked = asked_of(p);

    keep(p, now);
    atomic_store(&followed, (int)now);
    if (now != LS_ENGINES_UNSET) {
        ls_info(LS_OTHER_ENGINES_OPTION " is %s", ls_engine_policy_name(now));
    }
    if (before == NOT_FOLLOWED && asked != LS_ENGINES_UNSET && asked != ls_engine_choice()) {
        ls_warn("wsrep_provider_options has cluster.other_engines=%s, which only a new cluster "
                "takes. This cluster has %s. To change that, run 'lockstepctl set "
                "cluster.other_engines=%s'",
                ls_engine_policy_name(asked), ls_engine_policy_name(ls_engine_choice()),
                ls_engine_policy_name(asked));
    }
}

enum ls_engine_policy ls_engine_choice_seed(struct ls_provider *p)
{
    enum ls_engine_policy value = asked_of(p);
    struct ls_error err = {};
    const enum ls_rc rc = read_kept(p, &value, &err);

    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the last value of cluster.other_engines: %s. A bootstrap without the "
                "write-set log takes it from wsrep_provider_options. Check lockstep_other_engines",
                err.text);
    }
    return value;
}
