/* Disconnects the node before a disk is full. */
#ifndef LS_ENGINE_DISK_FULL_H
#define LS_ENGINE_DISK_FULL_H

#include "gcomm/engine/internal.h"

/* Threshold for the database's disk: what a fast writer uses until every node has had its turn. */
#define DISK_LEAST_BYTES (UINT64_C(64) << 20)

/* What is on the disk for which the node has disconnected. */
const char *engine_disk_full_name(const struct ls_engine *e);
void engine_disk_full_check_log(struct ls_engine *e); /* at the end of each turn */
void engine_disk_full_tick(struct ls_engine *e);
/* Whether the log's disk has space for a write-set of this size. */
bool engine_disk_full_log_fits(const struct ls_engine *e, uint64_t bytes);
/* False: one of these entries does not fit on the log's disk, and this node disconnects. */
bool engine_disk_full_entries_fit(struct ls_engine *e, const struct ls_msg *append);
/* Whether the connected voters have quorum without this node, and one of them holds data.
 * `smaller`: in the configuration that remains once this node has left. */
bool engine_disk_full_others_have_quorum(struct ls_engine *e, bool smaller);

#endif
