/* Prints transactions and their rows, as text and as JSON. */
#ifndef LS_CTL_ARCHIVE_HISTORY_DESCRIBE_H
#define LS_CTL_ARCHIVE_HISTORY_DESCRIBE_H

#include "plugin/ctl/archive/history/logged_tables.h"
#include "plugin/ctl/archive/log/changes.h"

/* What `log --json` prints for h->transaction, for json_decref(); NULL on an error. Only the tables
 * that match count. *matches: it changes one of them, or its statement names one. */
enum ls_rc ls_describe_transaction(struct ls_history *h, const struct ls_ctl_list *tables,
                                   json_t **out, bool *matches, struct ls_error *err);
/* That description in a few lines of text. */
void ls_describe_print(const json_t *description);

/* Prints each row of h->transaction. schema is NULL if no server can name the columns. */
enum ls_rc ls_describe_rows(struct ls_history *h, const struct ls_ctl_list *tables,
                            struct ls_schema *schema, struct ls_error *err);
/* What `log show --json` prints for one row, for json_decref(). */
json_t *ls_describe_row(int64_t seqno, enum ls_row_kind kind, const struct ls_table_map *map,
                        const struct ls_value *before, const struct ls_value *after,
                        const struct ls_columns *columns);
/* Adds the bytes of a value of LS_CLASS_BYTES as a query returns them. False: it is corrupt. */
bool ls_describe_bytes(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                       const struct ls_table_column *column);
/* Adds a value as SQL would write it. column is NULL, or one of ls_schema_columns(). */
void ls_describe_value(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                       const struct ls_table_column *column);

#endif
