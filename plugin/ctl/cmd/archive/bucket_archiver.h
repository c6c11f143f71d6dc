/* lockstepctl archive for a bucket. */
#ifndef LS_CTL_CMD_ARCHIVE_BUCKET_ARCHIVER_H
#define LS_CTL_CMD_ARCHIVE_BUCKET_ARCHIVER_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/store/store.h"

/* name tells the archivers apart. */
enum ls_ctl_exit ls_bucket_archiver_run(const char *url, struct ls_source *source, const char *host,
                                        const char *name, bool once);

/* For both archivers: why the node's log cannot begin a timeline (damage may be NULL), or continue
 * one that ends at that seqno; and the result of --once. */
enum ls_rc ls_archiver_lacks_backup(const struct ls_backup *b, const char *damage,
                                    struct ls_error *err);
enum ls_rc ls_archiver_explain_break(enum ls_relation relation, int64_t end,
                                     const struct ls_log_files *log, struct ls_error *err);
enum ls_ctl_exit ls_archiver_report(enum ls_rc rc, const struct ls_error *err, int64_t seqno,
                                    int timeline);

#endif
