/* Has an applier write a TOI statement to the binary log, under the cluster's GTID, without
 * executing it. The server has no call for that. So it gets a stand-in of the same length, which
 * does nothing but raise a note and log itself; at the note, the real text replaces it. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_LOG_ONLY_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_LOG_ONLY_H

#include <stddef.h>

/* The server's Internal_error_handler, and the two texts. */
struct ls_log_only {
    const void *functions;
    void *outer;
    void *connection;
    char *text;
    size_t length;
    bool replaced;
    void *events; /* to be applied in place of the statement */
    size_t size;
};

/* Around the apply callback, on its thread. event: the data of a TOI write-set. The end
 * returns whether the server has had the real text to log. */
void ls_log_only_begin(struct ls_log_only *l, const void *event, size_t size);
bool ls_log_only_end(struct ls_log_only *l);

#endif
