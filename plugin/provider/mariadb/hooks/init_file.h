/* Takes an init_file that may write away from the server, which would execute it outside
 * replication. The server's main thread reads that file just before it accepts connections. It gets
 * an empty pipe in its place, and so *holds* the clients until the pipe is closed. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_INIT_FILE_H
#define LS_PROVIDER_MARIADB_HOOKS_INIT_FILE_H

#include "plugin/sql/lexer.h"
#include "wsrep/base/error.h"

/* Takes the file if it may write, and fails if this server does not permit that. `option` is the
 * path that the option files give, or "". Call it at init. */
enum ls_rc ls_init_file_take(const char *option, struct ls_error *err);
/* Whether a file was taken, and has yet to run to its end. For any thread. */
bool ls_init_file_is_pending(void);
/* Notes that the server has been told that the node is Synced. */
void ls_init_file_note_synced(void);
bool ls_init_file_was_synced(void);

/* The following are for the one thread that runs a pending file. */

struct ls_sql_text ls_init_file_text(void);
/* Whether the server has come to the file, and so can serve a connection. */
bool ls_init_file_is_due(void);
/* Lets the server accept connections. */
void ls_init_file_admit_clients(void);
/* Does that too, and forgets the file. */
void ls_init_file_end(void);

#endif
