/* The binary log events of a transaction, one at a time, in one plain form whatever their origin's
 * settings were: without checksums, compression, format descriptions and GTIDs, and without
 * savepoints and what was rolled back to them.
 *
 * Rows come as whole statements: table maps, then row events of which the last has
 * LS_ROWS_STATEMENT_END, and nothing in between. A server keeps the maps until that flag, and the
 * next transaction may use their ids for other tables. An annotation need not have rows. */
#ifndef LS_CTL_ARCHIVE_LOG_CHANGES_H
#define LS_CTL_ARCHIVE_LOG_CHANGES_H

#include "plugin/binlog/rows.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/records/change_rule.h"
#include "wsrep/writeset/writeset.h"

struct ls_change {
    struct ls_binlog_event event;
    /* For a row event; otherwise map is NULL. */
    const struct ls_table_map *map;
    struct ls_binlog_event map_event;
    struct ls_rows rows;
    /* For a query event, and the statement that row events are annotated with; otherwise NULL. */
    const char *text;
    size_t text_size;
    const char *db; /* a query's default database, or "" */
};
typedef enum ls_rc ls_change_fn(void *ctx, const struct ls_change *c, struct ls_error *err);

/* An error if the log lacks the beginning of h->transaction. */
enum ls_rc ls_changes_check_whole(const struct ls_history *h, struct ls_error *err);
/* The event is the annotation of a DELETE HISTORY. */
bool ls_changes_deletes_history(const struct ls_binlog_event *e);

/* Calls fn for each event of h->transaction, until an error. */
enum ls_rc ls_changes_each(struct ls_history *h, ls_change_fn *fn, void *ctx, struct ls_error *err);

/* CREATE TABLE ... LIKE a temporary table is ordered behind a statement that creates that table,
 * which an applier drops afterwards. For that statement: the table's name as it is written there,
 * with its size. Otherwise NULL. */
const char *ls_changes_temporary_table(const struct ls_transaction *t, const struct ls_change *c,
                                       size_t *size);

/* An error for an online or fenced change (rule 39) whose statement the log lacks. */
enum ls_rc ls_changes_check_replayable(const struct ls_transaction *t, struct ls_error *err);

struct ls_record_summary {
    enum ls_change_record_kind kind; /* 0: the write-set is no record of rule 39 */
    int64_t begun;                   /* the seqno of its BEGIN */
    bool has_statement;
};
/* For the write-set that the reader has just come to. */
enum ls_rc ls_changes_read_record(struct ls_log_reader *r, const struct ls_entry *e,
                                  struct ls_record_summary *out, struct ls_error *err);

/* ---- for history.c ---- */

/* Reads a write-set up to its events. LS_E_PROTO: it is malformed. */
enum ls_rc ls_changes_read_header(struct ls_log_reader *r, const struct ls_entry *e,
                                  struct ls_ws_header *out, uint32_t *data_size,
                                  struct ls_error *err);
/* Checks the transaction's parts, and fills in what its events say. */
enum ls_rc ls_changes_survey(struct ls_log_reader *r, struct ls_transaction *t,
                             struct ls_error *err);

#endif
