/* Reads the last view that the server has stored in its database (contract 2.8). */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_STORED_VIEW_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_STORED_VIEW_H

#include "gcomm/core/message.h"

/* Fills in the view of a lineage that has its position. Only while the storage engine is closed.
 * If there is no such view, count stays 0 and the log says why. */
void ls_stored_view_read(struct ls_lineage *l);
/* The same from the query's output, which it changes: for each member a line with the cluster state
 * UUID, view number, view seqno and member UUID, separated by tabs; then a line "end". */
bool ls_stored_view_parse(char *text, struct ls_lineage *l);

#endif
