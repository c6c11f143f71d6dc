/* Asks mariadb-backup whether it accepts this machine's option files, as an SST would run it. */
#ifndef LS_CTL_HOST_BACKUP_OPTIONS_H
#define LS_CTL_HOST_BACKUP_OPTIONS_H

/* Runs the program as the owner of the server's socket. Returns its complaint about an option, for
 * free(); NULL if it has none, or cannot be asked. */
char *ls_backup_options_complaint(const char *program, const char *socket);

#endif
