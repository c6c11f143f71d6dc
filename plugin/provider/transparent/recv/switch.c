/* See switch.h. */
#include "plugin/provider/transparent/recv/switch.h"

#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/sequence_values.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/provider/transparent/facts.h"
#include "plugin/provider/transparent/id_steps.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

void ls_transparent_take(const struct ls_config *c)
{
    (void)ls_transparent_set(c->plan.transparent_since);
    ls_engine_choice_take((enum ls_engine_policy)c->plan.other_engines);
}

/* Adapts ids and sequences when the switch has been turned on or off, or the node starts with it
 * on. A node that was away can see it on twice in a row, having missed the time for which it was
 * off. */
static void changed(struct ls_provider *p, bool on)
{
    ls_transparent_steps_switch(p, on);
    ls_generated_ids_note_switch(on);
    ls_sequence_values_follow(on);
}

static void keep(struct ls_provider *p, int64_t since)
{
    struct ls_error err = {};
    struct ls_gtid last;
    const enum ls_rc rc =
        ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_TRANSPARENT, &last, NULL);
    const bool is_kept = rc == LS_OK && last.seqno == since;

    while (!is_kept && ls_unrecorded_waits(ls_node_transparent_keep(p, since, &err),
                                           "the value of cluster.transparent", &err)) {
    }
}

/* Keeps the value for a bootstrap without a log, and logs it. before: -1 at the start. */
static void note(struct ls_provider *p, int64_t before, int64_t since)
{
    ls_mutex_lock(&p->lock);
    const bool given = p->settings.transparent_given, asked = p->settings.transparent;
    ls_mutex_unlock(&p->lock);

    keep(p, since);
    if (before < 0 && since == 0 && !given && !ls_node_transparent_is_possible()) {
        ls_info("cluster.transparent is off, and this server lacks the patches that it needs");
    }
    if (since != 0 || before > 0) {
        ls_info("cluster.transparent is %s", since != 0 ? "on" : "off");
    }
    if (before < 0 && given && asked != (since != 0)) {
        ls_warn("wsrep_provider_options has cluster.transparent=%s, which applies only when a new "
                "cluster is bootstrapped. This cluster has it %s. To change that, run 'lockstepctl "
                "set cluster.transparent=%s'",
                asked ? "yes" : "no", asked ? "off" : "on", asked ? "yes" : "no");
    }
    if (since != 0 && ls_node_abilities_lack(LS_ABILITIES_OF_SWITCH)) {
        ls_warn("cluster.transparent is on, but this node's server lacks patches for it, so some "
                "of its guarantees do not apply here. 'lockstepctl status' names them. Send "
                "clients to another node, or run 'lockstepctl set cluster.transparent=no'");
    }
}

void ls_transparent_follow(struct ls_provider *p)
{
    const int64_t since = ls_transparent_since();
    const int64_t before = atomic_load(&p->recv->transparent_since);

    ls_engine_choice_follow(p);
    if (since == before || !atomic_load(&p->state.storage_up)) {
        return;
    }
    if (since != 0 || before > 0) {
        changed(p, since != 0);
    }
    note(p, before, since);
    atomic_store(&p->recv->transparent_since, since);
}
