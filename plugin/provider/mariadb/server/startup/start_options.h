/* The options with which this server was started, from its command line and its option files. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_START_OPTIONS_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_START_OPTIONS_H

#include <stddef.h>

/* Returns the command line, one argument a line, for free(). NULL: it cannot be read. */
char *ls_start_options_of_command(void);

/* Copies the last value of an option from such lines. The name is in lower case, with "-". An
 * option without a value gives "ON", and one with "skip-" or "disable-" before it "OFF". False: it
 * is not there. */
bool ls_start_option_find(const char *lines, const char *name, char *out, size_t size);
/* Whether the option is there, and is neither off nor 0. */
bool ls_start_option_is_on(const char *lines, const char *name);
/* Copies the name of the first option that filters the binary log, or the replication of every
 * source and so the appliers too. False: there is none. */
bool ls_start_option_find_filter(const char *lines, char *out, size_t size);

#endif
