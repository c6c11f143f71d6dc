/* Which of the server's errors mean that a TOI statement has changed nothing. */
#ifndef LS_PROVIDER_MARIADB_REFUSALS_H
#define LS_PROVIDER_MARIADB_REFUSALS_H

#include <stdbool.h>

enum ls_refusal {
    LS_REFUSAL_NONE,    /* success, or an error that may follow a change, and that all nodes get */
    LS_REFUSAL_SESSION, /* by the session's locks or account: no applier gets this error */
    LS_REFUSAL_METHOD,  /* of ALTER TABLE, by the session's setting or the statement's own clause */
};

/* writes_rows: the statement is DML, which is TOI for MyISAM and Aria tables. Its triggers and
 * functions can raise any error between two rows. */
enum ls_refusal ls_refusal_of(unsigned error, bool writes_rows);

#endif
