/* Reads the server's binary log files, encrypted ones too. The storage engines must be up. */
#ifndef LS_PROVIDER_MARIADB_SERVER_BINLOG_FILES_H
#define LS_PROVIDER_MARIADB_SERVER_BINLOG_FILES_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* A tagged Xid is the seqno plus this. The server's own are seqnos and query ids. */
#define LS_BINLOG_TAG UINT64_C(1000000000000000000)

/* The number in the name of the file that the server is writing. */
enum ls_rc ls_binlog_current_file(int64_t *number, struct ls_error *err);
/* The seqno of the last complete transaction with a tagged Xid (binlog.h), in the file with that
 * number or a later one; in any file if none has that number. 0: there is none. */
enum ls_rc ls_binlog_last_tagged(int64_t from_number, int64_t *seqno, struct ls_error *err);

#endif
