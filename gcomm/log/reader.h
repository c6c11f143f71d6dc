/* Reads the committed entries of a log from another process, while its node runs or not. It takes
 * no lock, maps nothing and changes nothing, and its memory does not depend on the entries' sizes.
 *
 * An entry is committed if it, or a later one of its chain, has a stored certification result:
 * only delivery stores one. What follows the last such entry may still be truncated. */
#ifndef LS_LOG_READER_H
#define LS_LOG_READER_H

#include "gcomm/core/config.h"
#include "gcomm/log/keys.h"

/* The ending of segments that copy.h has written. No node takes them for its own. */
#define LS_LOG_COPY_SUFFIX ".seg"

struct ls_log_part {
    uint64_t number, bytes;
    uint64_t index; /* these two: before its first entry */
    int64_t seqno;
    uint32_t begun_s; /* 0: not stored */
};

/* The segments that a directory had when it was listed. Readers find later ones by themselves. */
struct ls_log_files {
    char *dir, *key_file;
    const char *suffix;
    bool excerpt;     /* `dir` is the path of the only segment (copy.h) */
    bool unconfirmed; /* readers also return the entries that have no certification result */
    struct ls_log_keys keys;
    struct ls_log_part *parts;
    size_t count;
    /* NULL, or called before a reader opens a segment, which until then needs only its header. */
    enum ls_rc (*supply)(void *ctx, uint64_t number, struct ls_error *err);
    void *supply_ctx;
};

/* Lists the segments of a directory. LS_E_NOTFOUND: the directory has no segment, and *out is valid
 * all the same. Free it in any case. dir may also be the file of an excerpt. key_file may be
 * NULL. */
enum ls_rc ls_log_files_list(const char *dir, const char *key_file, struct ls_log_files *out,
                             struct ls_error *err);
void ls_log_files_free(struct ls_log_files *files);
/* Returns the path of the segment with this number, for free(), or NULL if there is no memory. */
char *ls_log_files_path(const struct ls_log_files *files, uint64_t number);
/* Returns the last part that begins at or before this seqno, or else the first. */
size_t ls_log_files_find_seqno(const struct ls_log_files *files, int64_t seqno);
/* Returns the last part that begins at or before this index, or else the first. */
size_t ls_log_files_find_index(const struct ls_log_files *files, uint64_t index);

/* Where an entry is stored, and what proves that it is still the same. */
struct ls_log_place {
    uint64_t number, offset;
    struct ls_hash128 chain;
};

struct ls_log_reader;

/* Creates a reader of these files, which must outlive it. Returns NULL if there is no memory. */
struct ls_log_reader *ls_log_reader_create(const struct ls_log_files *files);
void ls_log_reader_destroy(struct ls_log_reader *r); /* r may be NULL */

/* Moves to the start of a part. */
enum ls_rc ls_log_reader_seek(struct ls_log_reader *r, size_t part, struct ls_error *err);
/* Moves behind the entry with this index. LS_E_NOTFOUND: the committed log ends before it, and the
 * reader is there. If the log begins later, the reader is at its beginning. */
enum ls_rc ls_log_reader_seek_index(struct ls_log_reader *r, uint64_t index, struct ls_error *err);
/* Reads the next committed entry, without its payload. LS_E_NOTFOUND: there is none yet. LS_E_BUSY:
 * it is a write-set whose certification result this node has not stored. Both may be tried
 * again. */
enum ls_rc ls_log_reader_next(struct ls_log_reader *r, struct ls_entry *out, struct ls_error *err);
/* Returns LS_E_CORRUPT if committed entries lie behind an unreadable place in the last segment. It
 * reads the rest of that file. Call it after LS_E_NOTFOUND. */
enum ls_rc ls_log_reader_check_end(struct ls_log_reader *r, struct ls_error *err);
/* Goes back to an entry that a reader of the same files has returned. */
enum ls_rc ls_log_reader_revisit(struct ls_log_reader *r, const struct ls_log_place *place,
                                 struct ls_entry *out, struct ls_error *err);

/* Returns the position of the last entry read, or else of the segment's base. */
struct ls_log_pos ls_log_reader_pos(const struct ls_log_reader *r);
/* Returns where the last entry is stored, for ls_log_reader_revisit(). */
struct ls_log_place ls_log_reader_place(const struct ls_log_reader *r);
/* Returns the header and context of the segment that it is in, and the offset of the next entry
 * there. */
const struct ls_segment_header *ls_log_reader_segment(const struct ls_log_reader *r,
                                                      const void **context, uint64_t *end);
/* Gets the configuration at the start of that segment; false if the log has none there yet. */
bool ls_log_reader_config(const struct ls_log_reader *r, struct ls_config *out);

/* Reads the next bytes of the last entry's payload; out may be NULL. They are proven only when
 * ls_log_reader_finish() has succeeded. */
enum ls_rc ls_log_reader_read(struct ls_log_reader *r, void *out, size_t size,
                              struct ls_error *err);
/* Skips the rest of the payload, and checks all of it against its hash. */
enum ls_rc ls_log_reader_finish(struct ls_log_reader *r, struct ls_error *err);

#endif
