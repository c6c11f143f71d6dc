/* Keeps a burst of writes from filling the page cache.
 *
 * The log never reads a segment again that all nodes have applied, but the kernel keeps its pages
 * and takes new ones for the next. A bulk load would so claim gigabytes a minute, and in a virtual
 * machine the first use of a page costs ten times the write. At ordinary load nothing is evicted,
 * so that an IST is read from memory. */
#include "gcomm/log/log_internal.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

/* It is a burst when the log has grown by max_bytes within so many seconds. */
#define BURST_SECONDS 10

/* Decides for each segment once, when max_bytes have been written from its start on. */
static void classify(struct ls_log *log)
{
    int64_t now_s = ls_clock_wall_ms() / 1000;
    uint64_t bytes = ls_log_active(log)->used;

    for (size_t i = log->segment_count - 1; i-- > 0;) {
        struct ls_segment *s = log->segments[i];

        if (s->cache != LS_CACHE_NEW) {
            return;
        }
        bytes += s->used;
        if (bytes > log->max_bytes) {
            bool burst = now_s - log->segments[i + 1]->begun_s <= BURST_SECONDS;

            s->cache = burst ? LS_CACHE_BURST : LS_CACHE_SETTLED;
            log->evict_from = burst && s->number < log->evict_from ? s->number : log->evict_from;
        }
    }
}

bool ls_log_has_burst(struct ls_log *log)
{
    classify(log);
    return log->evict_from != UINT64_MAX;
}

struct ls_log_pin *ls_log_take_burst(struct ls_log *log, uint64_t keep_from)
{
    uint64_t first = log->segments[0]->number;
    uint64_t i = log->evict_from > first ? log->evict_from - first : 0;

    while (i < log->segment_count && log->segments[i]->cache != LS_CACHE_BURST) {
        i++;
    }
    if (i >= log->segment_count) {
        log->evict_from = UINT64_MAX;
        return NULL;
    }
    struct ls_segment *s = log->segments[i];
    log->evict_from = s->number;
    if (s->base.index + s->count >= keep_from || ls_segment_pins(s) > 0) {
        return NULL;
    }
    s->cache = LS_CACHE_SETTLED;
    ls_prefetch_evicted(log, &log->segments[i + 1]->base);
    ls_segment_ref(s);
    return &s->pin;
}

void ls_log_evict(struct ls_log_pin *pin)
{
    struct ls_segment *s = (struct ls_segment *)pin;

    for (size_t i = 0; i < s->map_count; i++) {
        ls_file_drop_mapped(s->maps[i].at, s->maps[i].size);
    }
    ls_file_evict(s->path);
    ls_segment_unref(s);
}
