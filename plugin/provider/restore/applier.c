/* See applier.h. There is no queue: each applier holds one item or one group, and the socket holds
 * up lockstepctl. */
#include "plugin/provider/restore/applier.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/apply/group.h"
#include "plugin/provider/apply/leftovers.h"
#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/mariadb/abilities.h"
#include "plugin/provider/mariadb/hooks/stand_in.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/applier/gtids.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/restore/context.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/merge.h"
#include "plugin/records/feed.h"
#include "plugin/records/vote.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/unix_socket.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 60'000'000;
#define RUN_ITEMS (LS_FEED_OVERLAP_MAX / 4) /* so that several groups can be in flight */

struct turn {
    struct ls_feed_item item;
    int64_t seqno, depends_on; /* as the server sees them */
    void *events;
    bool repeats_rows; /* the backup may have those outside InnoDB */
    bool left;         /* the commit order */
    /* It stands for a group, with so many items before it; see rule 73 (groups). */
    int64_t earlier;
    bool is_taken_back;
    struct ls_feed_answer answer;
};

/* ---- the feed ---- */

static bool read_bytes(struct ls_restore_context *c, uint8_t *out, size_t size)
{
    while (size > 0) {
        if (c->at == c->size) {
            c->at = 0;
            if (!ls_unix_receive(c->feed, c->buffer, sizeof(c->buffer), POLL_US, &c->size)) {
                return false;
            }
        }
        size_t part = size < c->size - c->at ? size : c->size - c->at;
        memcpy(out, c->buffer + c->at, part);
        c->at += part;
        out += part;
        size -= part;
    }
    return true;
}

/* The backup was made before the first commit that InnoDB lacks. */
static bool repeats_rows(struct ls_restore_context *c, const struct turn *t)
{
    const struct ls_piece events = {t->events, t->item.size};

    if (c->first_commit == 0 && !t->item.replaces && ls_other_engines_beside_innodb(events)) {
        c->first_commit = t->item.seqno;
    }
    return ls_other_engines_in_snapshot(events, t->item.flags, t->item.seqno,
                                        c->first_commit != 0 ? c->first_commit - 1 : INT64_MAX);
}

/* An item that overlaps no other is read only at its turn, because it may be very large. */
static bool read_item(struct ls_provider *p, struct turn *t)
{
    struct ls_restore_context *c = p->restore;
    uint8_t head[LS_FEED_ITEM_SIZE];

    if (!read_bytes(c, head, sizeof(head)) || !ls_feed_item_decode(head, &t->item)) {
        return false;
    }
    t->depends_on = c->taken - t->item.overlap;
    t->answer.seqno = t->item.seqno;
    if (t->item.overlap == 0 && t->item.size > sizeof(c->buffer)) {
        ls_monitor_await(&p->apply_order, t->depends_on);
    }
    if ((t->events = ls_spill_alloc((size_t)t->item.size + 1)) == NULL) {
        ls_error_log("The restore ends: there is no memory for the %u bytes of seqno %lld",
                     t->item.size, (long long)t->item.seqno);
        return false;
    }
    if (!read_bytes(c, t->events, t->item.size)) {
        ls_spill_free(t->events);
        return false;
    }
    t->repeats_rows = repeats_rows(c, t);
    t->depends_on = t->repeats_rows ? c->taken : t->depends_on;
    t->seqno = ++c->taken;
    return true;
}

/* lockstepctl sends rows only after all DDL before them was answered, so the tables are final. */
static bool is_member(const struct ls_feed_item *item, const void *events)
{
    return item->kind == LS_FEED_APPLY && !item->replaces && !item->goes_alone &&
           ls_group_facts_admit(item->flags, (struct ls_piece){events, item->size});
}

static bool has_member_in_buffer(const struct ls_restore_context *c)
{
    const size_t left = c->size - c->at;
    struct ls_feed_item next;

    return left >= LS_FEED_ITEM_SIZE && ls_feed_item_decode(c->buffer + c->at, &next) &&
           left - LS_FEED_ITEM_SIZE >= next.size &&
           is_member(&next, c->buffer + c->at + LS_FEED_ITEM_SIZE);
}

static bool take_one(struct ls_provider *p, struct turn *t)
{
    *t = (struct turn){};
    p->restore->ended = p->restore->ended || !read_item(p, t);
    return !p->restore->ended;
}

