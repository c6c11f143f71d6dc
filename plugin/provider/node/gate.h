/* The gate at which the delivery thread stops while the node is paused. */
#ifndef LS_PROVIDER_NODE_GATE_H
#define LS_PROVIDER_NODE_GATE_H

struct ls_provider;

/* [D] Waits while the gate is closed. False: the node is leaving meanwhile, and its database
 * must stay unchanged to the end, because the lock on it lasts as long as the connection that
 * holds it. */
bool ls_gate_pass(struct ls_provider *p);
/* Whether ls_gate_pass() may have anything to do. */
bool ls_gate_is_closed(struct ls_provider *p);
/* Closes the gate during a mysqldump SST, which reads the tables one after the other. */
void ls_gate_for_dump(struct ls_provider *p, bool on);
/* A BF-aborted transaction or a vote now needs delivery to continue. */
void ls_gate_resume(struct ls_provider *p);
/* That need has ended. */
void ls_gate_recheck(struct ls_provider *p);

#endif
