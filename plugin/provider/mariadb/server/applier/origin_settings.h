/* Makes an applier compute under the settings of a write-set's origin, from the records in its
 * query events (formats/settings.h). It uses only SQL, so it works without patches and in a
 * restore. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_ORIGIN_SETTINGS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_ORIGIN_SETTINGS_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_origin_settings {
    void *copy;
    bool reopens_tables;
};

/* Turns each record into the settings that this thread's connection lacks: a SET STATEMENT before
 * DDL, and a SET before rows. It also adopts the origin's global variables. flags: the
 * write-set's. Points *events to a copy if they have a record. */
[[nodiscard]] struct ls_origin_settings ls_origin_settings_apply(uint32_t flags,
                                                                 wsrep_buf_t *events);
/* Undoes that once the events are applied, and frees the copy. */
void ls_origin_settings_end(struct ls_origin_settings s);

#endif
