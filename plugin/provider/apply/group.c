/* Takes a run from the apply queue, checks it again once its dependencies are applied, and presents
 * its merged events under the seqno of its last member. Whatever that leaves goes to apply.c. */
#include "plugin/provider/apply/group.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/leftovers.h"
#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/reapply.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/applier/gtids.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/group_rule.h"
#include "plugin/provider/source/position.h"

#include "plugin/binlog/merge.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/disk_reads.h"

#include <string.h>

/* Appliers that wait for the disk gain more from each other than from groups. */
#define READ_BYTES_MAX 2048 /* for each write-set: one page of InnoDB for eight of them */
#define SAMPLE_ITEMS 32
#define SAMPLES_WEIGHED 4

struct run {
    struct ls_provider *p;
    struct ls_group_span span; /* of the items that the rule has taken */
    int64_t applied;           /* the position before they were checked */
    int64_t patience;
    size_t count; /* one more than the span has if the last item goes alone */
    struct ls_item items[LS_GROUP_SEQNOS];
    struct ls_ws_view views[LS_GROUP_SEQNOS]; /* of the members */
};

/* ---- taking a run ---- */

/* Two appliers may overwrite each other's update, which only loses a sample. */
static void note_reads(struct ls_apply_groups *g, size_t count)
{
    static thread_local uint64_t items, bytes_before;

    items += count;
    if (items >= SAMPLE_ITEMS) {
        const uint64_t bytes = ls_disk_reads_of_thread(), each = (bytes - bytes_before) / items;
        const uint64_t weighed = each < 2 * READ_BYTES_MAX ? each : 2 * READ_BYTES_MAX;

        atomic_store(&g->read_bytes,
                     (atomic_load(&g->read_bytes) * (SAMPLES_WEIGHED - 1) + weighed) /
                         SAMPLES_WEIGHED);
        bytes_before = bytes;
        items = 0;
    }
}

static bool node_allows(struct ls_provider *p)
{
    const struct ls_apply_groups *g = &p->apply->groups;

    return atomic_load(&g->is_enabled) && atomic_load(&g->read_bytes) < READ_BYTES_MAX &&
           !atomic_load(&p->state.inconsistent) && atomic_load(&p->apply->unapplied) == 0 &&
           ls_group_facts_allow();
}

static bool is_transaction(const struct ls_item *item)
{
    return item->type == LS_ITEM_APPLY && !item->stream && !item->change && !item->unwanted;
}

static struct ls_group_seqno seqno_of(const struct ls_item *item)
{
    return (struct ls_group_seqno){item->seqno, item->depends_on, item->size, item->pass};
}

static struct ls_piece events_of(const struct ls_ws_view *view)
{
    return (struct ls_piece){view->data, view->data_size};
}

static bool is_admitted(struct ls_provider *p, const struct ls_item *item,
                        const struct ls_ws_view *view)
{
    struct ls_server_gtid source_position;

    return ls_group_facts_admit(view->header.flags, events_of(view)) &&
           !ls_source_position_find(view, &source_position) && !ls_votes_failed(p, item->seqno);
}

/* An item from the overflow has no size before it is loaded. */
static bool load_member(struct ls_provider *p, struct ls_item *item, struct ls_ws_view *view)
{
    if (item->size > LS_GROUP_MEMBER_BYTES) {
        return false;
    }
    ls_apply_load(p, item);
    return item->size <= LS_GROUP_MEMBER_BYTES &&
           ls_ws_view_init(view, item->payload, item->size, NULL) == LS_OK &&
           is_admitted(p, item, view);
}

static bool may_follow(const void *ctx, const struct ls_item *next)
{
    const struct run *run = ctx;
    const struct ls_group_seqno s = seqno_of(next);

    return is_transaction(next) && ls_group_span_takes(&run->span, &s, run->patience);
}

/* A write-set that would make the group wait longer begins the next one, so that groups run in
 * parallel. A node that is short of CPU gains nothing from that. */
static void take_followers(struct run *run)
{
    struct ls_provider *p = run->p;
    struct ls_item next;

    run->patience = atomic_load(&p->queue.saves_cpu) ? INT64_MAX : run->applied;
    while (ls_queue_take_following(&p->queue, may_follow, run, &next)) {
        /* The rule takes consecutive seqnos, so the place of an item in the run is its seqno's. */
        LS_ASSERT(run->count < LS_GROUP_SEQNOS &&
                  next.seqno == run->span.first + (int64_t)run->count);
        struct ls_item *item = &run->items[run->count];
        struct ls_ws_view *view = &run->views[run->count++];

        *item = next;
        if (item->pass && !load_member(p, item, view)) {
            break;
        }
        const struct ls_group_seqno s = seqno_of(item);
        ls_group_span_add(&run->span, &s);
    }
    if (run->count > 1) {
        ls_queue_look_again(&p->queue);
        ls_progress_taken(p);
    }
}

static bool has_waited(const struct run *run)
{
    return run->applied < run->span.depends_on;
}

/* Returns how many items form the group, up to its last member; 0: they are too few. The tables may
 * have changed by DDL for which the run has waited, and a vote may have ended. */
