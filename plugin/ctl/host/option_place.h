/* Where the node's option file is: in the last directory that the server's option files include,
 * under a name that sorts after the distribution's files. Once it exists, it is found in any of
 * those directories. */
#ifndef LS_CTL_HOST_OPTION_PLACE_H
#define LS_CTL_HOST_OPTION_PLACE_H

/* The first call asks the server, and must not run beside another. */
const char *ls_setup_settings_path(void);
/* The server's first default file, if none of them includes a directory; otherwise NULL. */
const char *ls_setup_place_lacking(void);
/* For a file that does not exist yet: takes the name that sorts last in its directory. */
void ls_setup_place_last(void);

#endif
