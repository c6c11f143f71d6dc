/* Lets a mirror have more log than its disk. Beyond a budget, a finished segment is made hollow:
 * only its header stays, and its pieces are fetched again when a reader comes to it. */
#ifndef LS_CTL_ARCHIVE_STORE_SEGMENT_CACHE_H
#define LS_CTL_ARCHIVE_STORE_SEGMENT_CACHE_H

#include "plugin/ctl/archive/store/pieces.h"

/* The readers of a history are mostly within so many segments. */
#define LS_SEGMENTS_REFILLED 3

/* Appends these pieces to the log in dir. */
typedef enum ls_rc ls_segment_fill(void *ctx, const char *dir, const struct ls_pieces *pieces,
                                   struct ls_error *err);

/* All zero: every segment stays whole. */
struct ls_segment_cache {
    char *dir;
    uint64_t budget;            /* bytes that further whole segments may take */
    struct ls_pieces *segments; /* by their number less 1; empty for one that stays whole */
    size_t count;
    uint64_t refilled[LS_SEGMENTS_REFILLED]; /* numbers, the last used first; 0: none */
};

/* For an empty directory, on whose disk a database of that size may be made too. */
enum ls_rc ls_segment_cache_begin(struct ls_segment_cache *c, const char *dir,
                                  uint64_t database_bytes, struct ls_error *err);
void ls_segment_cache_clear(struct ls_segment_cache *c);
/* This piece was just appended. */
enum ls_rc ls_segment_cache_add(struct ls_segment_cache *c, const struct ls_piece_id *id,
                                struct ls_error *err);
/* Makes the segment whole, if it exists. */
enum ls_rc ls_segment_cache_supply(struct ls_segment_cache *c, uint64_t number,
                                   ls_segment_fill *fill, void *ctx, struct ls_error *err);

#endif
