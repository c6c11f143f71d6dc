/* Moves the log's files to the newest key while it runs. Internal to the log. */
#ifndef LS_LOG_ROTATE_H
#define LS_LOG_ROTATE_H

#include "gcomm/log/log_internal.h"

/* [W] Moves at most one segment to the newest key. An error has failed the log. */
enum ls_rc ls_rotate_step(struct ls_log *log, struct ls_error *err);

#endif
