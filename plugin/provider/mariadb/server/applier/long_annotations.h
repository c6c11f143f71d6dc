/* Shortens or removes the statement texts of a write-set, where an applier must not keep them.
 *
 * An applier copies the rows, but leaves a statement's annotation in the write-set (trap 43). With
 * log_bin it passes a long one straight to write(), which fails if the kernel cannot read that
 * memory (wsrep/os/paged.h). And it keeps the annotation as its query unless the rows behind it
 * succeed. A node that cannot end that query, as without patches, presents no annotation. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_LONG_ANNOTATIONS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_LONG_ANNOTATIONS_H

#include "wsrep/api/wsrep_api.h"

/* Points *events to a copy without annotations, or in which each long one ends early with three
 * dots, and returns that for ls_spill_free(). NULL: the events can be applied as they are. */
void *ls_long_annotations_cut(wsrep_buf_t *events);

#endif
