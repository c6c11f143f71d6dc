/* Keeps a starting server from deleting binary logs until its node has the shared settings. The
 * cluster may keep them for longer than this node knows. One thread at a time. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_BINLOG_EXPIRY_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_BINLOG_EXPIRY_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

#include <jansson.h>

/* Call it at init. It does nothing without patches, a binary log or an expiry. */
void ls_binlog_expiry_suspend(void);
/* Any thread. */
bool ls_binlog_expiry_is_suspended(void);
/* Puts the server's own expiry into the result of ls_globals_read(). */
void ls_binlog_expiry_correct(json_t *values);
/* Gives the server its own expiry back, unless it has got another. With a session, it then deletes
 * the logs that have expired, as the start would have. */
void ls_binlog_expiry_resume(struct ls_own_session *s);

#endif