/* Returns how many items it has taken. Several form a group. */
static size_t take(struct ls_provider *p, struct turn run[RUN_ITEMS])
{
    struct ls_restore_context *c = p->restore;

    ls_mutex_lock(&c->reading);
    size_t count = take_one(p, run) ? 1 : 0;
    if (count > 0 && ls_group_facts_allow() && is_member(&run->item, run->events)) {
        while (count < RUN_ITEMS && has_member_in_buffer(c) && take_one(p, &run[count])) {
            count++;
        }
    }
    ls_mutex_unlock(&c->reading);
    return count;
}

/* lockstepctl awaits each answer, so the socket has space for it. */
static void answer(const struct ls_restore_context *c, const struct turn *t)
{
    uint8_t bytes[LS_FEED_ANSWER_SIZE];
    size_t sent;

    ls_feed_answer_encode(&t->answer, bytes);
    if (!ls_unix_send(c->feed, bytes, sizeof(bytes), POLL_US, &sent) || sent < sizeof(bytes)) {
        ls_listen_break(c->feed);
    }
}

static bool is_statement(const struct turn *t)
{
    return (t->item.flags & LS_WS_ISOLATION) != 0;
}

/* lockstepctl compares a statement's error with the log. Any other one ends the restore. */
static void note_failure(struct ls_restore_context *c, struct turn *t, const void *text,
                         size_t size)
{
    t->answer.vote = ls_vote_of_error(text, size);
    snprintf(t->answer.text, sizeof(t->answer.text), "%.*s", (int)size, (const char *)text);
    if (!is_statement(t) && !atomic_exchange(&c->failed, true)) {
        answer(c, t);
        ls_listen_break(c->feed);
    }
}

/* ---- the commit order ---- */

wsrep_status_t ls_restore_order_enter(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                      const wsrep_trx_meta_t *meta)
{
    struct turn *t = handle->opaque;

    if (t == NULL) {
        return WSREP_TRX_MISSING;
    }
    if (t->earlier > 0 && ls_apply_failure_is_seen(false)) {
        t->is_taken_back = true;
        ls_stored_position_discard(true);
        return WSREP_OK;
    }
    ls_monitor_await(&ls_node_of(self)->commit_order, t->seqno - t->earlier - 1);
    ls_gtid_counter_draw_for_group((unsigned)t->earlier + 1);
    return WSREP_OK;
}

static void leave(struct ls_provider *p, struct turn *t)
{
    if (!t->left) {
        t->left = true;
        for (int64_t seqno = t->seqno - t->earlier; seqno <= t->seqno; seqno++) {
            ls_monitor_pass(&p->commit_order, seqno);
        }
    }
}

wsrep_status_t ls_restore_order_leave(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                      const wsrep_trx_meta_t *meta, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);

    if (handle->opaque == NULL) {
        return WSREP_TRX_MISSING;
    }
    if (((const struct turn *)handle->opaque)->is_taken_back) {
        return WSREP_OK;
    }
    if (error != NULL && error->len > 0) {
        note_failure(p->restore, handle->opaque, error->ptr, error->len);
    }
    leave(p, handle->opaque);
    return WSREP_OK;
}

/* ---- applying ---- */

bool ls_restore_confine(struct ls_provider *p)
{
    struct ls_error err;

    if (ls_stand_in_cover(&err) == LS_OK) {
        return true;
    }
    ls_error_log("The restore ends, because it could change data outside its directory: %s",
                 err.text);
    atomic_store(&p->restore->failed, true);
    ls_listen_break(p->restore->feed);
    return false;
}

static bool present(struct ls_provider *p, void *recv_ctx, struct turn *t, wsrep_buf_t data)
{
    const struct ls_restore_context *c = p->restore;
    const wsrep_ws_handle_t handle = {.trx_id = (uint64_t)t->item.seqno, .opaque = t};
    const wsrep_trx_meta_t meta = {.gtid = {ls_uuid_to_wsrep(&c->group), t->seqno},
                                   .stid = {ls_uuid_to_wsrep(&c->origin), handle.trx_id, 1},
                                   .depends_on = t->depends_on};
    wsrep_bool_t exit_loop = false;

    return ls_apply_present(p, recv_ctx, &handle, t->item.flags, &data, &meta, &exit_loop);
}

