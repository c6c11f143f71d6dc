/* Words the restore that brings back what a statement has changed, which no undo can. */
#ifndef LS_CTL_CMD_UNDO_RESTORE_ADVICE_H
#define LS_CTL_CMD_UNDO_RESTORE_ADVICE_H

#include "plugin/ctl/archive/log/history.h"
#include "plugin/sql/search.h"

/* Sentences with the command, without the last full stop; for free(). */
char *ls_undo_restore_advice(const struct ls_transaction *t, const struct ls_logged_sql *sql);

#endif
