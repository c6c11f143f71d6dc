/* Gives appliers the settings of a statement's session that decide its result, and that the server
 * does not send. They travel in the statement's own events, so a restore from the log has them too.
 * mariadb/server/applier/origin_settings.h is the other side. */
#ifndef LS_PROVIDER_DDL_SESSION_SETTINGS_H
#define LS_PROVIDER_DDL_SESSION_SETTINGS_H

#include <stddef.h>

struct ls_provider;

/* For the statement of this thread's connection. Returns a copy of its events, for free(). zone: as
 * for ls_rewrite_time_zone(); NULL: none. */
void *ls_session_settings_attach(struct ls_provider *p, const void *events, size_t size,
                                 const char *zone, size_t *copy_size);

/* The same for the event of a CREATE TABLE ... SELECT, whose text stays. NULL: no setting can be
 * read. */
void *ls_session_settings_add_record(struct ls_provider *p, const void *events, size_t size,
                                     size_t *copy_size);
/* Returns true, with the client's error set, if no settings would give appliers the same result. */
bool ls_session_settings_refuse(void);

/* For an applier whose server is older than character_set_collations: a copy for free() whose text
 * names the collations that the origin has chosen. NULL: none is needed. */
void *ls_session_settings_spell_out(const void *events, size_t size, size_t *copy_size);

#endif