static bool apply_rows_again(struct ls_provider *p, void *recv_ctx, struct turn *t)
{
    char *doubted = p->restore->doubted;
    struct ls_other_engines o =
        ls_other_engines_begin_again((struct ls_piece){t->events, t->item.size});
    const bool ok = present(p, recv_ctx, t,
                            o.events != NULL ? (wsrep_buf_t){o.events, o.size}
                                             : (wsrep_buf_t){t->events, t->item.size});
    const size_t used = strlen(doubted);

    if (strstr(doubted, o.doubted) == NULL) {
        ls_text_copy(doubted + used, LS_FEED_TEXT_SIZE - used, used > 0 ? ", " : "");
        ls_text_copy(doubted + strlen(doubted), LS_FEED_TEXT_SIZE - strlen(doubted), o.doubted);
    }
    ls_other_engines_end(&o);
    return ok;
}

static bool apply_rows(struct ls_provider *p, void *recv_ctx, struct turn *t)
{
    wsrep_buf_t data = {t->events, t->item.size};
    size_t size = 0;
    void *copy = t->item.replaces ? ls_ctas_replacing(data.ptr, data.len, &size) : NULL;
    bool ok = present(p, recv_ctx, t, copy != NULL ? (wsrep_buf_t){copy, size} : data);

    ls_spill_free(copy);
    return ok;
}

static bool apply_statement(struct ls_provider *p, void *recv_ctx, struct turn *t)
{
    wsrep_buf_t data = {t->events, t->item.size};
    struct ls_remote_toi toi = {.run.events = data};

    ls_remote_toi_reword(p, &toi, t->item.flags, NULL, &data);
    ls_remote_toi_enter(&toi);
    if (t->item.has_failed) {
        ls_stand_in_refuse_begin();
    }
    bool ok = present(p, recv_ctx, t, data);
    t->answer.refused = ls_stand_in_refuse_end();
    ls_table_traits_forget();
    if ((t->answer.error = ls_remote_toi_leave(&toi)) != 0) {
        ls_text_copy(t->answer.text, sizeof(t->answer.text), toi.watch.text);
    }
    return ok;
}

/* Ends the restore before a statement that this server cannot execute; see rule 70 (members whose
 * servers differ). */
static bool refuses_statement(struct ls_provider *p, struct turn *t)
{
    const unsigned needed = t->item.kind == LS_FEED_APPLY && is_statement(t)
                                ? ls_abilities_needed((struct ls_piece){t->events, t->item.size})
                                : 0;
    const unsigned lacking = needed != 0 ? needed & ~ls_abilities_of_server() : 0;

    if (lacking == 0) {
        return false;
    }
    ls_error_log("The restore ends at seqno %lld: its server lacks a patch, and cannot %s. Restore "
                 "with a server that Lockstep patches, or to an earlier seqno",
                 (long long)t->item.seqno, ls_ability_first(lacking)->lack);
    atomic_store(&p->restore->failed, true);
    ls_listen_break(p->restore->feed);
    return true;
}

static const char refused[] = "the server has refused it";

static void perform(struct ls_provider *p, void *recv_ctx, struct turn *t)
{
    bool ok = true;

    if (t->repeats_rows) {
        ok = apply_rows_again(p, recv_ctx, t);
    } else if (t->item.kind == LS_FEED_APPLY) {
        ok = is_statement(t) ? apply_statement(p, recv_ctx, t) : apply_rows(p, recv_ctx, t);
    } else if (t->item.kind == LS_FEED_FINISH) {
        ok = ls_restore_view_of(p, recv_ctx, &(struct ls_gtid){t->item.uuid, LS_FEED_NEW_SEQNO});
    }
    if (!ok && t->answer.vote == LS_VOTE_SUCCESS) {
        note_failure(p->restore, t, refused, sizeof(refused));
    }
    if (t->item.kind != LS_FEED_APPLY && t->answer.vote == LS_VOTE_SUCCESS) {
        ls_text_copy(t->answer.text, sizeof(t->answer.text), p->restore->doubted);
        p->restore->doubted[0] = '\0';
    }
    if (t->item.kind != LS_FEED_APPLY || (is_statement(t) && ls_restore_confine(p))) {
        answer(p->restore, t);
    }
}

/* This server does not follow its foreign keys. */
static bool may_have_children(const struct ls_piece names[2])
{
    return true;
}

