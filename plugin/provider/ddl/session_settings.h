/* Gives appliers the settings of a statement's session that decide its result, and that the server
 * does not send. They travel in the statement's own events, so a restore from the log has them too.
 * mariadb/server/applier/origin_settings.h is the other side. */
#ifndef LS_PROVIDER_DDL_SESSION_SETTINGS_H
#define LS_PROVIDER_DDL_SESSION_SETTINGS_H

#include "plugin/provider/ddl/rules/objections.h"
#include "plugin/sql/head.h"
#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

/* For the statement of this thread's connection. Returns a copy of its events, for free(). zone: as
 * for ls_rewrite_time_zone(); NULL: none. path: that of a session which cannot be read here, or
 * NULL. mode_in_force: the sql_mode of its execution, if the events have that of its PREPARE; else
 * NULL. */
void *ls_session_settings_attach(const void *events, size_t size, const char *zone,
                                 const char *path, const uint64_t *mode_in_force,
                                 size_t *copy_size);

/* The same for the event of a CREATE TABLE ... SELECT, whose text stays. NULL: no setting can be
 * read. */
void *ls_session_settings_add_record(const void *events, size_t size, size_t *copy_size);
/* Objects to a client's statement if no settings would give appliers the same result. */
void ls_session_settings_examine(const struct ls_sql_text *own, const struct ls_statement *head,
                                 struct ls_ddl_objections *o);

/* For an applier whose server is older than character_set_collations: a copy for free() whose text
 * names the collations that the origin has chosen. NULL: none is needed. */
void *ls_session_settings_spell_out(const void *events, size_t size, size_t *copy_size);
/* For an applier that may take utf8 for another character set than the origin of a view or a stored
 * program has: points *events to a copy that is parsed as there, and returns that for free(). NULL:
 * none is needed. Call it last, because the copy hides the statement. */
void *ls_session_settings_adopt_utf8(wsrep_buf_t *events);

#endif