static size_t confirm(const struct run *run, unsigned *members)
{
    const size_t spanned = (size_t)(run->span.last - run->span.first) + 1;
    size_t count = 0;

    *members = 0;
    for (size_t i = 0; i < spanned; i++) {
        if (!run->items[i].pass) {
            continue;
        }
        if (has_waited(run) && !is_admitted(run->p, &run->items[i], &run->views[i])) {
            break;
        }
        count = i + 1;
        ++*members;
    }
    return *members > 1 && node_allows(run->p) ? count : 0;
}

/* ---- applying it ---- */

static bool may_have_children(const struct ls_piece names[2])
{
    const struct ls_table_links links = ls_table_traits_get(names[0], names[1]).links;

    return !links.known || links.from_children != LS_LINK_NONE;
}

static struct ls_piece merge_members(const struct run *run, size_t count, struct ls_merge *merge)
{
    for (size_t i = 0; i < count; i++) {
        if (run->items[i].pass) {
            ls_merge_add(merge, events_of(&run->views[i]));
        }
    }
    const struct ls_piece events = ls_merge_end(merge);
    for (size_t i = 0; i < count; i++) {
        if (run->items[i].pass && !ls_log_is_intact(run->items[i].pin)) {
            ls_fatal_unreadable(run->p, run->items[i].seqno);
        }
    }
    return events;
}

static bool present(const struct run *run, void *recv_ctx, struct ls_remote *r,
                    wsrep_bool_t *exit_loop)
{
    struct ls_provider *p = run->p;
    const size_t last = (size_t)(r->seqno - run->span.first);
    const struct ls_ws_header *h = &run->views[last].header;
    const wsrep_ws_handle_t handle = {.trx_id = h->trx_id, .opaque = r};
    const wsrep_buf_t data = {r->rows.data, r->rows.len};
    wsrep_trx_meta_t meta = {
        .gtid.seqno = r->seqno,
        .stid = {ls_uuid_to_wsrep(&run->items[last].origin), h->trx_id, h->conn_id},
        .depends_on = run->span.depends_on};

    ls_mutex_lock(&p->lock);
    meta.gtid.uuid = ls_uuid_to_wsrep(&p->cluster.group);
    ls_mutex_unlock(&p->lock);
    if (r->after_crash) { /* it waits for a repair */
        ls_hidden_rows_recover(&p->apply->hidden_rows, r->rows);
    }
    ls_build_guard_yield_to_rows(p, data);
    ls_apply_failure_reset();
    const bool ok = ls_apply_present(p, recv_ctx, &handle, LS_WS_TRX_START | LS_WS_TRX_END, &data,
                                     &meta, exit_loop);
    ls_stored_position_discard(false);
    return ok;
}

bool ls_group_takes_back(struct ls_remote *r)
{
    /* A group has at least two members among its seqnos, and a single write-set only its own seqno.
     */
    LS_ASSERT(r->group.members == 0
                  ? r->group.earlier == 0
                  : r->group.members > 1 && r->group.members <= r->group.earlier + 1);
    if (r->group.members > 0 && !r->left && ls_apply_failure_is_seen(false)) {
        r->group.is_taken_back = true;
        ls_stored_position_discard(true);
    }
    return r->group.is_taken_back;
}

/* DDL without replication may have changed a table since it was checked. */
static void report_failure(struct ls_provider *p, const struct ls_remote *r)
{
    atomic_fetch_add(&p->apply->groups.taken_back, 1);
    ls_failure_copy_discard(p, r->seqno);
    ls_info("Seqnos %lld to %lld have failed as one transaction, see the error above. It is rolled "
            "back, and they are applied one by one",
            (long long)(r->seqno - r->group.earlier), (long long)r->seqno);
    if (ls_other_engines_are_in(r->rows)) {
        ls_fatal_diverge(p, "a write-set has failed, and may have changed rows outside InnoDB");
    }
}

static void finish(const struct run *run, size_t count, const struct ls_remote *r)
{
    struct ls_provider *p = run->p;

    for (size_t i = 0; i < count; i++) {
        if (run->items[i].pass) {
            ls_row_claims_post(&run->views[i]);
            ls_apply_count_start(p, &run->items[i], i == 0 && has_waited(run));
        }
    }
    ls_durability_finish(p, r);
    atomic_fetch_add(&p->apply->groups.applied, 1);
    atomic_fetch_add(&p->apply->groups.members, r->group.members);
    for (size_t i = 0; i < count; i++) {
        if (!r->left) { /* trap 13 */
            ls_monitor_pass(&p->commit_order, run->items[i].seqno);
        }
        ls_monitor_pass(&p->apply_order, run->items[i].seqno);
    }
    ls_progress_applied(p);
}

