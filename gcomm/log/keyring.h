/* The keys in force, and which of them the log's files use. Internal to the log;
 * ls_log_set_keys() and ls_log_describe_keys() are declared in log.h. */
#ifndef LS_LOG_KEYRING_H
#define LS_LOG_KEYRING_H

#include "gcomm/log/log_internal.h"

/* Gives a new segment's header its format, and a wrapped data key if the log is encrypted now. */
enum ls_rc ls_keyring_prepare(struct ls_log *log, struct ls_segment_header *h,
                              struct ls_error *err);
/* ls_log_keys_unwrap() with the keys in force. */
enum ls_rc ls_keyring_unwrap(struct ls_log *log, struct ls_segment_header *h, const char *path,
                             struct ls_error *err);
/* Wraps an unwrapped data key with the newest key. */
enum ls_rc ls_keyring_rewrap(struct ls_log *log, struct ls_segment_header *h, struct ls_error *err);

#endif
