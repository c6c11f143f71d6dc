/* Evidence that an SST would take nothing from a database that only this node has (rule 45).
 *
 * The files show what the server never replicates. They cannot show a change to an InnoDB table
 * that bypassed replication. So the mark lockstep-replicated.dat vouches for the past: it is set
 * when the database is the cluster's by definition, and removed before such a change can happen.
 *
 * A server that runs without this provider leaves the mark alone, but rewrites ib_buffer_pool when
 * it shuts down, which a run with --wsrep-recover does not. The mark therefore holds that file's
 * time in place of a seqno, and counts only while the two are equal. */
#ifndef LS_STATE_LOCAL_DATA_H
#define LS_STATE_LOCAL_DATA_H

#include "wsrep/base/error.h"

#include <stdbool.h>

/* LS_OK: every file that mariabackup's script would delete is known to be replicated or
 * dispensable. Otherwise `found` names the first that is not, or that cannot be read. The storage
 * engines must be closed and recovered. */
enum ls_rc ls_local_data_check_files(const char *data_dir, struct ls_error *found);

enum ls_rc ls_local_data_vouch(const char *data_dir, struct ls_error *err);
bool ls_local_data_is_vouched(const char *data_dir);

#endif
