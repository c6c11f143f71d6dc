/* The offsets of a segment's entries (rule 44).
 *
 * The newest segments have the offset of every entry in memory. A node keeps any number of older
 * ones open for a backlog, so those keep at most LS_OFFSETS_KEPT, evenly spaced. An entry between
 * two of them is found through the headers before it. */
#ifndef LS_LOG_OFFSETS_H
#define LS_LOG_OFFSETS_H

#include "gcomm/log/segment.h"

#define LS_OFFSETS_KEPT 1024u
#define LS_OFFSETS_WHOLE_SEGMENTS 4u

/* The way to an entry: `skip` entries lie between `bytes` and it, and all of it below `end`. */
struct ls_offsets_way {
    const uint8_t *bytes;
    const uint8_t *end;
    uint32_t skip;
};

/* Reads nothing of the segment. Under the log's lock, or on the writer's thread. */
struct ls_offsets_way ls_offsets_find(const struct ls_segment *s, size_t i);
/* May wait for the disk. Behind a corrupt header it gives another entry's bytes or garbage, which
 * the check of the header's index and checksum refuses. */
const uint8_t *ls_offsets_follow(const struct ls_segment *s, struct ls_offsets_way way);

/* For a segment that gets no more entries; under the log's lock. Without memory it does nothing. */
void ls_offsets_thin(struct ls_segment *s);
/* Every offset of a thinned segment, for free(); NULL: a header is corrupt, or there is no memory.
 */
uint32_t *ls_offsets_read_all(const struct ls_segment *s);

#endif
