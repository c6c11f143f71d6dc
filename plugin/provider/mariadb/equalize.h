/* Makes a client's ALTER TABLE give the same rows on all nodes (fills.h), in plain SQL that is
 * replicated and logged: it completes the statement's text, and sorts its table first. So older
 * members, a restore and an asynchronous replica get the same rows too.
 *
 * Nothing depends on its success, because unsafe.h examines the statement that is then ordered. */
#ifndef LS_PROVIDER_MARIADB_EQUALIZE_H
#define LS_PROVIDER_MARIADB_EQUALIZE_H

#include <stdbool.h>

/* catch_up is called on the client's thread before a table is read. */
void ls_equalize_start(void (*catch_up)(void));

/* Whether this thread applies the binary log of an asynchronous primary. No table is sorted for it:
 * that would take its statement's GTID, and give other numbers than the primary has. */
bool ls_equalize_follows_primary(void);

#endif
