/* The logs in an archive. A timeline is one unbroken copy of the log, in DIR/log/NUMBER. The next
 * one begins after a gap, or when the cluster's history has forked from it. */
#ifndef LS_CTL_ARCHIVE_STORE_TIMELINES_H
#define LS_CTL_ARCHIVE_STORE_TIMELINES_H

#include "gcomm/log/reader.h"
#include "plugin/ctl/archive/log/history.h"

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
