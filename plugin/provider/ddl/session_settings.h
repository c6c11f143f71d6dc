/* Gives appliers the settings of a TOI statement's session that decide its result, and that the
 * server does not send. They travel in the statement's own events, in forms that every server
 * reads. So they need no cluster format, and a restore from the log has them too. */
#ifndef LS_PROVIDER_DDL_SESSION_SETTINGS_H
#define LS_PROVIDER_DDL_SESSION_SETTINGS_H

#include <stddef.h>

struct ls_innodb;

/* For the statement of this thread's connection. Returns a copy of its events, for free(). zone: as
 * for ls_rewrite_time_zone(); NULL: none. */
void *ls_session_settings_attach(const struct ls_innodb *innodb, const void *events, size_t size,
                                 const char *zone, size_t *copy_size);

/* For an applier whose server is older than character_set_collations: a copy for free() whose text
 * names the collations that the origin has chosen. NULL: none is needed. */
void *ls_session_settings_spell_out(const void *events, size_t size, size_t *copy_size);

#endif
