/* The write-set log in a bucket. A piece is one object with a run of entries, and is never changed.
 * Its name says where the run begins and ends, with the chain hash of both places.
 *
 * An archiver begins each piece where one that it has listed ends. Two archivers that write at once
 * thus make branches of a tree, and need no lock. The timeline is the way from the farthest piece
 * back; any other branch has the same entries, or those of a fork that has lost.
 *
 * An entry above LS_PIECE_BYTES is a piece of its own, whose payload is a stream beside it. */
#ifndef LS_CTL_ARCHIVE_STORE_PIECES_H
#define LS_CTL_ARCHIVE_STORE_PIECES_H

#include "gcomm/log/reader.h"
#include "plugin/ctl/archive/bucket/parts.h"
#include "wsrep/base/cursor.h"

#define LS_PIECE_BYTES LS_PART_BYTES

/* What its name says. */
struct ls_piece_id {
    uint64_t base_index, end_index;
    int64_t base_seqno, end_seqno;
    struct ls_hash128 base_chain, end_chain;
    uint32_t written_s, writer;
    uint64_t stored; /* bytes, as listed */
    uint32_t
        pieces; /* not 0: it is a chapter (piece_index.h), with the latest time of its pieces */
};

/* These are for free(). */
char *ls_piece_name(int timeline, const struct ls_piece_id *id);
/* Sorts before all objects that end at this index, and after those that end earlier. */
char *ls_piece_bound(int timeline, uint64_t index);
char *ls_piece_folder(int timeline);
/* The stream with the payload of a large entry. */
char *ls_piece_payload_stem(int timeline, const struct ls_entry *e);
/* False: it is no name of a piece or chapter. */
bool ls_piece_parse_name(const char *name, uint64_t stored, struct ls_piece_id *id);

/* ---- the content ---- */

/* The entries will be of the segment that the reader is in. config is the payload of the last
 * configuration up to the base, or is empty if that segment has none. */
void ls_piece_begin(struct ls_ctl_buf *piece, const struct ls_log_reader *r,
                    const struct ls_log_pos *base, const struct ls_ctl_buf *config);
/* Unless it is large, the caller adds its payload. */
void ls_piece_add(struct ls_ctl_buf *piece, const struct ls_entry *e);

struct ls_piece_reader {
    struct ls_reader bytes;
    struct ls_segment_header segment; /* its base is the piece's */
    bool begins_segment;
    const void *context;
    struct ls_log_pos pos;
};

/* False: the bytes are not the piece of that name. */
bool ls_piece_open(struct ls_piece_reader *r, const struct ls_ctl_buf *piece,
                   const struct ls_piece_id *id);
/* False at the end, or if it is corrupt: then r->pos is not the piece's end. The payload of a large
 * entry is NULL. */
bool ls_piece_next(struct ls_piece_reader *r, struct ls_entry *out);

/* ---- timelines ---- */

/* The highest number; 0: there is none. */
enum ls_rc ls_pieces_newest_timeline(struct ls_bucket *b, int *out, struct ls_error *err);
enum ls_rc ls_pieces_add_timeline(struct ls_bucket *b, int timeline, struct ls_error *err);
/* The farthest piece among those that end at this index or later. Its end_index is 0 if there is
 * none. */
enum ls_rc ls_pieces_find_last(struct ls_bucket *b, int timeline, uint64_t from_index,
                               struct ls_piece_id *out, struct ls_error *err);
/* Whether the timeline has this position, with the same history. */
enum ls_rc ls_pieces_contain(struct ls_bucket *b, int timeline, const struct ls_log_pos *pos,
                             bool *out, struct ls_error *err);
/* The same for one piece. A missing or damaged one has no position. */
enum ls_rc ls_piece_search(struct ls_bucket *b, int timeline, const struct ls_piece_id *id,
                           const struct ls_log_pos *pos, bool *out, struct ls_error *err);

/* The pieces of a timeline, oldest first. Where one is missing, the next does not follow. */
struct ls_pieces {
    struct ls_piece_id *items;
    size_t count;
};
void ls_pieces_free(struct ls_pieces *p);

/* By the index at which they end. A 0 sets no bound. */
struct ls_piece_search {
    uint64_t from_index, to_index;
    size_t most;
    bool chapters;
};

/* Adds the listed pieces of all branches to p. */
enum ls_rc ls_pieces_gather(struct ls_bucket *b, int timeline, const struct ls_piece_search *search,
                            struct ls_pieces *p, struct ls_error *err);
/* Keeps those on the way from the farthest back. */
void ls_pieces_choose(struct ls_pieces *p);
/* Both for the whole timeline, at a request for each 1,000 pieces; ls_chapters_outline() takes few.
 * Free them in any case. */
enum ls_rc ls_pieces_list(struct ls_bucket *b, int timeline, struct ls_pieces *out,
                          struct ls_error *err);
bool ls_piece_follows(const struct ls_piece_id *earlier, const struct ls_piece_id *later);
/* The piece that begins at or has this index, or else ends there; p->count if there is none. */
size_t ls_pieces_find(const struct ls_pieces *p, uint64_t index);
/* From that piece back to one that begins at or before this seqno, as far as they follow. */
size_t ls_pieces_rewind(const struct ls_pieces *p, size_t from, int64_t seqno);

#endif
