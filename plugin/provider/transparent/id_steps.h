/* Decides the step of AUTO_INCREMENT while cluster.transparent is on, by rule 65 (the switch).
 *
 * It is 1, unless a voter lacks the hook for generated ids. Such a node would take another node's
 * row for a duplicate of its own, so all nodes then count in the server's steps, as with the switch
 * off. That voter becomes Synced only when they do. A node with the hook first becomes Synced
 * when it has the reports of the voters. */
#ifndef LS_PROVIDER_TRANSPARENT_ID_STEPS_H
#define LS_PROVIDER_TRANSPARENT_ID_STEPS_H

#include <stdint.h>

struct ls_provider;

/* Gives the server the step that is due. is_on: the switch. It runs SQL. */
void ls_transparent_steps_switch(struct ls_provider *p, bool is_on);
/* Gives the server the step that is due after a change of the members or their reports. It does
 * nothing while the switch is off. */
void ls_transparent_steps_follow(struct ls_provider *p);

/* Whether this node must not become Synced yet. It takes no lock. */
bool ls_transparent_steps_hold_sync(void);

/* The replication engine's tick. Returns true if this node may become Synced now. */
bool ls_transparent_steps_tick(struct ls_provider *p);
/* The replication engine's callback for another node's hint. */
void ls_transparent_steps_hint(void *ctx, uint64_t table);

#endif
