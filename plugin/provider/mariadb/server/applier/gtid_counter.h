/* Takes back the GTID of a TOI statement that has failed and is executed again. The server draws
 * one at each execution, and all nodes must draw equally many. Call these only while the statement
 * is in the commit order, where no other thread draws one. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_GTID_COUNTER_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_GTID_COUNTER_H

#include <stdbool.h>
#include <stdint.h>

struct ls_gtid_counter {
    bool is_known; /* false: it cannot be read from this server */
    uint64_t drawn, committed;
};

/* Returns the server's counter of GTIDs, as it is now. */
struct ls_gtid_counter ls_gtid_counter_read(void);
/* Sets the counter to a value that was read, and is known. */
void ls_gtid_counter_restore(const struct ls_gtid_counter *c);

#endif