/* Returns false if the items must be applied one by one, which then shows the one that fails. */
static bool perform_group(struct ls_provider *p, void *recv_ctx, const struct turn *run,
                          size_t count)
{
    struct ls_merge merge = {.may_have_children = may_have_children};
    struct turn group = run[count - 1];

    group.earlier = (int64_t)count - 1;
    group.depends_on = run->depends_on;
    for (const struct turn *t = run; t < run + count; t++) {
        const int64_t needed = t->depends_on < run->seqno ? t->depends_on : run->seqno - 1;

        group.depends_on = needed > group.depends_on ? needed : group.depends_on;
        ls_merge_add(&merge, (struct ls_piece){t->events, t->item.size});
    }
    const struct ls_piece events = ls_merge_end(&merge);
    ls_monitor_await(&p->apply_order, group.depends_on);
    if (!atomic_load(&p->restore->failed) &&
        !present(p, recv_ctx, &group, (wsrep_buf_t){events.data, events.len}) &&
        !group.is_taken_back && group.answer.vote == LS_VOTE_SUCCESS) {
        note_failure(p->restore, &group, refused, sizeof(refused));
    }
    ls_merge_free(&merge);
    if (group.is_taken_back) {
        ls_stored_position_discard(false);
        ls_failure_copy_discard(p, group.seqno);
        return false;
    }
    leave(p, &group);
    return true;
}

static void perform_singly(struct ls_provider *p, void *recv_ctx, struct turn *t)
{
    ls_monitor_await(&p->apply_order, t->depends_on);
    if (!atomic_load(&p->restore->failed) && !refuses_statement(p, t)) {
        perform(p, recv_ctx, t);
    }
    leave(p, t);
}

void ls_restore_apply(struct ls_provider *p, void *recv_ctx)
{
    struct turn *run = ls_alloc_array(RUN_ITEMS, sizeof(*run));

    for (size_t count; (count = take(p, run)) > 0;) {
        const bool is_done = count > 1 && perform_group(p, recv_ctx, run, count);

        for (struct turn *t = run; t < run + count; t++) {
            if (!is_done) {
                perform_singly(p, recv_ctx, t);
            }
            ls_spill_free(t->events);
            ls_monitor_pass(&p->apply_order, t->seqno);
        }
    }
    free(run);
    ls_listen_break(p->restore->feed);
}

/* ---- views ---- */

/* The server resets its position when the cluster state UUID changes (contract 2.8), so
 * the database has left the old cluster before anything is applied. */

static wsrep_view_info_t make_view(const struct ls_provider *p, int64_t seqno)
{
    return (wsrep_view_info_t){
        .state_id = {ls_uuid_to_wsrep(&p->restore->group), seqno},
        .view = 1,
        .status = WSREP_VIEW_PRIMARY,
        .capabilities = LS_CAPABILITIES,
        .memb_num = 1,
        .proto_ver = p->server.proto_ver,
        .members = {{.id = ls_uuid_to_wsrep(&p->restore->self), .name = "restore"}},
    };
}

static bool show(struct ls_provider *p, void *recv_ctx, const wsrep_view_info_t *v)
{
    return p->server.view(p->server.app_ctx, recv_ctx, v, NULL, 0) == WSREP_CB_SUCCESS;
}

bool ls_restore_view_first(struct ls_provider *p, void *recv_ctx)
{
    const wsrep_view_info_t v = make_view(p, LS_RESTORE_FIRST_VIEW);

    return p->server.connected(p->server.app_ctx, &v) == WSREP_CB_SUCCESS &&
           show(p, recv_ctx, &v) && p->server.synced(p->server.app_ctx) == WSREP_CB_SUCCESS;
}

bool ls_restore_view_of(struct ls_provider *p, void *recv_ctx, const struct ls_gtid *position)
{
    p->restore->group = position->uuid;
    const wsrep_view_info_t v = make_view(p, position->seqno);
    return show(p, recv_ctx, &v);
}

void ls_restore_view_final(struct ls_provider *p, void *recv_ctx)
{
    wsrep_view_info_t v = make_view(p, LS_SEQNO_UNDEFINED);

    v.status = WSREP_VIEW_NON_PRIMARY;
    v.view = v.my_idx = -1;
    v.memb_num = 0;
    (void)show(p, recv_ctx, &v);
}
