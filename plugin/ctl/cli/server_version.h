/* The version and the release series of a MariaDB server. */
#ifndef LS_CTL_CLI_SERVER_VERSION_H
#define LS_CTL_CLI_SERVER_VERSION_H

#include "plugin/ctl/cli/text.h"

/* The version in the output of `mariadbd --version`, for free(); NULL if it has none. */
char *ls_server_version_in(const char *output);
/* "10.11" of "10.11.19-MariaDB"; "" of other text. */
void ls_server_series_of(const char *version, char *out, size_t size);
/* 1011 for "10.11" and for "10.11.19-MariaDB"; 0 for other text. */
long ls_server_series_number(const char *version);
/* The series of the installed server; "" if there is none. The first call runs the server. */
const char *ls_server_series(void);

#endif
