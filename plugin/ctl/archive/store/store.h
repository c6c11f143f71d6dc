/* The directory that backups and the log are kept in:
 *
 *     backups/TIME/data/        a prepared mariabackup
 *     backups/TIME/files.json   its checksums (checksums.h)
 *     backups/TIME/backup.json  written last; without it, the backup is unfinished
 *     backups/lock              held while a backup is taken or pruned
 *     policy.json               its owner and retention (policy.h)
 *     log/NUMBER/               the timelines (see below)
 *     log/state.json            what the last archiver reported
 *     log/lock                  held by the one archiver that writes */
#ifndef LS_CTL_ARCHIVE_STORE_STORE_H
#define LS_CTL_ARCHIVE_STORE_STORE_H

#include "gcomm/log/reader.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"

#define LS_BACKUP_VERSION 1
#define LS_BACKUP_NAME_BYTES 16
#define LS_BACKUP_OUTPUT "mariabackup.txt" /* beside backup.json */
#define LS_STORE_HELP                                                                              \
    "DIR is the archive: a directory, `s3://BUCKET/PREFIX` or `file:///PATH`. Its default is "     \
    "`archive-dir` in the option group `[lockstepctl]`. That group can also have the options "     \
    "that begin with `s3-` or `archive-`."

/* archive-dir in the option files, for free(); NULL if it is not set. */
char *ls_store_configured(void);
bool ls_store_is_configured(const char *store);
/* The argument or else that, as an absolute path or a URL (catalog.h), for free(). */
enum ls_ctl_exit ls_store_choose(const struct ls_ctl_list *arguments, char **store);

/* Where it is on this machine; NULL for S3. */
const char *ls_store_path(const char *store);
bool ls_store_is_inside(const char *store, const char *dir);

struct ls_backup {
    char *name, *dir;
    struct ls_bucket *bucket; /* not NULL: it is there, and has no dir */
    json_t *record;           /* backup.json; NULL: it is unfinished or damaged */
    char *damage;             /* not NULL: why backup.json cannot be read */
    bool unsound;             /* a prune has checked its files, and cannot rely on them */
    struct ls_log_pos pos;    /* of its database in the log. The chain hash proves its history */
    int64_t log_after; /* streaming transactions that were open need the log after this seqno */
    /* Not below pos.seqno. The database may have a CREATE TABLE ... SELECT up to this seqno, so it
     * is exact only once the log is replayed that far. */
    int64_t exact_from;
    int64_t finished_s; /* by its node's clock */
    /* The time of its name, or above that of all backups before it if a clock was wrong. */
    int64_t order;
};

struct ls_backups {
    struct ls_backup *items; /* oldest first */
    size_t count;
};

/* unusable_too: also those without a record. Free the list in any case. */
enum ls_rc ls_backups_list(const char *store, bool unusable_too, struct ls_backups *out,
                           struct ls_error *err);
/* Into the order in which they were taken. */
void ls_backups_sort(struct ls_backups *list);
/* Gives a new backup its name and its order. It waits while one of these has that name. */
void ls_backups_name_next(const struct ls_backups *list, struct ls_backup *b);
/* Warns of each damaged record. True: that of the newest finished backup is one. */
bool ls_backups_warn(const struct ls_backups *list);
void ls_backups_free(struct ls_backups *list);
/* Adds the position to the record, and writes it. */
enum ls_rc ls_backup_finish(const struct ls_backup *b, struct ls_error *err);

/* False: the record is not valid. */
bool ls_backup_read_position(struct ls_backup *b);
void ls_backup_write_position(const struct ls_backup *b);
/* When the backup began whose name this text begins with; -1 if it is none. */
int64_t ls_backup_name_time(const char *name);
/* It needs the log after this seqno, and from this part on. */
int64_t ls_backup_log_start(const struct ls_backup *b);
size_t ls_backup_first_part(const struct ls_backup *b, const struct ls_log_files *log);

int64_t ls_backup_size(const char *dir);
bool ls_name_ends_with(const char *name, const char *end);

/* Creates the directory if it is missing. One that is new or empty goes to the owner of the data
 * directory, as whom the archiver runs, if the file system allows that. */
enum ls_rc ls_store_make_folder(const char *path, const char *datadir, struct ls_error *err);
/* Waits a second at most. LS_E_BUSY: another process has it. part: "backups" or "log". */
enum ls_rc ls_store_lock(const char *store, const char *part, int *fd, struct ls_error *err);

/* log/state.json, for json_decref(); NULL if it cannot be read. */
json_t *ls_store_archiver_state(const char *store);
/* *out is NULL before, and stays so on an error. */
enum ls_rc ls_store_read_json(const char *dir, const char *name, json_t **out,
                              struct ls_error *err);
enum ls_rc ls_store_write_json(const char *dir, const char *name, const json_t *value,
                               struct ls_error *err);
/* The end of a program's output, for free(); "" if it cannot be read. */
char *ls_store_read_tail(const char *path, size_t most);
/* Prints its last lines on stderr. */
void ls_store_show_output(const char *path);

/* ---- timelines ---- */

/* The logs in an archive. A timeline is one unbroken copy of the log, in DIR/log/NUMBER. The next
 * one begins after a gap, or when the cluster's history has forked from it. */

/* The highest number; 0: dir has none, or is no archive. */
int ls_timeline_newest(const char *dir);
/* For free(). */
char *ls_timeline_dir(const char *dir, int number);

/* The seqno up to which the archiver has reported this timeline; 0 if its report is of another.
 * Read it before the timeline, which then must not end earlier. */
int64_t ls_timeline_reported_end(const char *dir, int number);
/* LS_E_CORRUPT if the archiver has reported a timeline that is missing. */
enum ls_rc ls_timeline_check_newest(const char *dir, struct ls_error *err);
/* LS_E_CORRUPT if a reader that has come to the end is short of that report. */
enum ls_rc ls_timeline_check_end(const struct ls_history *h, int64_t reported,
                                 struct ls_error *err);

/* The position of this index, or the nearest that the log has. */
enum ls_rc ls_timeline_position(const struct ls_log_files *log, uint64_t index,
                                struct ls_log_pos *out, struct ls_error *err);
/* Where the committed log ends. */
enum ls_rc ls_timeline_end(const struct ls_log_files *log, struct ls_log_pos *out,
                           struct ls_error *err);

enum ls_relation {
    LS_RELATION_CONTAINS, /* the log has this position, with the same history */
    LS_RELATION_DIFFERS,  /* it has another entry there */
    LS_RELATION_ENDS_BEFORE,
    LS_RELATION_BEGINS_AFTER,
};
/* Of a node's log or a timeline to a position. */
enum ls_rc ls_timeline_relate(const struct ls_log_files *log, const struct ls_log_pos *pos,
                              enum ls_relation *out, struct ls_error *err);

#endif
