/* Whether a proxy checks this node, by what the health endpoint reports. */
#ifndef LS_PROVIDER_STATS_PROXY_CHECKS_H
#define LS_PROVIDER_STATS_PROXY_CHECKS_H

#include <stdbool.h>

/* Both may be called on any thread. */
void ls_proxy_checks_note(void);
bool ls_proxy_checks_are_steady(void);

#endif
