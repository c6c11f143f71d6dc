/* Fetches the part of a bucket's log that a command needs into a temporary directory. That has the
 * layout of store.h, so it is read like any archive. It is encrypted if the bucket is. */
#ifndef LS_CTL_ARCHIVE_STORE_MIRROR_H
#define LS_CTL_ARCHIVE_STORE_MIRROR_H

#include "plugin/ctl/archive/store/pieces.h"
#include "plugin/ctl/archive/store/store.h"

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

struct ls_mirror {
    struct ls_bucket *bucket;
    char *dir;
    /* Why the timeline that was fetched last ends before the bucket's: LS_E_BUSY for the bounds of
     * the wish, LS_E_CORRUPT for a missing or damaged piece. Else its code is LS_OK. */
    struct ls_error shortfall;

    size_t margin;                  /* pieces beyond the wish; a large one counts as several */
    int timeline;                   /* that of the pieces; 0: none */
    struct ls_pieces pieces;        /* an outline (piece_index.h) */
    struct ls_piece_id first, last; /* in the directory; end_index 0: none */
    struct ls_segment_cache cache;
};

/* Takes the bucket, and the directory, which is empty and is removed in the end. */
struct ls_mirror *ls_mirror_create(struct ls_bucket *b, char *dir);
void ls_mirror_destroy(struct ls_mirror *m); /* m may be NULL */
/* Learns which timelines there are, and the archiver's report. Later fetches list the pieces again.
 */
enum ls_rc ls_mirror_refresh(struct ls_mirror *m, struct ls_error *err);

/* Unbounded ends are INT64_MIN and INT64_MAX. It fetches somewhat more, for the outcomes that
 * follow an entry. A time is only compared with when pieces were written. */
struct ls_mirror_wish {
    const struct ls_backup *backup; /* begin with what it needs; NULL: by the next two */
    int64_t first_seqno, since_s;
    int64_t last_seqno, until_s;
};

/* Fills the timeline's directory, which no reader may have open, and empties the one before.
 * LS_E_NOTFOUND: the timeline has nothing there. */
enum ls_rc ls_mirror_fetch(struct ls_mirror *m, int timeline, const struct ls_mirror_wish *wish,
                           struct ls_error *err);
/* For ls_log_files.supply, with the mirror as its context. Readers need it after a wish with a
 * backup, whose log may be larger than the disk. */
enum ls_rc ls_mirror_supply(void *mirror, uint64_t number, struct ls_error *err);
/* If the last fetch has left later pieces out, the next gets many more of them. m may be NULL. */
bool ls_mirror_widen(struct ls_mirror *m);
/* It has left some out, and was never widened. m may be NULL. */
bool ls_mirror_is_narrow(const struct ls_mirror *m);

#endif
