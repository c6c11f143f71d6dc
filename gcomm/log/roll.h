/* Ends the active segment, and begins the next. Internal to the log. */
#ifndef LS_LOG_ROLL_H
#define LS_LOG_ROLL_H

#include "gcomm/log/log_internal.h"

/* The context is for free(); NULL: there is none now. */
bool ls_log_is_segment_due(const struct ls_log *log, uint64_t used);
void *ls_log_ask_context(struct ls_log *log, size_t *size);
enum ls_rc ls_log_roll(struct ls_log *log, const void *context, size_t size, struct ls_error *err);

#endif
