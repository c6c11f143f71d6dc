/* Keeps DROP VIEW IF EXISTS from succeeding on a node that cannot read the view's file. The server
 * takes such a file for a table's, and leaves it with a warning. */
#ifndef LS_PROVIDER_DDL_UNREAD_VIEWS_H
#define LS_PROVIDER_DDL_UNREAD_VIEWS_H

#include "wsrep/api/wsrep_api.h"

/* Whether these events have that statement, and one of its files cannot be read now. */
bool ls_unread_views_are_dropped(wsrep_buf_t events);
/* Returns a copy of such events without IF EXISTS, for free(). It fails for a local reason, and so
 * is repeated. NULL: the events can be applied as they are. */
void *ls_unread_views_insist(wsrep_buf_t events, size_t *size);

#endif
