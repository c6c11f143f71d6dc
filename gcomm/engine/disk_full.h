/* Disconnects the node before a disk is full. */
#ifndef LS_ENGINE_DISK_FULL_H
#define LS_ENGINE_DISK_FULL_H

#include "gcomm/engine/internal.h"

/* Threshold for the database's disk: what a fast writer uses until every node has had its turn. */
constexpr uint64_t DISK_LEAST_BYTES = 64 << 20;

/* Returns what is on the disk for which the node has disconnected: "write-set log" or
 * "database". */
const char *engine_disk_full_name(const struct ls_engine *e);
/* Reserves the log's next segment, and disconnects the node if even a purge makes no space for it.
 * Call it at the end of each turn of the loop. */
void engine_disk_full_check_log(struct ls_engine *e);
/* Disconnects the node if the database's disk is low on space, and lets it rejoin once there is
 * enough. */
void engine_disk_full_tick(struct ls_engine *e);
/* Adds a local write-set to those in flight, or takes it out; any thread. */
void engine_disk_full_count(struct ls_engine *e, uint64_t size, bool adds);
/* Whether the log has space for all write-sets in flight, of which the caller's has this size; any
 * thread. */
bool engine_disk_full_admits(const struct ls_engine *e, uint64_t size);
/* Whether the log has these bytes allocated, or its disk has them free. */
bool engine_disk_full_log_fits(const struct ls_engine *e, uint64_t bytes);
/* Whether the entries of this message fit into the log. If not, this node disconnects. */
bool engine_disk_full_entries_fit(struct ls_engine *e, const struct ls_msg *msg);
/* Whether the connected voters have quorum without this node, and one of them holds data.
 * `smaller`: in the configuration that remains once this node has left. */
bool engine_disk_full_others_have_quorum(struct ls_engine *e, bool smaller);

#endif
