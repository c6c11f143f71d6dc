/* Renders node/timeline.h, node/stall.h and the mismatches of ddl/rules/outcomes.h as JSON. */
#include "plugin/provider/stats/events.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/discarded.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/mariadb/server/schema/digest.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/stall.h"

#include "plugin/records/activity.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>

#define DISCARDED_SHOWN 8

void ls_event_rows_add(struct ls_provider *p, struct ls_status_rows *rows)
{
    struct ls_timeline_event *latest = malloc(LS_TIMELINE_KEPT * sizeof(*latest));
    size_t count = latest != NULL ? ls_timeline_latest(&p->timeline, latest) : 0;

    for (size_t i = 0; i < count; i++) {
        const struct ls_timeline_event *e = &latest[i];
        json_t *row = json_object();

        ls_rows_set_number(row, "id", e->id);
        ls_rows_set_number(row, "time_ms", e->time_ms);
        ls_rows_set_text(row, "kind", e->kind);
        ls_rows_set_text(row, "level", e->level == LS_TIMELINE_WARNING ? "warning" : "info");
        ls_rows_set_text(row, "text", e->text);
        ls_rows_add(rows, row);
    }
    free(latest);
}

json_t *ls_event_long_ddl(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_long_ddl d = p->long_ddl;
    ls_mutex_unlock(&p->lock);
    json_t *o = d.seqno != 0 ? json_object() : NULL;

    if (o != NULL) {
        ls_rows_set_text(o, "table", d.table);
        ls_rows_set_text(o, "statement", d.statement);
        ls_rows_set_number(o, "seconds", (ls_clock_us() - d.since_us) / 1000000);
        ls_rows_set_number(o, "seqno", d.seqno);
        ls_rows_set_text(o, "node", d.node);
        ls_rows_set_text(o, "reason", d.reason);
        json_object_set_new(o, "built_ahead", json_boolean(d.built_ahead));
        ls_rows_set_text(o, "advice", LS_LONG_DDL_ADVICE);
    }
    return o;
}

json_t *ls_event_ddl_mismatches(struct ls_provider *p)
{
    const struct ls_mismatches *all = &p->apply->outcomes.mismatches;
    json_t *list = json_array();

    ls_mutex_lock(&p->lock);
    for (size_t i = 0; i < all->count && i < LS_MISMATCHES_SHOWN; i++) {
        json_t *o = json_object();

        ls_rows_set_number(o, "seqno", all->at[i].seqno);
        ls_rows_set_text(o, "node", all->at[i].node);
        ls_rows_set_number(o, "error", all->at[i].error);
        json_array_append_new(list, o);
    }
    ls_mutex_unlock(&p->lock);
    return list;
}

struct bounded_list {
    json_t *list;
    size_t count, bytes;
};

static void add_difference(void *ctx, const struct ls_comparison *c,
                           const struct ls_node_reading *n)
{
    struct bounded_list *d = ctx;
    char text[LS_OBJECT_TEXT_SIZE];

    if (d->count++ >= LS_MISMATCHES_SHOWN) {
        return;
    }
    json_t *o = json_object();
    ls_rows_set_number(o, "seqno", c->seqno);
    ls_rows_set_text(o, "node", n->node);
    ls_rows_set_text(o, "object", ls_object_text(&c->object, text));
    ls_rows_set_text(o, "kind", ls_object_kind_name(c->object.kind));
    ls_rows_set_text(o, c->object.kind == LS_OBJECT_ACCOUNT ? "host" : "schema", c->object.scope);
    ls_rows_set_text(o, "name", c->object.name);
    ls_rows_set_text(o, "found",
                     n->reading.digest == LS_DIGEST_MISSING      ? "missing"
                     : n->reading.digest == LS_DIGEST_UNREADABLE ? "unreadable"
                                                                 : "different");
    d->bytes += json_dumpb(o, NULL, 0, JSON_COMPACT) + 1;
    if (d->bytes < LS_ROW_BYTES_MAX) {
        json_array_append(d->list, o);
    }
    json_decref(o);
}

json_t *ls_event_ddl_differences(struct ls_provider *p, size_t *count)
{
    struct bounded_list d = {.list = json_array()};

    ls_compare_each_difference(p, add_difference, &d);
    *count = d.count;
    return d.list;
}

static void add_discarded(void *ctx, const struct ls_discarded_record *r, const char *path)
{
    struct bounded_list *d = ctx;

    if (d->count++ >= DISCARDED_SHOWN) {
        return;
    }
    json_t *o = json_object();
    ls_rows_set_number(o, "seqno", r->commit.seqno);
    ls_rows_set_text(o, "node", r->commit.node);
    ls_rows_set_text(o, "what", r->commit.what);
    ls_rows_set_number(o, "time", r->time_s);
    ls_rows_set_text(o, "file", path);
    d->bytes += json_dumpb(o, NULL, 0, JSON_COMPACT | JSON_ENSURE_ASCII) + 1;
    if (d->bytes < LS_ROW_BYTES_MAX) {
        json_array_append(d->list, o);
    }
    json_decref(o);
}

json_t *ls_event_discarded(struct ls_provider *p, size_t *count)
{
    struct bounded_list d = {.list = json_array()};

    ls_discarded_each(p, add_discarded, &d);
    *count = d.count;
    return d.list;
}

/* ---- the latest log lines ---- */

/* A ring of fixed size, because a line may report that memory is short. */

constexpr size_t TEXT_SIZE = 1000;

struct line {
    int64_t time_ms;
    enum ls_logger_level level;
    char text[TEXT_SIZE];
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct line lines[LS_LOG_ROWS_MAX];
static uint64_t total;

void ls_recent_log_keep(enum ls_logger_level level, const char *text)
{
    if (level == LS_LOGGER_DEBUG) {
        return;
    }
    ls_mutex_lock(&lock);
    struct line *l = &lines[total++ % LS_LOG_ROWS_MAX];
    l->time_ms = ls_clock_wall_ms();
    l->level = level;
    ls_text_copy(l->text, sizeof(l->text), text);
    ls_mutex_unlock(&lock);
}

/* The lock is taken for one line at a time, so that no thread that logs waits for a reader. */
void ls_recent_log_add_rows(struct ls_status_rows *rows)
{
    static const char *const levels[] = {"ERROR", "ERROR", "Warning", "Note"};

    ls_mutex_lock(&lock);
    const uint64_t end = total;
    ls_mutex_unlock(&lock);
    for (uint64_t i = end > LS_LOG_ROWS_MAX ? end - LS_LOG_ROWS_MAX : 0; i < end; i++) {
        ls_mutex_lock(&lock);
        const struct line l = lines[i % LS_LOG_ROWS_MAX];
        const bool is_replaced = total - i > LS_LOG_ROWS_MAX;
        ls_mutex_unlock(&lock);
        if (!is_replaced) {
            json_t *row = json_object();

            ls_rows_set_number(row, "time_ms", l.time_ms);
            ls_rows_set_text(row, "level", levels[l.level]);
            ls_rows_set_text(row, "text", l.text);
            ls_rows_add(rows, row);
        }
    }
}
