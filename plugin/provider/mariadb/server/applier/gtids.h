/* Keeps the server's GTIDs equal on all nodes. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_GTIDS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_GTIDS_H

#include <stdint.h>

struct ls_own_session;

/* ---- the counter ---- */

/* Corrects the server's counter of GTIDs, because all nodes must draw equally many. The server
 * draws one at each execution of a TOI statement, also if that fails and is repeated, and only one
 * for a group of write-sets. Change it only in the commit order, where no other thread draws one.
 */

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

/* ---- the start ---- */

/* Gives a starting server the cluster's GTID domain and the counter of that domain, by SQL. */

/* Call it after the server's first view, before any write-set. If it cannot set the counter, it
 * leaves the domain alone, which would repeat GTIDs, and logs what to do. */
void ls_gtid_resume(struct ls_own_session *s, uint32_t domain);

#endif
