/* Splits the events into statements, and puts a query event before some of them. */
#include "plugin/binlog/statement_time.h"

#include "plugin/binlog/rows.h"
#include "plugin/binlog/write.h"

#define TEXT "SAVEPOINT `lockstep time`"

bool ls_statement_read(struct ls_reader *r, struct ls_binlog_event *last)
{
    struct ls_rows rows;

    while (ls_events_next(r, last)) {
        if (ls_rows_read(last, &rows)) {
            if ((rows.flags & LS_ROWS_STATEMENT_END) != 0 || ls_reader_left(r) == 0) {
                return true;
            }
        } else if (last->type != LS_EVENT_TABLE_MAP && last->type != LS_EVENT_ANNOTATE) {
            return false;
        }
    }
    r->pos = r->end;
    return false;
}

/* An applier starts at microsecond 0 when the second changes. */
static size_t make_before(const struct ls_binlog_event *rows, uint32_t microseconds, uint8_t *out)
{
    const uint32_t time_s = ls_event_get(rows->bytes, 0);

    return ls_event_make_timed_query(microseconds > 0 ? time_s : time_s - 1,
                                     microseconds > 0 ? microseconds - 1 : 0,
                                     ls_event_get(rows->bytes, LS_EVENT_SERVER_AT), TEXT, out);
}

bool ls_statement_times_insert(struct ls_piece events, const struct ls_statement_time *times,
                               size_t count, bool (*put)(void *ctx, struct ls_piece bytes),
                               void *ctx)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    const uint8_t *bytes = events.data;
    uint8_t query[LS_EVENT_MADE_MAX];
    struct ls_binlog_event last;
    size_t next = 0;

    for (size_t start = 0, end; start < events.len; start = end) {
        const bool has_rows = ls_statement_read(&r, &last);
        const size_t first = next;

        end = (size_t)(r.pos - bytes);
        while (next < count && times[next].at < end) {
            next++;
        }
        if (has_rows && next > first) {
            const size_t size = make_before(&last, times[next - 1].microseconds, query);
            if (!put(ctx, (struct ls_piece){query, size})) {
                return false;
            }
        }
        if (!put(ctx, (struct ls_piece){bytes + start, end - start})) {
            return false;
        }
    }
    return true;
}
