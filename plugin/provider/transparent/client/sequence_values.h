/* Evaluates NEXTVAL and SETVAL while cluster.transparent is on; see rule 67 (sequences). Each value
 * comes from a range that the cluster has given to this node before (transparent/rules/ranges.h).
 */
#ifndef LS_PROVIDER_TRANSPARENT_CLIENT_SEQUENCE_VALUES_H
#define LS_PROVIDER_TRANSPARENT_CLIENT_SEQUENCE_VALUES_H

struct ls_provider;

/* Has the server's NEXTVAL and SETVAL ask this provider. */
void ls_sequence_values_start(struct ls_provider *p);
/* Leaves both functions to the server again. */
void ls_sequence_values_stop(void);

#endif
