/* Logs the progress of other nodes' ISTs on the leader, whose log serves them. */
#ifndef LS_PROVIDER_TRANSFER_IST_SENDER_H
#define LS_PROVIDER_TRANSFER_IST_SENDER_H

struct ls_provider;

/* On the replication engine's thread. */
void ls_ist_sender_once_a_second(struct ls_provider *p);

#endif
