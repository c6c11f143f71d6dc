/* Finds out whether a proxy checks this node, by what the health endpoint reports. Any thread may
 * call these functions. */
#ifndef LS_PROVIDER_STATS_PROXY_CHECKS_H
#define LS_PROVIDER_STATS_PROXY_CHECKS_H

/* Notes one check of /writer. */
void ls_proxy_checks_note(void);
/* Whether such checks have come for about a second, and still do. */
bool ls_proxy_checks_are_steady(void);

#endif
