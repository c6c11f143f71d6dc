/* Keeps mariadb-upgrade from running after an SST that needs none. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_UPGRADE_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_UPGRADE_H

/* Makes the record of the last upgrade true of the files that an SST has brought. */
void ls_upgrade_after_sst(const char *data_dir);

#endif
