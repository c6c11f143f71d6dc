/* Thins the offsets of a segment, and walks over entry headers to find the rest. */
#include "gcomm/log/offsets.h"

#include <stdlib.h>
#include <string.h>

struct ls_offsets_way ls_offsets_find(const struct ls_segment *s, size_t i)
{
    return (struct ls_offsets_way){.bytes = s->map + ls_segment_offset(s, i),
                                   .end = s->map + s->used,
                                   .skip = (uint32_t)(i % s->spacing)};
}

const uint8_t *ls_offsets_follow(const struct ls_segment *s, struct ls_offsets_way way)
{
    bool encrypted = s->cipher != NULL;

    for (; way.skip > 0; way.skip--) {
        uint32_t size;
        memcpy(&size, way.bytes + offsetof(struct ls_entry_header, size), sizeof(size));
        uint64_t stride = ls_log_stride(encrypted, size);
        if (stride + ls_log_head_bytes(encrypted) > (uint64_t)(way.end - way.bytes)) {
            break;
        }
        way.bytes += stride;
    }
    return way.bytes;
}

void ls_offsets_thin(struct ls_segment *s)
{
    size_t spacing = (s->count + LS_OFFSETS_KEPT - 1) / LS_OFFSETS_KEPT;
    uint32_t *kept =
        s->spacing == 1 && spacing > 1 ? malloc(LS_OFFSETS_KEPT * sizeof(*kept)) : NULL;

    if (kept == NULL) {
        return;
    }
    for (size_t i = 0; i < s->count; i += spacing) {
        kept[i / spacing] = s->offsets[i];
    }
    free(s->offsets);
    s->offsets = kept;
    s->offsets_capacity = LS_OFFSETS_KEPT;
    s->spacing = (uint32_t)spacing;
}

uint32_t *ls_offsets_read_all(const struct ls_segment *s)
{
    uint32_t *all = malloc(s->count * sizeof(*all));
    uint64_t at = s->data_start;
    struct ls_entry_head head;

    for (size_t i = 0; all != NULL && i < s->count; i++) {
        if (!ls_entry_head_read(s->map + at, s->cipher != NULL, s->key, &head) ||
            head.h.index != s->base.index + i + 1) {
            free(all);
            return NULL;
        }
        all[i] = (uint32_t)(at / LS_LOG_ALIGN);
        at += ls_log_stride(s->cipher != NULL, head.h.size);
    }
    return all;
}
