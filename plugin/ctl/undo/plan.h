/* What an undo takes back, and why it cannot. */
#ifndef LS_CTL_UNDO_PLAN_H
#define LS_CTL_UNDO_PLAN_H

#include "plugin/binlog/rows.h"
#include "plugin/ctl/history/schema.h"
#include "plugin/ctl/undo/spool.h"

struct ls_undo_table {
    char *db, *name;
    bool taken; /* its rows are taken back; else it is only changed within the range */
    bool has_triggers;
    int64_t first_seqno;
    int64_t rows[3]; /* by enum ls_row_kind */
    uint32_t column_count;
    bool updated[LS_COLUMNS_MAX];
    bool absent[LS_COLUMNS_MAX]; /* from some image */
    json_t *columns;             /* of ls_schema_columns(); set by the checks */
};

struct ls_undo_plan {
    int64_t first, last;
    const struct ls_ctl_list *patterns;
    struct ls_undo_table **tables;
    size_t table_count;
    bool splits;           /* a transaction is taken back only in part */
    int64_t count;         /* of transactions */
    json_t *transactions;  /* the first few, described */
    struct ls_spool spool; /* records: a table map event and a row event */
    json_t *refusals;      /* strings */
};

/* Reads the range. A reason to refuse is no error, but is added to p->refusals. */
enum ls_rc ls_undo_plan_read(struct ls_undo_plan *p, const struct ls_source *source,
                             struct ls_error *err);
void ls_undo_plan_free(struct ls_undo_plan *p);

/* NULL: there is none. */
struct ls_undo_table *ls_undo_find_table(const struct ls_undo_plan *p, const char *db,
                                         const char *name);
void ls_undo_refuse(struct ls_undo_plan *p, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
bool ls_undo_is_refused(const struct ls_undo_plan *p);

#endif
