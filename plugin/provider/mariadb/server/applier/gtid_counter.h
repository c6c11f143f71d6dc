/* Corrects the server's counter of GTIDs, because all nodes must draw equally many. The server
 * draws one at each execution of a TOI statement, also if that fails and is repeated, and only one
 * for a group of write-sets. Change it only in the commit order, where no other thread draws one.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_GTID_COUNTER_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_GTID_COUNTER_H

#include <stdint.h>

struct ls_gtid_counter {
    bool is_known; /* false: it cannot be read from this server */
    uint64_t drawn, committed;
};

/* Returns the server's counter of GTIDs, as it is now. */
struct ls_gtid_counter ls_gtid_counter_read(void);
/* Sets the counter to a value that was read, and is known. */
void ls_gtid_counter_restore(const struct ls_gtid_counter *c);
/* Whether the next function works. */
bool ls_gtid_counter_can_draw(void);
/* Draws the GTIDs of all members but the last, whose GTID the server draws next. */
void ls_gtid_counter_draw_for_group(unsigned members);

#endif
