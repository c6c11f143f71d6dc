/* See feeder.h. */
#include "plugin/ctl/archive/rebuild/feeder.h"

#include "certification/index/index.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/records/vote.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/unix_socket.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

constexpr int64_t POLL_US = 200'000;
constexpr size_t BATCH_BYTES = 64 << 10;
/* These two bound the memory. A larger write-set is sent in pieces, and is applied alone. */
constexpr size_t PIECE_BYTES = 4 << 20;
#define WINDOW LS_FEED_OVERLAP_MAX /* write-sets in flight */

struct ls_feeder {
    int connection;
    struct ls_ctl_buf batch;
    uint8_t *piece;
    struct ls_ctl_node *node;
    json_t *keyed; /* whether a table has a primary key, as asked since the last statement */
    bool optimistic, applies_singly;
    struct ls_cert *index; /* NULL before the first rows */
    int64_t cut;
    int64_t seqnos[WINDOW]; /* of the last items; a ring */
    uint64_t parallel;      /* items since the last one that ran alone */
};

struct ls_feeder *ls_feeder_create(int connection, struct ls_ctl_node *n, const json_t *record)
{
    struct ls_feeder *f = ls_alloc(sizeof(*f));

    *f = (struct ls_feeder){.connection = connection,
                            .piece = ls_alloc(PIECE_BYTES),
                            .node = n,
                            .keyed = json_object(),
                            .optimistic = ls_ctl_json_true(record, "optimistic_pa"),
                            .applies_singly = ls_ctl_json_true(record, "applies_singly")};
    return f;
}

void ls_feeder_destroy(struct ls_feeder *f)
{
    if (f != NULL) {
        ls_listen_close(f->connection);
        ls_ctl_buf_free(&f->batch);
        ls_cert_destroy(f->index);
        json_decref(f->keyed);
        free(f->piece);
        free(f);
    }
}

/* ---- the socket ---- */

static enum ls_rc report_silence(struct ls_error *err)
{
    return ls_error_set(err, LS_E_UNKNOWN, "mariadbd has failed while it applied the log");
}

/* A failure is an error, unless it is that of the statement with this seqno. */
static enum ls_rc read_answer(struct ls_feeder *f, int64_t statement, struct ls_feed_answer *out,
                              struct ls_error *err)
{
    uint8_t bytes[LS_FEED_ANSWER_SIZE];

    for (size_t at = 0, got; at < sizeof(bytes); at += got) {
        LS_TRY(ls_check_interrupt(err));
        if (!ls_unix_receive(f->connection, bytes + at, sizeof(bytes) - at, POLL_US, &got)) {
            return report_silence(err);
        }
    }
    ls_feed_answer_decode(bytes, out);
    if (out->vote == LS_VOTE_SUCCESS || out->seqno == statement) {
        return LS_OK;
    }
    if (out->seqno == 0) {
        return report_silence(err);
    }
    return ls_error_set(err, LS_E_IO, "the rows of seqno %" PRId64 " do not fit the backup: %.300s",
                        out->seqno, out->text + strspn(out->text, " "));
}

static enum ls_rc flush(struct ls_feeder *f, struct ls_error *err)
{
    struct ls_feed_answer last;

    for (size_t at = 0, sent; at < f->batch.size; at += sent) {
        LS_TRY(ls_check_interrupt(err));
        if (!ls_unix_send(f->connection, f->batch.text + at, f->batch.size - at, POLL_US, &sent)) {
            ls_listen_break(f->connection);
            LS_TRY(read_answer(f, LS_SEQNO_UNDEFINED, &last, err));
            return report_silence(err);
        }
    }
    f->batch.size = 0;
    return LS_OK;
}

static enum ls_rc put_bytes(struct ls_feeder *f, const void *bytes, size_t size,
                            struct ls_error *err)
{
    if (size > 0) {
        ls_ctl_buf_bytes(&f->batch, bytes, size);
    }
    return f->batch.size >= BATCH_BYTES ? flush(f, err) : LS_OK;
}

static enum ls_rc put_item(struct ls_feeder *f, const struct ls_feed_item *item,
                           struct ls_error *err)
{
    uint8_t head[LS_FEED_ITEM_SIZE];

    ls_feed_item_encode(item, head);
    return put_bytes(f, head, sizeof(head), err);
}

