/* Serves the status socket (wsrep/base/status_socket.h) on a thread of its own. A server that waits
 * for quorum or receives an SST takes no SQL and has loaded no plugin, so only the provider can say
 * what it is doing. Beside it lies the activity socket (plugin/records/activity.h). */
#ifndef LS_PROVIDER_STATS_SOCKET_H
#define LS_PROVIDER_STATS_SOCKET_H

/* Between ls_export_open() and ls_export_close(). A failure is logged, and changes nothing else. */
void ls_status_socket_start(void);
void ls_status_socket_stop(void);

#endif
