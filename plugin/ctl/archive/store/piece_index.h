/* An index of the pieces in a bucket, so that the cost of finding them does not grow with its age.
 * A chapter is an object in index/TIMELINE/ with the names of an unbroken run of pieces. It is
 * named like one piece that spans them, and is never changed.
 *
 * Chapters only save listings. What no chapter covers is listed, a chapter that does not fit the
 * listed pieces is ignored, and nothing is deleted on a chapter's word. The loss of a piece within
 * a chapter shows when the piece is read, or after ls_chapters_audit(). */
#ifndef LS_CTL_ARCHIVE_STORE_PIECE_INDEX_H
#define LS_CTL_ARCHIVE_STORE_PIECE_INDEX_H

#include "plugin/ctl/archive/store/pieces.h"

/* As ls_pieces_list(), with chapters in the place of most pieces. */
enum ls_rc ls_chapters_outline(struct ls_bucket *b, int timeline, struct ls_pieces *out,
                               struct ls_error *err);
/* Replaces that item of an outline, which is a chapter, with its pieces. None may be left. */
enum ls_rc ls_chapters_open(struct ls_bucket *b, int timeline, struct ls_pieces *outline,
                            size_t item, struct ls_error *err);
/* As ls_pieces_contain(), without a listing. */
enum ls_rc ls_chapters_contain(struct ls_bucket *b, int timeline, const struct ls_pieces *outline,
                               const struct ls_log_pos *pos, bool *out, struct ls_error *err);
/* The farthest chapter. Its end_index is 0 if there is none. */
enum ls_rc ls_chapters_find_last(struct ls_bucket *b, int timeline, struct ls_piece_id *out,
                                 struct ls_error *err);

/* Writes the next chapter if there are enough pieces for it, and then sets *wrote. Any number of
 * archivers may do so at once. */
enum ls_rc ls_chapters_extend(struct ls_bucket *b, int timeline, bool *wrote, struct ls_error *err);
/* Deletes the chapters that are no unbroken run of these pieces, which are from ls_pieces_list().
 */
enum ls_rc ls_chapters_audit(struct ls_bucket *b, int timeline, const struct ls_pieces *pieces,
                             struct ls_error *err);
/* The same for the chapters that go beyond this index, whose pieces it lists. */
enum ls_rc ls_chapters_audit_from(struct ls_bucket *b, int timeline, uint64_t index,
                                  struct ls_error *err);

#endif
