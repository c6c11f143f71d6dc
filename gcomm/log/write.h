/* Writes entries to the active segment, through the writer's buffer or, if they are large, past
 * it. The layout is at the top of log.c and seal.c. Internal to the log. */
#ifndef LS_LOG_WRITE_H
#define LS_LOG_WRITE_H

#include "gcomm/log/log_internal.h"

constexpr uint32_t LS_LOG_DIRECT_BYTES =
    128 * 1024; /* larger payloads are not copied to the buffer */
#define LS_LOG_PIECES_MAX 16

/* Writes what is buffered, and publishes it. */
enum ls_rc ls_log_write_out(struct ls_log *log, struct ls_error *err);
/* Appends an entry that was checked; if it is encrypted, one below LS_LOG_DIRECT_BYTES. */
enum ls_rc ls_log_write_entry(struct ls_log *log, const struct ls_entry *e,
                              const struct ls_piece *pieces, size_t count, struct ls_error *err);
/* Its steps, for large.c. Each concerns the next entry of the active segment. */
enum ls_rc ls_log_reserve_offset(struct ls_log *log, struct ls_error *err);
enum ls_rc ls_log_allocate(struct ls_log *log, uint64_t bytes, struct ls_error *err);
struct ls_entry_head ls_log_make_head(struct ls_log *log, const struct ls_entry *e);
struct ls_piece ls_log_zeros_behind(const struct ls_segment *s, uint64_t bytes);
void ls_log_publish(struct ls_log *log, uint64_t bytes);
enum ls_rc ls_log_cannot_encrypt(const struct ls_entry *e, struct ls_error *err);

#endif
