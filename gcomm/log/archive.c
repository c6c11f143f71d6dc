/* See archive.h. */
#include "gcomm/log/archive.h"

#include "gcomm/log/log_internal.h"
#include "wsrep/base/logger.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

bool ls_archive_push(struct ls_archive *a, const struct ls_archived *segment)
{
    if (a->count == a->capacity) {
        size_t capacity = a->capacity == 0 ? 16 : 2 * a->capacity;
        struct ls_archived *bigger = realloc(a->segments, capacity * sizeof(*bigger));

        if (bigger == NULL) {
            return false;
        }
        a->segments = bigger;
        a->capacity = capacity;
    }
    a->segments[a->count++] = *segment;
    a->bytes += segment->bytes;
    return true;
}

struct ls_archived ls_archive_pop(struct ls_log *log)
{
    struct ls_archive *a = &log->archive;
    struct ls_archived oldest = a->segments[0];

    ls_mutex_lock(&log->lock);
    a->count--;
    a->lost -= a->lost > 0;
    a->bytes -= oldest.bytes;
    memmove(a->segments, a->segments + 1, a->count * sizeof(*a->segments));
    log->dir_writes++;
    ls_mutex_unlock(&log->lock);
    return oldest;
}

void ls_archive_free(struct ls_archive *a)
{
    free(a->segments);
    *a = (struct ls_archive){};
}

struct ls_log_pos ls_archive_base(const struct ls_log *log, size_t i)
{
    return i < log->archive.count ? log->archive.segments[i].base : log->segments[0]->base;
}

uint32_t ls_archive_begun(const struct ls_log *log, size_t i)
{
    return i < log->archive.count ? log->archive.segments[i].begun_s : log->segments[0]->begun_s;
}

void ls_archive_failed(struct ls_log *log, size_t i, enum ls_rc rc, const char *why)
{
    if (rc == LS_E_NOMEM || rc == LS_E_NOFILES) {
        return;
    }
    ls_warn("write-set log: %s. The write-sets of seqnos %" PRId64 " to %" PRId64
            " are discarded from this node's log; its database is not affected. A node that needs "
            "them receives them from another node, or an SST. Check the disk",
            why, ls_archive_base(log, log->archive.lost).seqno + 1,
            ls_archive_base(log, i + 1).seqno);
    ls_mutex_lock(&log->lock);
    log->archive.lost = i + 1;
    ls_mutex_unlock(&log->lock);
}
