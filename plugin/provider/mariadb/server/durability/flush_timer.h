/* Shortens innodb_flush_log_at_timeout to a second while a node with a binary log is paused.
 *
 * An rsync donor rotates its binary log in its pause, and the rotation waits for InnoDB's next
 * flush. No commit causes one then, so the SST and the donor's clients would wait for the timer. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_FLUSH_TIMER_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_FLUSH_TIMER_H

#include "plugin/provider/mariadb/server/durability/innodb.h"

/* The server lets one pause run at a time. A SET GLOBAL between the two calls stands. */
void ls_flush_timer_shorten(const struct ls_innodb *innodb);
void ls_flush_timer_restore(const struct ls_innodb *innodb);

#endif
