/* See id_steps.h. It also connects mariadb/hooks/id_steps.h with the other nodes. */
#include "plugin/provider/transparent/id_steps.h"

#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/id_steps.h"
#include "plugin/provider/mariadb/server/transparent/id_step.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"

#include "gcomm/engine/hints.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

constexpr int64_t PATIENCE_US = 5'000'000; /* two reports take two seconds */

static ls_mutex lock = LS_MUTEX_STATIC; /* held while the step is changed */
static bool is_switch_on;
static atomic_bool may_sync;
static atomic_bool knows_voters; /* their first reports have come, or are not awaited */

/* `lock` is held. */
static void follow(struct ls_provider *p, bool has_switched)
{
    char name[LS_NAME_SIZE];
    const bool is_able = is_switch_on && ls_generated_ids_see_inserts();
    const bool is_mixed = is_able && ls_node_abilities_find_unable(p, LS_CAN_SHARE_IDS, name);
    const bool is_consecutive = is_able && !is_mixed;

    if (!has_switched && is_consecutive == ls_id_step_is_one()) {
        return;
    }
    ls_id_step_follow(is_consecutive);
    if (is_mixed) {
        ls_info("AUTO_INCREMENT counts in steps while %s is a voter, because its server lacks a "
                "patch for cluster.transparent",
                name);
    }
}

void ls_transparent_steps_switch(struct ls_provider *p, bool is_on)
{
    ls_mutex_lock(&lock);
    is_switch_on = is_on;
    follow(p, true);
    ls_mutex_unlock(&lock);
}

void ls_transparent_steps_follow(struct ls_provider *p)
{
    ls_mutex_lock(&lock);
    follow(p, false);
    ls_mutex_unlock(&lock);
}

bool ls_transparent_steps_hold_sync(void)
{
    return ls_transparent_is_on() &&
           !atomic_load(ls_generated_ids_see_inserts() ? &knows_voters : &may_sync);
}

/* Sets this node's place among the voters with data, and returns whether it is one. */
static bool take_place(struct ls_provider *p)
{
    const struct ls_config *c = &p->cluster.config;
    unsigned count = 0, place = 0;

    ls_mutex_lock(&p->lock);
    for (const struct ls_member *m = c->members; m < c->members + c->count; m++) {
        if (!m->no_data && !m->replica) {
            count++;
            place = ls_uuid_equal(&m->id, &p->cluster.self) ? count : place;
        }
    }
    ls_mutex_unlock(&p->lock);
    ls_id_steps_set_place(place, count);
    return place > 0;
}

static void send_hints(struct ls_provider *p)
{
    uint64_t tables[LS_ID_HINTS_MAX];
    const size_t count = ls_id_steps_take_hints(tables);
    struct ls_engine *e = count > 0 ? ls_node_use_engine(p) : NULL;

    if (e == NULL) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        ls_engine_send_hint(e, tables[i]);
    }
    ls_node_drop_engine(p);
}

bool ls_transparent_steps_tick(struct ls_provider *p)
{
    static int64_t deadline_us;

    if (!ls_transparent_is_on()) {
        const bool has_held = deadline_us != 0;

        deadline_us = 0;
        return has_held;
    }
    const bool is_voter = take_place(p);
    const enum ls_phase phase = (enum ls_phase)atomic_load(&p->state.phase);

    send_hints(p);
    if (phase != LS_PHASE_JOINED) {
        atomic_store(&may_sync, phase == LS_PHASE_SYNCED || phase == LS_PHASE_DONOR);
        deadline_us = 0;
        return false;
    }
    if (!ls_transparent_steps_hold_sync()) {
        return true;
    }
    deadline_us = deadline_us != 0 ? deadline_us : ls_clock_us() + PATIENCE_US;
    const bool is_able = ls_generated_ids_see_inserts();
    const bool may =
        !is_voter || ls_clock_us() > deadline_us ||
        !(is_able ? ls_node_abilities_await_report(p) : ls_node_abilities_meet_consecutive_ids(p));

    atomic_store(is_able ? &knows_voters : &may_sync, may);
    return may;
}

void ls_transparent_steps_hint(void *ctx, uint64_t table)
{
    ls_id_steps_note_hint(table);
}
