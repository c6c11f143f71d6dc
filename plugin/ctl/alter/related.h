/* The tables that foreign keys tie to the altered one. ALTER TABLE locks its parents and children,
 * and a write locks every table that its cascades can reach, so all of these belong to the fence.
 */
#ifndef LS_CTL_ALTER_RELATED_H
#define LS_CTL_ALTER_RELATED_H

#include "plugin/ctl/alter/run.h"

/* An array of [database, table], the altered table first; NULL after a failure. */
json_t *ls_alter_related(struct ls_alter_run *r);

#endif
