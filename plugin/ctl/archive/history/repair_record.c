/* See repair_record.h. */
#include "plugin/ctl/archive/history/repair_record.h"

#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/compare/rows.h"
#include "plugin/ctl/compare/time_zone.h"
#include "plugin/records/barrier.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <string.h>

constexpr size_t PART_BYTES = 256 << 10;

enum field {
    FIELD_TABLE = 'T', /* JSON: "db", "name", "type", "local_zone" */
    FIELD_CONDITION = 'W',
    FIELD_IMAGES = 'R',
    FIELD_END = 'E', /* of that table */
};

static const char digits[] = "0123456789abcdef";

/* ---- writing ---- */

static void add_field(struct ls_ctl_buf *record, enum field kind, const void *bytes, size_t size)
{
    uint8_t head[1 + sizeof(uint32_t)];
    struct ls_writer w = ls_writer_init(head, sizeof(head));

    ls_put_u8(&w, (uint8_t)kind);
    ls_put_u32(&w, (uint32_t)size);
    ls_ctl_buf_bytes(record, head, sizeof(head));
    ls_ctl_buf_bytes(record, bytes, size);
}

static void add_fields(struct ls_ctl_buf *record, enum field kind, const struct ls_repair_pieces *p)
{
    for (size_t i = 0; i < p->count; i++) {
        add_field(record, kind, p->at[i].text, p->at[i].size);
    }
}

bool ls_repair_record_add(struct ls_ctl_buf *record, const json_t *table, bool in_local_zone,
                          const struct ls_repair_pieces *conditions,
                          const struct ls_repair_shape *shape, const struct ls_repair_rows *rows)
{
    json_auto_t *head = json_pack("{s:O, s:O, s:O, s:b}", "db", json_object_get(table, "db"),
                                  "name", json_object_get(table, "name"), "type",
                                  json_object_get(table, "type"), "local_zone", in_local_zone);
    LS_AUTO char *text = json_dumps(head, JSON_COMPACT);
    LS_AUTO_BY(ls_repair_pieces_free) struct ls_repair_pieces images = {};
    bool valid = text != NULL && ls_repair_add_images(&images, shape, rows->at, rows->count);

    if (valid) {
        add_field(record, FIELD_TABLE, text, strlen(text));
        add_fields(record, FIELD_CONDITION, conditions);
        add_fields(record, FIELD_IMAGES, &images);
        add_field(record, FIELD_END, "", 0);
    }
    return valid;
}

bool ls_repair_record_send(struct ls_ctl_node *n, const char *id, const struct ls_ctl_buf *record)
{
    size_t most = (size_t)ls_ctl_json_number(n->variables, "max_allowed_packet", INT32_MAX) / 4;
    size_t at = 0;
    bool sent = true;

    most = most < PART_BYTES ? most : PART_BYTES;
    LS_AUTO char *hex = ls_alloc(2 * most + 1);
    do {
        size_t size = record->size - at < most ? record->size - at : most;

        for (size_t i = 0; i < size; i++, at++) {
            hex[2 * i] = digits[(uint8_t)record->text[at] >> 4];
            hex[2 * i + 1] = digits[(uint8_t)record->text[at] & 0xf];
        }
        hex[2 * size] = '\0';
        sent =
            ls_ctl_exec(n, "%s%s%s0%d%s%s", LS_BARRIER_ROWS_BEGIN, id, "`" LS_BARRIER_COMMENT_BEGIN,
                        at < record->size, hex, LS_BARRIER_COMMENT_END);
    } while (sent && at < record->size);
    return sent;
}

/* ---- finding ---- */

bool ls_repair_record_ends(const struct ls_barrier *part)
{
    return part->digit_count >= 2 && part->digits[1] == '0';
}

struct search {
    const char *id;
    struct ls_ctl_buf *record;
    bool complete;
};

static enum ls_rc take_part(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct search *s = ctx;
    struct ls_barrier b;

    if (c->event.type != LS_EVENT_QUERY || !ls_barrier_read(c->text, c->text_size, &b) ||
        b.kind != LS_BARRIER_ROWS || strcmp(b.id, s->id) != 0 || b.digit_count < 2) {
        return LS_OK;
    }
    uint8_t byte;
    for (size_t i = 2; i + 1 < b.digit_count && ls_text_from_hex(b.digits + i, &byte, 1); i += 2) {
        ls_ctl_buf_bytes(s->record, &byte, 1);
    }
    s->complete = ls_repair_record_ends(&b);
    return LS_OK;
}

