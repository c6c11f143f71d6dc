/* Shortens the statement texts of a write-set that the kernel cannot read (wsrep/os/paged.h).
 *
 * An applier copies the rows, but leaves a statement's annotation in the write-set (trap 43). With
 * log_bin it passes a long one straight to write(), which would fail at every attempt. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_LONG_ANNOTATIONS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_LONG_ANNOTATIONS_H

#include "wsrep/api/wsrep_api.h"

/* Points *events to a copy in which each long annotation ends early, with three dots, and returns
 * that for ls_spill_free(). NULL: the events can be applied as they are. */
void *ls_long_annotations_cut(wsrep_buf_t *events);

#endif
