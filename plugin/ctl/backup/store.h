/* The directory that backups and the log are kept in:
 *
 *     backups/TIME/data/        a prepared mariabackup
 *     backups/TIME/files.json   its checksums (digest.h)
 *     backups/TIME/backup.json  written last; without it, the backup is unfinished
 *     backups/lock              held while a backup is taken or pruned
 *     log/NUMBER/               the timelines (timelines.h)
 *     log/state.json            what the last archiver reported
 *     log/lock                  held by the one archiver that writes */
#ifndef LS_CTL_BACKUP_STORE_H
#define LS_CTL_BACKUP_STORE_H

#include "gcomm/core/entry.h"
#include "plugin/ctl/frame/command.h"
#include "plugin/ctl/frame/text.h"
#include "wsrep/base/error.h"

#define LS_BACKUP_VERSION 1
#define LS_BACKUP_OUTPUT "mariabackup.txt" /* beside backup.json */
#define LS_STORE_HELP                                                                              \
    "DIR defaults to `archive-dir` in the `[lockstepctl]` group of the option files."

/* archive-dir in the option files, for free(); NULL if it is not set. */
char *ls_store_configured(void);
/* The argument or else that, as an absolute path, for free(). NULL: it has printed the error. */
char *ls_store_choose(const struct ls_ctl_list *arguments);

struct ls_backup {
    char *name, *dir;
    json_t *record;        /* backup.json; NULL: it is unfinished or damaged */
    char *damage;          /* not NULL: why backup.json cannot be read */
    struct ls_log_pos pos; /* of its database in the log. The chain hash proves its history */
    int64_t log_after;     /* streaming transactions that were open need the log after this seqno */
    /* Not below pos.seqno. The database may have a CREATE TABLE ... SELECT up to this seqno, so it
     * is exact only once the log is replayed that far. */
    int64_t exact_from;
    int64_t finished_s;
};

struct ls_backups {
    struct ls_backup *items; /* oldest first */
    size_t count;
};

/* unusable_too: also those without a record. Free the list in any case. */
enum ls_rc ls_backups_list(const char *store, bool unusable_too, struct ls_backups *out,
                           struct ls_error *err);
/* Warns of each damaged record. True: that of the newest finished backup is one. */
bool ls_backups_warn(const struct ls_backups *list);
void ls_backups_free(struct ls_backups *list);
/* Adds the position to the record, and writes it. */
enum ls_rc ls_backup_finish(const struct ls_backup *b, struct ls_error *err);

int64_t ls_backup_size(const char *dir);

/* Waits a second at most. LS_E_BUSY: another process has it. part: "backups" or "log". */
enum ls_rc ls_store_lock(const char *store, const char *part, int *fd, struct ls_error *err);
/* LS_E_NOSPC if these bytes would leave too little for a database on the same disk. */
enum ls_rc ls_store_check_space(const char *dir, uint64_t bytes, struct ls_error *err);

/* For json_decref(); NULL on an error. */
json_t *ls_store_read_json(const char *dir, const char *name, struct ls_error *err);
enum ls_rc ls_store_write_json(const char *dir, const char *name, const json_t *value,
                               struct ls_error *err);
/* The end of a program's output, for free(); "" if it cannot be read. */
char *ls_store_read_tail(const char *path, size_t most);
/* Prints its last lines on stderr. */
void ls_store_show_output(const char *path);

#endif
