/* Reduces a log to the programs' own words. An error log can contain rows and statements anywhere,
 * so nothing is copied that is not known to be something else.
 *
 * A message is matched against the format strings in the programs' files. The format's words and
 * numbers stay. A text that was filled in stays if it is a known name, is filtered in turn if it is
 * a message of the provider, and otherwise becomes "?". Pure functions. */
#ifndef LS_CTL_CMD_DIAGNOSE_LOG_FILTER_H
#define LS_CTL_CMD_DIAGNOSE_LOG_FILTER_H

#include "plugin/ctl/cli/text.h"

struct ls_log_filter;

struct ls_log_filter *ls_log_filter_new(void);
void ls_log_filter_free(struct ls_log_filter **f);

/* Learns the format strings in the bytes of a program. is_own: it is the provider, whose other
 * strings, such as the names of states and source files, count as known names. */
void ls_log_filter_learn(struct ls_log_filter *f, const char *bytes, size_t size, bool is_own);
void ls_log_filter_add_name(struct ls_log_filter *f, const char *name);

/* Adds what may be shown of one message. */
void ls_log_filter_message(const struct ls_log_filter *f, const char *text, struct ls_ctl_buf *out);
/* The same for the lines of an error log, which it modifies. A line without the server's time and
 * level is left out, unless it is a frame of a stack trace. */
void ls_log_filter_lines(const struct ls_log_filter *f, char *lines, struct ls_ctl_buf *out);

#endif
