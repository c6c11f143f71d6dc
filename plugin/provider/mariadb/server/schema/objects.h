/* Reads a TOI statement in the server's character set, to find the definitions that it may change.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_OBJECTS_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_OBJECTS_H

#include "plugin/sql/objects.h"

/* For the events of a TOI write-set. */
void ls_objects_of_events(const void *events, size_t size, const void *note, size_t note_size,
                          ls_object_fn *fn, void *ctx);

#endif
