/* The version and the release series of a MariaDB server, and the paths of the installed one. */
#ifndef LS_CTL_CLI_SERVER_FACTS_H
#define LS_CTL_CLI_SERVER_FACTS_H

#include "plugin/ctl/cli/text.h"

/* ---- versions ---- */

/* The version in the output of `mariadbd --version`, for free(); NULL if it has none. */
char *ls_server_version_in(const char *output);
/* "10.11" of "10.11.19-MariaDB"; "" of other text. */
void ls_server_series_of(const char *version, char *out, size_t size);
/* 1011 for "10.11" and for "10.11.19-MariaDB"; 0 for other text. */
long ls_server_series_number(const char *version);
/* The series of the installed server; "" if there is none. The first call runs the server. */
const char *ls_server_series(void);

/* ---- the installed server's files ---- */

/* Where the installed server has its files. The built-in defaults differ between packages, so it is
 * asked for them. */

/* Returns "datadir", "socket", "pid-file" or "plugin-dir", for free(): from the option files, or
 * else as built into the server. Returns NULL if no server answers. The server runs at most once.
 */
char *ls_server_path(const char *name);
/* The data directory, for free(). Without a server it is one of the usual two. */
char *ls_server_datadir(void);
/* The same for a command that only takes a hint from there, and must be quick. It does not run the
 * server unless both usual directories exist. */
char *ls_server_likely_datadir(void);

#endif