/* Returns how many of the run's items are done. */
static size_t apply_group(const struct run *run, void *recv_ctx, wsrep_bool_t *exit_loop)
{
    struct ls_provider *p = run->p;
    struct ls_remote r = {.kind = LS_HANDLE_REMOTE};
    wsrep_bool_t exits = false;

    ls_apply_wait(p, recv_ctx, run->span.depends_on);
    const size_t count = confirm(run, &r.group.members);
    if (count == 0) {
        return 0;
    }
    r.seqno = run->items[count - 1].seqno;
    r.group.earlier = (int64_t)count - 1;
    /* The server sees the last member's seqno, and the commit order waits for the first one's turn.
     */
    LS_ASSERT(run->items[count - 1].pass && r.seqno - r.group.earlier == run->span.first);
    LS_ASSERT(ls_monitor_position(&p->apply_order) < run->span.first);
    r.after_crash = ls_reapply_covers(p, run->span.first);
    ls_running_apply_group(run->span.first, r.seqno);

    struct ls_merge merge = {.may_have_children = may_have_children};
    r.rows = merge_members(run, count, &merge);
    const bool ok = present(run, recv_ctx, &r, &exits);
    if (r.group.is_taken_back) {
        LS_ASSERT(!r.left && ls_monitor_position(&p->commit_order) < run->span.first);
        report_failure(p, &r);
    } else {
        if (!ok && !atomic_load(&p->state.inconsistent)) {
            ls_error_log("Failed to apply write set: %lld", (long long)r.seqno);
            ls_fatal_diverge(p, "a write-set that the other nodes applied has failed on this node");
        }
        *exit_loop = exits;
        finish(run, count, &r);
    }
    ls_merge_free(&merge);
    return r.group.is_taken_back ? 0 : count;
}

/* Each commit can ask for one more applier's exit. Any other call repeats the last answer. */
static void apply_singly(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                         wsrep_bool_t *exit_loop)
{
    wsrep_bool_t exits = false;

    ls_apply_item(p, recv_ctx, item, &exits);
    if (exits && *exit_loop && item->pass) {
        atomic_fetch_add(&p->apply->exits_owed, 1);
    }
    *exit_loop = *exit_loop || exits;
}

/* Returns how many items it has applied. */
static size_t apply_run(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                        wsrep_bool_t *exit_loop)
{
    struct run run; /* too large to be zeroed for each write-set */

    run.p = p;
    run.applied = ls_monitor_position(&p->apply_order);
    run.count = 1;
    run.items[0] = *item;
    run.span.members = 0;
    if (load_member(p, &run.items[0], &run.views[0])) {
        const struct ls_group_seqno first = seqno_of(&run.items[0]);

        run.span = ls_group_span_begin(&first);
        take_followers(&run);
    }
    const size_t done = run.span.members > 1 ? apply_group(&run, recv_ctx, exit_loop) : 0;
    for (size_t i = 0; i < run.count; i++) {
        if (i >= done) {
            apply_singly(p, recv_ctx, &run.items[i], exit_loop);
        }
        if (i > 0) {
            ls_apply_item_done(p, &run.items[i]);
        }
    }
    *item = run.items[0];
    return run.count;
}

void ls_group_apply(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                    wsrep_bool_t *exit_loop)
{
    size_t count = 1;

    if (ls_queue_length(&p->queue) > 0 && item->pass && is_transaction(item) && node_allows(p)) {
        count = apply_run(p, recv_ctx, item, exit_loop);
    } else {
        ls_apply_item(p, recv_ctx, item, exit_loop);
    }
    note_reads(&p->apply->groups, count);
}

/* ---- what may be grouped ---- */

/* Reads the server's global variables in place, because SET GLOBAL can change them at any time. */

/* NULL: unknown. The first value of both is the default: NO, and STRICT. */
static const unsigned long *run_triggers, *exec_mode;

static const unsigned long *find_global(const char *name)
{
    const struct ls_symbols *s = &ls_symbols;
    const void *variable = s->find_variable != NULL && s->global_slot != NULL
                               ? s->find_variable(name, strlen(name))
                               : NULL;

    return variable != NULL ? (const void *)s->global_slot(variable, NULL, NULL) : NULL;
}

void ls_group_facts_find(void)
{
    run_triggers = find_global("slave_run_triggers_for_rbr");
    exec_mode = find_global("slave_exec_mode");
}

static bool has_first_value(const unsigned long *variable)
{
    return variable != NULL && __atomic_load_n(variable, __ATOMIC_RELAXED) == 0;
}

bool ls_group_facts_allow(void)
{
    if (!ls_server_has_tables() || ls_symbols.transaction_state == NULL) {
        return false; /* a failure could not be seen in time (apply_failure.h) */
    }
    return ls_group_suits_server(
        &(struct ls_group_server){.has_no_binlog = !ls_server_has_binlog(),
                                  .runs_no_triggers = has_first_value(run_triggers),
                                  .is_strict = has_first_value(exec_mode),
                                  .can_withhold_position = ls_stored_position_is_hooked(),
                                  .can_count_gtids = ls_gtid_counter_can_draw(),
                                  .has_no_table_locks = !ls_locked_handlers_exist()});
}

static bool suits(const struct ls_piece names[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index(names[0], names[1], 0, &traits, &shape) &&
           ls_group_suits_table(&traits);
}

bool ls_group_facts_admit(uint32_t flags, struct ls_piece events)
{
    return ls_group_suits_writeset(flags, events.len) && ls_merge_accepts(events, suits);
}
