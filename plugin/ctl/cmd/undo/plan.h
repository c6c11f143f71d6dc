/* What an undo takes back, and why it cannot. */
#ifndef LS_CTL_CMD_UNDO_PLAN_H
#define LS_CTL_CMD_UNDO_PLAN_H

#include "plugin/binlog/rows.h"
#include "plugin/ctl/archive/history/logged_tables.h"
#include "plugin/ctl/cmd/undo/spool.h"

enum ls_undo_trait {
    LS_UNDO_PLAIN,
    LS_UNDO_KEY,
    LS_UNDO_STAMP, /* ON UPDATE CURRENT_TIMESTAMP */
    LS_UNDO_GENERATED,
    LS_UNDO_TRAITS
};

/* An expression over the columns of a row. */
struct ls_undo_tie {
    bool *inputs;  /* by column */
    size_t result; /* the generated column; SIZE_MAX for a CHECK constraint */
};

struct ls_undo_table {
    char *db, *name;
    bool taken; /* its rows are taken back; else it is only changed within the range */
    bool has_triggers;
    int64_t first_seqno;
    int64_t rows[3]; /* by enum ls_row_kind */
    uint32_t column_count;
    bool updated[LS_COLUMNS_MAX];
    bool absent[LS_COLUMNS_MAX]; /* from some image */
    bool checked[3]; /* by enum ls_row_kind: some of these rows were changed with foreign_key_checks
                        on */
    /* Such a DELETE or UPDATE had a second table open for writing. The server opens the children of
     * a cascading key so, and logs a table map for each. */
    bool opened_others;

    /* Set by the checks. */
    struct ls_columns columns; /* of ls_schema_columns() */
    uint8_t traits[LS_COLUMNS_MAX];
    bool has[LS_UNDO_TRAITS];
    struct ls_undo_tie *ties;
    size_t tie_count;
    struct ls_ctl_buf guards[3]; /* by enum ls_row_kind: " AND ..." that a row `parent` meets if its
                                    undo changes no child */
};

struct ls_undo_conflicts {
    const char *path; /* NULL: a conflict refuses the undo */
    int fd;
    uint64_t size;
    int64_t count;
};

struct ls_undo_plan {
    int64_t first, last;
    const struct ls_ctl_list *patterns;
    struct ls_undo_table **tables;
    size_t table_count;
    json_t *opened;        /* by the statements that set opened_others: database to table to null */
    bool splits;           /* a transaction is taken back only in part */
    bool has_statement;    /* the range has one, and its refusal has the advice */
    int64_t count;         /* of transactions */
    json_t *transactions;  /* the first few, described */
    struct ls_spool spool; /* records: the seqno, a table map event and a row event */
    json_t *refusals, *warnings; /* strings */
    json_t *sessions;            /* the first few: node, connection, transaction_count, first_seqno,
                                    first_statement */
    json_t *copies; /* for reverse.c: a row's name, and how many more of it there are since */
    bool ignores_cascades;
    int64_t checked_seqno; /* the checks have seen the DDL up to here */
    struct ls_undo_conflicts conflicts;
};

/* Reads the range. A reason to refuse is no error, but is added to p->refusals. */
enum ls_rc ls_undo_plan_read(struct ls_undo_plan *p, const struct ls_source *source,
                             struct ls_error *err);
void ls_undo_plan_free(struct ls_undo_plan *p);

/* NULL: there is none. */
struct ls_undo_table *ls_undo_find_table(const struct ls_undo_plan *p, const char *db,
                                         const char *name);
void ls_undo_refuse(struct ls_undo_plan *p, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
void ls_undo_warn(struct ls_undo_plan *p, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
bool ls_undo_is_refused(const struct ls_undo_plan *p);

#endif
