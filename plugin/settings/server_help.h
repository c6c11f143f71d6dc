/* Reads the output of `mariadbd --help --verbose`, which says what the server makes of its options.
 */
#ifndef LS_SETTINGS_SERVER_HELP_H
#define LS_SETTINGS_SERVER_HELP_H

#include <jansson.h>

/* Returns an object with names such as "wsrep-on", for json_decref(), and changes the text. An
 * option without a value has "". NULL: the text lists no values. */
json_t *ls_server_help_values(char *text);

#endif
