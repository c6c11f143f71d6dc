/* Recognizes the row events that the servers' appliers get wrong, so that their origin refuses
 * them. Otherwise all other nodes would fail, and their vote would discard acknowledged commits. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_APPLIER_FAULTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_APPLIER_FAULTS_H

#include "certification/traits/traits.h"
#include "plugin/binlog/table_writes.h"

/* Returns the client's error if the other nodes would fail to apply the event, or would corrupt an
 * index. The text is static. NULL: no such fault is known. */
const char *ls_applier_fault(const struct ls_table_traits *table, const struct ls_row_event *e);

/* Returns why the other nodes would apply the event and get other rows, and what to do instead. The
 * text is static. NULL: no such fault is known. */
const char *ls_applier_difference(const struct ls_table_traits *table,
                                  const struct ls_row_event *e);

#endif
