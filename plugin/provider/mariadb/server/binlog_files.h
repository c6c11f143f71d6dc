/* Reads the server's binary log files, encrypted ones too. The storage engines must be up. */
#ifndef LS_PROVIDER_MARIADB_SERVER_BINLOG_FILES_H
#define LS_PROVIDER_MARIADB_SERVER_BINLOG_FILES_H

#include "wsrep/base/error.h"

#include <stdbool.h>
#include <stdint.h>

/* A tagged Xid is the seqno plus this. The server's own are seqnos and query ids. */
#define LS_BINLOG_TAG UINT64_C(1000000000000000000)
/* What is added to a query id, so that it is neither a seqno nor a tagged one. */
#define LS_BINLOG_OFFSET (2 * LS_BINLOG_TAG)

struct ls_binlog_place {
    int64_t file; /* the number in its name */
    uint64_t offset;
};

/* True at the first call, and once after each RESET MASTER. On one thread at a time. */
bool ls_binlog_has_new_index(void);
/* The end of the file that the server is writing. */
enum ls_rc ls_binlog_end(struct ls_binlog_place *end, struct ls_error *err);
/* The seqno of the last complete transaction in that file or a later one; in any file if none has
 * that number. 0: there is none.
 *
 * A tagged Xid always counts. Unless the offset is 0, so does a plain one from that place on, until
 * the next start of a server: another process may have written query ids. */
enum ls_rc ls_binlog_last_seqno(struct ls_binlog_place from, int64_t *seqno, struct ls_error *err);

#endif
