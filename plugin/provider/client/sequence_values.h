/* Evaluates NEXTVAL and SETVAL while cluster.transparent is on (rule 67). Each value comes from a
 * range that the cluster has given to this node before. */
#ifndef LS_PROVIDER_CLIENT_SEQUENCE_VALUES_H
#define LS_PROVIDER_CLIENT_SEQUENCE_VALUES_H

struct ls_provider;

void ls_sequence_values_start(struct ls_provider *p);
void ls_sequence_values_stop(void);

#endif
