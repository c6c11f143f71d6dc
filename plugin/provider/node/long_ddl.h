/* Reports a TOI statement that has run for some seconds. All later commits wait for it, on every
 * node. Only its keywords and its table are shown: its text may hold a password. */
#ifndef LS_PROVIDER_NODE_LONG_DDL_H
#define LS_PROVIDER_NODE_LONG_DDL_H

#include <stdint.h>

#define LS_LONG_DDL_US 3000000
#define LS_LONG_DDL_ADVICE "For a large table that is not built ahead, try lockstepctl alter"

struct ls_provider;

/* Reports the beginning and the end of a long DDL statement. Call it with each sample of stall.h:
 * `seqno` has been the next to finish for waited_us, and waits for a lock of the connection
 * `holder`, unless that is 0. */
void ls_long_ddl_sample(struct ls_provider *p, int64_t seqno, int64_t waited_us,
                        unsigned long holder);

#endif
