/* Passes the set-up of the backups from an inviter to a joiner, as a JSON object:
 *
 *   options   the values of the inviter's options for the archive and the schedule, by name
 *   files     for each option that names a key, credentials or a CA: the text of that file */
#ifndef LS_CTL_ARCHIVE_STORE_HANDOVER_H
#define LS_CTL_ARCHIVE_STORE_HANDOVER_H

#include "wsrep/base/error.h"

#include <jansson.h>

/* Returns that object, from this machine's option files, for json_decref(). A file that cannot be
 * read is left out. */
json_t *ls_handover_describe(void);
/* Stores the files in dir for that user, unless this machine has them. It replaces no file. Adds
 * the arguments of `backup setup` to the array: none if the inviter has no archive. */
enum ls_rc ls_handover_accept(const json_t *handover, const char *dir, const char *user,
                              json_t *arguments, struct ls_error *err);

#endif
