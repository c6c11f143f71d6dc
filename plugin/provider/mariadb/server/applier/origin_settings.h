/* Makes an applier compute under the settings of a write-set's origin, from the records in its
 * query events (formats/settings.h). It uses only SQL, so it works without patches and in a
 * restore. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_ORIGIN_SETTINGS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_ORIGIN_SETTINGS_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

/* Turns each record into the settings that this thread's connection lacks: a SET STATEMENT before
 * DDL, and a SET before rows. It also adopts the origin's global variables, so call
 * ls_variables_restore() once the events are applied. flags: the write-set's. Points *events to the
 * copy, and returns that for ls_spill_free(). NULL: they have no record. */
void *ls_origin_settings_apply(uint32_t flags, wsrep_buf_t *events);

#endif
