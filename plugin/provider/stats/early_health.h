/* Lets the status plugin serve its health endpoint while the server starts. The server loads
 * plugins only once it has quorum and its data, which is when the page is needed least. */
#ifndef LS_PROVIDER_STATS_EARLY_HEALTH_H
#define LS_PROVIDER_STATS_EARLY_HEALTH_H

/* Call it now and then from one thread, and with false before the provider is unloaded. */
void ls_early_health_follow(bool starting);

#endif
