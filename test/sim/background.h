/* The log's background writes (rule 19): from a large entry on, the tail of a node's log is only in
 * its process until the write ends. Only the profile "large" has them. */
#ifndef LS_SIM_BACKGROUND_H
#define LS_SIM_BACKGROUND_H

#include "test/sim/world.h"

void ls_background_start(struct ls_node *n); /* before the core is made */
void ls_background_appended(struct ls_node *n, const struct ls_entry *e);
/* The newest entry that is in the files. */
uint64_t ls_background_written(const struct ls_node *n);
/* Tells the server of the commit, as far as the log is written. */
void ls_background_commit(struct ls_node *n, uint64_t index);
/* The oracle: no message claims that this node holds an entry that it has not written. */
void ls_background_check_sent(struct ls_node *n, const struct ls_msg *m);
/* Waits for the writes, where the engine does. */
void ls_background_drain(struct ls_node *n);
void ls_background_turn(struct ls_node *n);
/* The process is gone, and with it what it had not written. */
void ls_background_crash(struct ls_node *n);

#endif
