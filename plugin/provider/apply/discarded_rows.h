/* Reads a write-set that a vote has discarded from the files of the write-set log, and saves its
 * transaction as an excerpt (gcomm/log/copy.h). It needs no connection to the cluster. */
#ifndef LS_PROVIDER_APPLY_DISCARDED_ROWS_H
#define LS_PROVIDER_APPLY_DISCARDED_ROWS_H

#include "gcomm/core/config.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "wsrep/base/error.h"

struct ls_record;

struct ls_discarded_commit {
    int64_t seqno; /* of the write-set that commits */
    struct ls_uuid origin;
    uint64_t incarnation, trx_id;
    bool streamed; /* that write-set is not the transaction's first */
    char node[LS_NAME_SIZE];
    char what[LS_SUMMARY_SIZE];
};

struct ls_discarded_log {
    const char *dir, *key_file;
    bool encrypts; /* new files need the newest key */
};

/* Returns the seqno on which this record reports an error of its own sender, or 0. */
int64_t ls_discarded_error_in(const struct ls_record *r);

/* Whether the log has such a report by the process that wrote the commit. Its client then got an
 * error. False also if the log cannot be read. */
bool ls_discarded_failed_on_origin(const struct ls_discarded_log *log,
                                   const struct ls_discarded_commit *c);

/* Writes all write-sets of the transaction to `path`, durably, and corrects c->node and c->what by
 * them. LS_E_NOTFOUND: the log lacks one. No file remains after an error. */
enum ls_rc ls_discarded_save_rows(const struct ls_discarded_log *log, struct ls_discarded_commit *c,
                                  const char *path, struct ls_error *err);

#endif
