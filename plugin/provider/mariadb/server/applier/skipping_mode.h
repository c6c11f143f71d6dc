/* Refuses a wsrep_mode of MariaDB 12 under which appliers neither check foreign keys nor cascade
 * while wsrep_ready is off. That includes each IST, so children would silently stay. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_SKIPPING_MODE_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_SKIPPING_MODE_H

#define LS_SKIPPING_MODE "APPLIER_SKIP_FK_CHECKS_IN_IST"

/* Turns the mode off if it is on. Call it before each write-set. On a node without patches,
 * abi/mirror.h does that by SQL. */
void ls_skipping_mode_refuse(void);
/* Logs that it was turned off. */
void ls_skipping_mode_report(void);

#endif
