/* How much of the write-set log is kept for other nodes' IST, and its encryption keys. */
#ifndef LS_ENGINE_RETENTION_H
#define LS_ENGINE_RETENTION_H

#include "gcomm/engine/internal.h"

/* Fills in the sizes and keys for opening the log. An error: the key file is in a wrong place. */
enum ls_rc engine_retention_options(const struct ls_engine *e, struct ls_log_options *opt,
                                    struct ls_error *err);
/* At each tick, and once before the first. */
void engine_retention_tick(struct ls_engine *e);

/* What a log of log_bytes may grow or has to shrink to, on this file system. */
uint64_t engine_retention_share(uint64_t log_bytes, uint64_t free_bytes, uint64_t total_bytes,
                                unsigned percent);

#endif