static enum ls_rc put_alone(struct ls_feeder *f, const struct ls_feed_item *item,
                            struct ls_error *err)
{
    f->parallel = 0;
    return put_item(f, item, err);
}

static enum ls_rc ask(struct ls_feeder *f, const struct ls_feed_item *item, struct ls_error *err)
{
    struct ls_feed_answer answer;

    LS_TRY(put_alone(f, item, err));
    LS_TRY(flush(f, err));
    LS_TRY(read_answer(f, LS_SEQNO_UNDEFINED, &answer, err));
    if (answer.text[0] != '\0') {
        ls_ctl_warn("A transaction that wrote to %s was open during the backup. Without a primary "
                    "key its rows cannot be told from equal ones, so a row may be missing or "
                    "doubled there. Check these rows, or restore another backup with --backup.",
                    answer.text);
    }
    return LS_OK;
}

/* ---- write-sets ---- */

/* By the same index as on a node. */
static uint32_t find_overlap(struct ls_feeder *f, const struct ls_entry *e,
                             const struct ls_ws_view *view)
{
    struct ls_cert_result result;
    uint32_t overlap = 0;

    if (f->index == NULL) {
        f->index = ls_cert_create(e->seqno - 1, e->seqno - 1);
        ls_cert_set_optimistic_pa(f->index, f->optimistic);
    }
    if (e->seqno - f->cut > 2 * WINDOW) {
        f->cut = e->seqno - WINDOW;
        ls_cert_cut(f->index, f->cut);
    }
    ls_cert_preload(f->index, e->seqno, &e->sub.origin, view, true, &result);
    while (overlap < f->parallel && overlap < WINDOW &&
           f->seqnos[(f->parallel - 1 - overlap) % WINDOW] > result.depends_on) {
        overlap++;
    }
    f->seqnos[f->parallel++ % WINDOW] = e->seqno;
    return overlap;
}

/* A table that cannot be read counts as one without a key. */
static bool is_keyed(struct ls_feeder *f, const struct ls_piece names[2])
{
    char db[UINT8_MAX + 1], table[UINT8_MAX + 1], name[sizeof(db) + sizeof(table) + 4];

    snprintf(db, sizeof(db), "%.*s", (int)names[0].len, (const char *)names[0].data);
    snprintf(table, sizeof(table), "%.*s", (int)names[1].len, (const char *)names[1].data);
    snprintf(name, sizeof(name), "%s\xff%s", db, table);
    if (json_object_get(f->keyed, name) == NULL) {
        LS_AUTO char *key =
            ls_ctl_value(f->node, "SHOW KEYS FROM `%s`.`%s` WHERE Key_name = 'PRIMARY'", db, table);

        json_object_set_new_nocheck(f->keyed, name, json_boolean(key != NULL));
    }
    return json_is_true(json_object_get(f->keyed, name));
}

/* A table without a primary key holds its rows in the order of their arrival, by which a later
 * ALTER TABLE may number them. Parallel appliers would shuffle rows that the nodes got one by one.
 */
static bool needs_log_order(struct ls_feeder *f, const struct ls_ws_view *view)
{
    struct ls_reader r = ls_reader_init(view->data, view->data_size);
    struct ls_binlog_event e;
    struct ls_piece names[2];

    while (ls_events_next(&r, &e)) {
        if (ls_table_map_names(&e, names) && !is_keyed(f, names)) {
            return true;
        }
    }
    return false;
}

static enum ls_rc send_parallel(struct ls_feeder *f, struct ls_log_reader *r,
                                const struct ls_entry *e, struct ls_feed_item item,
                                struct ls_error *err)
{
    struct ls_ws_view view;

    LS_TRY(ls_log_reader_read(r, f->piece, e->size, err));
    LS_TRY(ls_log_reader_finish(r, err));
    LS_TRY(ls_ws_view_init(&view, f->piece, e->size, err));
    item.flags = view.header.flags;
    item.size = view.data_size;
    item.overlap = find_overlap(f, e, &view);
    item.overlap = item.overlap > 0 && needs_log_order(f, &view) ? 0 : item.overlap;
    LS_TRY(put_item(f, &item, err));
    return put_bytes(f, view.data, view.data_size, err);
}

