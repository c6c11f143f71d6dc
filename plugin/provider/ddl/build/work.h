/* What the origin's client and an applier do alike while their thread builds a table. */
#ifndef LS_PROVIDER_DDL_BUILD_WORK_H
#define LS_PROVIDER_DDL_BUILD_WORK_H

#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/mariadb/hooks/table_build.h"

/* Returns why this node cannot build the note's first table now, as a static text; NULL if it can.
 */
const char *ls_build_work_obstacle(struct ls_provider *p, wsrep_buf_t note);

/* Keeps writers off the tables that the server leaves open to them, until the statement has ended;
 * with `locks_table`, off the built one too. Call it while the statement is still in the order. */
void ls_build_work_begin(struct ls_provider *p, struct ls_build *b, enum ls_build_way way,
                         bool locks_table);
/* From here on other threads can kill the statement. Reports that it works. */
void ls_build_work_leave(struct ls_provider *p, struct ls_build *b, bool stops_writers);
uint64_t ls_build_work_backlog(struct ls_provider *p, struct ls_build *b);
/* Stops other threads from killing the statement. Call it when that is in the order again, or has
 * failed. */
void ls_build_work_end(struct ls_provider *p, struct ls_build *b);

#endif
