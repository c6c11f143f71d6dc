/* Sends the session's settings with a transaction whose appliers compute something: generated
 * columns, or the table of a CREATE TABLE ... SELECT (mariadb/formats/settings.h). */
#ifndef LS_PROVIDER_CLIENT_ROW_SETTINGS_H
#define LS_PROVIDER_CLIENT_ROW_SETTINGS_H

#include "wsrep/base/error.h"

struct ls_table_traits;
struct ls_trx;
struct ls_row_event;
struct ls_trx_rows;

/* Notes the settings of the running statement, if the table that it writes needs them. */
void ls_row_settings_note(struct ls_trx *trx, const struct ls_table_traits *table);
/* Does that for a CREATE TABLE ... SELECT, which passes no key before its rows, and commits while
 * its settings are in force. */
void ls_row_settings_note_creation(struct ls_trx *trx, const struct ls_table_traits *table);
/* Puts the settings into the complete write-set. Call it before ls_cascade_times_add(), whose
 * offsets it moves. */
enum ls_rc ls_row_settings_add(struct ls_trx *trx, bool creates_table);

/* ---- date modes ---- */

/* Refuses the rows whose generated columns depend on NO_ZERO_DATE, NO_ZERO_IN_DATE or
 * ALLOW_INVALID_DATES. An applier computes those columns again, and the server clears its sql_mode
 * just before, where no patch reaches. The three flags only matter for a date that the calendar
 * lacks, so all other rows pass. */

/* The running statement has written a row of this table. It may set rows->unsent. */
void ls_date_modes_note(struct ls_trx_rows *rows, const struct ls_table_traits *table);
/* Returns the client's error for the rows of this event, or NULL if they are safe. */
const char *ls_date_modes_refusal(const struct ls_trx_rows *rows,
                                  const struct ls_table_traits *table,
                                  const struct ls_row_event *e);

#endif