/* The last piece waits until the payload is proven, so the server applies no corrupt one. */
static enum ls_rc send_alone(struct ls_feeder *f, struct ls_log_reader *r, const struct ls_entry *e,
                             struct ls_feed_item item, struct ls_error *err)
{
    struct ls_ws_header header;

    LS_TRY(ls_changes_read_header(r, e, &header, &item.size, err));
    item.flags = header.flags;
    LS_TRY(put_alone(f, &item, err));
    size_t left = item.size;
    for (; left > BATCH_BYTES; left -= BATCH_BYTES) {
        LS_TRY(ls_log_reader_read(r, f->piece, BATCH_BYTES, err));
        LS_TRY(put_bytes(f, f->piece, BATCH_BYTES, err));
    }
    LS_TRY(ls_log_reader_read(r, f->piece, left, err));
    LS_TRY(ls_log_reader_finish(r, err));
    return put_bytes(f, f->piece, left, err);
}

static enum ls_rc send_parts(struct ls_feeder *f, struct ls_history *h, struct ls_feed_item item,
                             struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;
    bool is_plain = t->part_count == 1 && !t->has_statement;
    struct ls_entry e;

    LS_TRY(ls_changes_check_whole(h, err));
    for (size_t i = 0; i < t->part_count; i++) {
        LS_TRY(ls_log_reader_revisit(h->payloads, &t->parts[i], &e, err));
        LS_TRY(is_plain && e.size <= PIECE_BYTES ? send_parallel(f, h->payloads, &e, item, err)
                                                 : send_alone(f, h->payloads, &e, item, err));
    }
    return LS_OK;
}

/* CREATE TABLE ... SELECT would abort a query of ours on its table. */
enum ls_rc ls_feeder_send_rows(struct ls_feeder *f, struct ls_history *h, bool replaces,
                               struct ls_error *err)
{
    const struct ls_feed_item item = {.kind = LS_FEED_APPLY,
                                      .replaces = replaces,
                                      .goes_alone = f->applies_singly,
                                      .seqno = h->transaction.seqno};

    LS_TRY(send_parts(f, h, item, err));
    if (!h->transaction.has_statement) {
        return LS_OK;
    }
    json_object_clear(f->keyed);
    return ls_feeder_drain(f, err);
}

static enum ls_rc keep_last_event(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct ls_ctl_buf *event = ctx;

    event->size = 0;
    ls_ctl_buf_bytes(event, c->event.bytes, c->event.size);
    return LS_OK;
}

/* For a statement that is not its write-set's data: that of a change by `lockstepctl alter`, or the
 * DROP TABLE that a refused replacement has become. */
static enum ls_rc send_derived(struct ls_feeder *f, struct ls_history *h, struct ls_feed_item item,
                               struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf event = {};

    LS_TRY(ls_changes_each(h, keep_last_event, &event, err));
    item.flags = h->transaction.flags;
    item.size = (uint32_t)event.size;
    LS_TRY(put_alone(f, &item, err));
    return put_bytes(f, event.text, event.size, err);
}

enum ls_rc ls_feeder_execute(struct ls_feeder *f, struct ls_history *h, bool has_failed,
                             struct ls_feed_answer *out, struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;
    const struct ls_feed_item item = {
        .kind = LS_FEED_APPLY, .has_failed = has_failed, .seqno = t->seqno};
    bool is_derived = t->replacement != NULL || (t->flags & LS_WS_CHANGE) != 0;

    json_object_clear(f->keyed);
    LS_TRY(is_derived ? send_derived(f, h, item, err) : send_parts(f, h, item, err));
    LS_TRY(flush(f, err));
    return read_answer(f, t->seqno, out, err);
}

enum ls_rc ls_feeder_drain(struct ls_feeder *f, struct ls_error *err)
{
    return ask(f, &(struct ls_feed_item){.kind = LS_FEED_DRAIN}, err);
}

enum ls_rc ls_feeder_finish(struct ls_feeder *f, struct ls_gtid *position, struct ls_error *err)
{
    struct ls_prng prng;

    ls_prng_seed(&prng, ls_os_random());
    *position = (struct ls_gtid){ls_uuid_generate(&prng), LS_FEED_NEW_SEQNO};
    return ask(f, &(struct ls_feed_item){.kind = LS_FEED_FINISH, .uuid = position->uuid}, err);
}