/* A seek reads a segment from its start, so one reader serves the batches of a repair in turn. */
enum ls_rc ls_repair_record_find(struct ls_history *h, const struct ls_log_files *log,
                                 int64_t seqno, const char *id, struct ls_ctl_buf *record,
                                 struct ls_error *err)
{
    struct search s = {id, record, false};
    bool is_open = h->reader != NULL;

    LS_TRY(is_open ? LS_OK : ls_history_open(h, log->dir, log->key_file, err));
    h->files.supply = log->supply;
    h->files.supply_ctx = log->supply_ctx;
    LS_TRY(is_open && h->seqno <= seqno ? LS_OK : ls_history_seek(h, seqno, err));
    record->size = 0;
    while (!s.complete) {
        LS_TRY(ls_history_next(h, err));
        if ((h->transaction.flags & LS_WS_ISOLATION) != 0) {
            LS_TRY(ls_changes_each(h, take_part, &s, err));
        }
    }
    return LS_OK;
}

/* ---- applying ---- */

struct table {
    json_t *head;
    struct ls_repair_pieces conditions, images;
};

static void free_table(struct table *t)
{
    json_decref(t->head);
    ls_repair_pieces_free(&t->conditions);
    ls_repair_pieces_free(&t->images);
    t->head = NULL;
}

static bool is_malformed(struct ls_ctl_node *n)
{
    snprintf(n->error, sizeof(n->error), "its record has a form that lockstepctl cannot read");
    return false;
}

static bool send_all(struct ls_ctl_node *n, const struct ls_repair_shape *shape,
                     enum ls_row_kind kind, const struct ls_repair_pieces *images)
{
    bool sent = true;

    for (size_t i = 0; sent && i < images->count; i++) {
        sent = ls_repair_send_images(n, shape, kind, &images->at[i]);
    }
    return sent;
}

static bool replace_rows(struct ls_ctl_node *n, const struct table *t)
{
    LS_AUTO_BY(ls_ctl_layout_free) struct ls_ctl_layout layout = {};
    LS_AUTO_BY(ls_repair_shape_free) struct ls_repair_shape shape = {};
    LS_AUTO_BY(ls_repair_rows_free) struct ls_repair_rows own = {};
    LS_AUTO_BY(ls_repair_pieces_free) struct ls_repair_pieces old = {};
    bool ok = ls_verify_layout(n, t->head, &layout) && ls_repair_shape_read(n, &layout, &shape);
    struct ls_ctl_layout fine = ls_ctl_layout_fine(&layout);

    return ok && ls_repair_zone_enter(n, ls_ctl_json_true(t->head, "local_zone")) &&
           ls_repair_rows_read(n, &fine, &shape, &t->conditions, &own) &&
           (ls_repair_add_images(&old, &shape, own.at, own.count) || is_malformed(n)) &&
           send_all(n, &shape, LS_ROW_DELETE, &old) &&
           send_all(n, &shape, LS_ROW_INSERT, &t->images);
}

static bool take_field(struct ls_ctl_node *n, struct ls_reader *r, struct table *t)
{
    uint8_t kind = ls_get_u8(r);
    uint32_t size = ls_get_u32(r);
    const uint8_t *bytes = ls_get_view(r, size);

    if (r->failed || (kind == FIELD_TABLE) != (t->head == NULL)) {
        return is_malformed(n);
    }
    switch (kind) {
    case FIELD_TABLE:
        t->head = json_loadb((const char *)bytes, size, 0, NULL);
        return t->head != NULL || is_malformed(n);
    case FIELD_CONDITION:
    case FIELD_IMAGES:
        ls_ctl_buf_bytes(ls_repair_pieces_add(kind == FIELD_IMAGES ? &t->images : &t->conditions),
                         bytes, size);
        return size > 0 || is_malformed(n);
    case FIELD_END: {
        bool replaced = replace_rows(n, t);

        free_table(t);
        return replaced;
    }
    default:
        return is_malformed(n);
    }
}

bool ls_repair_record_apply(struct ls_ctl_node *n, const struct ls_ctl_buf *record)
{
    struct ls_reader r = ls_reader_init(record->text, record->size);
    LS_AUTO_BY(free_table) struct table t = {};
    bool ok = ls_ctl_exec(n, "START TRANSACTION");

    while (ok && ls_reader_left(&r) > 0) {
        ok = take_field(n, &r, &t);
    }
    return ok && (t.head == NULL || is_malformed(n)) && ls_ctl_exec(n, "COMMIT");
}
