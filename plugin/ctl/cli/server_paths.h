/* Where the installed server has its files. The built-in defaults differ between packages, so it is
 * asked for them. */
#ifndef LS_CTL_CLI_SERVER_PATHS_H
#define LS_CTL_CLI_SERVER_PATHS_H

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
