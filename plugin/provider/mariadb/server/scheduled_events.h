/* Keeps this server from running the events of its scheduler. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEDULED_EVENTS_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEDULED_EVENTS_H

/* Makes each enabled event SLAVESIDE_DISABLED, on this server alone, and counts them. The storage
 * engines must be up. Returns the server's error number; 0: none. It can be repeated. */
unsigned ls_scheduled_events_disable(unsigned *count);

#endif
