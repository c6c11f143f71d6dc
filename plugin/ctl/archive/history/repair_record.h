/* The rows of a repair in the write-set log, so that a restore repeats it. Nodes write a repair
 * without replicating it, and later write-sets count on it.
 *
 * After each pause, `repair` orders statements that change nothing and have a comment
 * (plugin/records/barrier.h). They say: at the barrier with this id, the source had exactly these
 * rows under these conditions. That makes the backup of any node right, however its rows were. A
 * pause that has changed nothing gets an empty record, so that a missing one means a crash.
 *
 * Each comment is a byte that is 1 if more statements follow, and a part of the record. That is a
 * series of fields: a letter, a size of four bytes in big endian, and the content. */
#ifndef LS_CTL_ARCHIVE_HISTORY_REPAIR_RECORD_H
#define LS_CTL_ARCHIVE_HISTORY_REPAIR_RECORD_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/compare/row_vote.h"
#include "plugin/records/barrier.h"

/* Adds a table with the source's rows. False: a value does not fit its column. */
bool ls_repair_record_add(struct ls_ctl_buf *record, const json_t *table, bool in_local_zone,
                          const struct ls_repair_pieces *conditions,
                          const struct ls_repair_shape *shape, const struct ls_repair_rows *rows);
/* n replicates DDL. False: see n->error. */
bool ls_repair_record_send(struct ls_ctl_node *n, const char *id, const struct ls_ctl_buf *record);

/* Whether this statement with rows is the last of its record. */
bool ls_repair_record_ends(const struct ls_barrier *part);
/* Finds the record of the barrier at this seqno in a log, which need not be listed. *h is {0} at
 * first, and is for ls_history_close(). LS_E_NOTFOUND: the log has none. */
enum ls_rc ls_repair_record_find(struct ls_history *h, const struct ls_log_files *log,
                                 int64_t seqno, const char *id, struct ls_ctl_buf *record,
                                 struct ls_error *err);
/* Changes the session's time zone. It has had ls_send_format(). False: see n->error. */
bool ls_repair_record_apply(struct ls_ctl_node *n, const struct ls_ctl_buf *record);

#endif
