/* Which keys the log's files use, and the change to other keys while it runs. Internal to the log;
 * ls_log_set_keys() and ls_log_describe_keys() are declared in log.h. */
#ifndef LS_LOG_ROTATE_H
#define LS_LOG_ROTATE_H

#include "gcomm/log/log_internal.h"

/* Gives a new segment's header its format, and a wrapped data key if the log is encrypted now. */
enum ls_rc ls_rotate_prepare(struct ls_log *log, struct ls_segment_header *h, struct ls_error *err);
/* ls_log_keys_unwrap() with the keys in force. */
enum ls_rc ls_rotate_unwrap(struct ls_log *log, struct ls_segment_header *h, const char *path,
                            struct ls_error *err);
/* [W] Moves at most one segment to the newest key. An error has failed the log. */
enum ls_rc ls_rotate_step(struct ls_log *log, struct ls_error *err);

#endif
