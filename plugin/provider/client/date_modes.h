/* Refuses the rows whose generated columns depend on NO_ZERO_DATE, NO_ZERO_IN_DATE or
 * ALLOW_INVALID_DATES. An applier computes those columns again, and the server clears its sql_mode
 * just before, where no patch reaches. The three flags only matter for a date that the calendar
 * lacks, so all other rows pass. */
#ifndef LS_PROVIDER_CLIENT_DATE_MODES_H
#define LS_PROVIDER_CLIENT_DATE_MODES_H

struct ls_row_event;
struct ls_table_traits;
struct ls_trx_rows;

/* The running statement has written a row of this table. It may set rows->unsent. */
void ls_date_modes_note(struct ls_trx_rows *rows, const struct ls_table_traits *table);
/* Returns the client's error for the rows of this event, or NULL if they are safe. */
const char *ls_date_modes_refusal(const struct ls_trx_rows *rows,
                                  const struct ls_table_traits *table,
                                  const struct ls_row_event *e);

#endif
