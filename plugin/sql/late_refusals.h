/* Lists the statements on views, routines and accounts that the server cannot refuse on their
 * origin alone, once it has handed them to the provider. The text may be any bytes.
 *
 * The list follows the server's code behind its WSREP_TO_ISOLATION_BEGIN, in 10.11 to 12.3. It
 * holds for an administrator: a session with READ_ONLY ADMIN and with all privileges on tables and
 * routines, each of them globally. */
#ifndef LS_SQL_LATE_REFUSALS_H
#define LS_SQL_LATE_REFUSALS_H

#include "plugin/records/facts.h"
#include "plugin/sql/head.h"

/* command: the name of the server's counter for it, without "Com_". The text alone does not show
 * that, because the server omits some executable comments. */
enum ls_late_refusal ls_late_refusal_of(const char *command, const struct ls_statement *st);

#endif
