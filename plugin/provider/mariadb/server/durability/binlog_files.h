/* Reads the server's binary log files, encrypted ones too. The storage engines must be up. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_BINLOG_FILES_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_BINLOG_FILES_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* A tagged Xid is the seqno plus this. The server's own are seqnos and query ids. */
#define LS_BINLOG_TAG UINT64_C(1000000000000000000)
/* What is added to a query id, so that it is neither a seqno nor a tagged one. */
#define LS_BINLOG_OFFSET (2 * LS_BINLOG_TAG)

struct ls_binlog_place {
    int64_t file; /* the number in its name */
    uint64_t offset;
};

enum ls_binlog_change {
    LS_BINLOG_SAME,
    LS_BINLOG_OTHER_FILES, /* after a rotation or a purge */
    LS_BINLOG_RESET,       /* after RESET MASTER, and at the first call */
};
/* Returns how the index has changed since the last call. Only one thread at a time may call it. */
enum ls_binlog_change ls_binlog_take_change(void);
/* Finds the end of the file that the server is writing. */
enum ls_rc ls_binlog_end(struct ls_binlog_place *end, struct ls_error *err);
/* Puts all that the server has written on the disk. */
enum ls_rc ls_binlog_sync(struct ls_error *err);

/* Gives this file a second name, under which ls_binlog_last_seqno() finds it after a purge. */
enum ls_rc ls_binlog_link(int64_t number, struct ls_error *err);
/* Removes the second names of all files but this one. The number 0 spares none, and also works
 * without log_bin. */
void ls_binlog_unlink_others(const char *data_dir, int64_t number);

enum ls_binlog_xids { LS_XIDS_UNSEEN, LS_XIDS_KNOWN, LS_XIDS_OTHER };
/* Returns whether the Xid events from this place on have the known format, and moves the place
 * behind what was read. */
enum ls_binlog_xids ls_binlog_probe(struct ls_binlog_place *from);

struct ls_binlog_found {
    int64_t seqno;         /* 0: none */
    struct ls_error doubt; /* why a later seqno may have been logged too; LS_OK: none was */
    bool has_link;         /* the first file has a second name, which 0.6.0 did not give it */
};
/* Finds the seqno of the last complete transaction in that file or a later one; in any file if none
 * has that number.
 *
 * A tagged Xid always counts. Unless the offset is 0, so does an untagged one from that place on,
 * until the next start of a server: another process may have written query ids. */
struct ls_binlog_found ls_binlog_last_seqno(struct ls_binlog_place from);

#endif
