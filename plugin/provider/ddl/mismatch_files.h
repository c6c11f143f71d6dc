/* Keeps the mismatches across a restart: the list in lockstep-mismatches.dat, as JSON, and this
 * node's doubt in a mark of its own, which counts even if it cannot be read. */
#ifndef LS_PROVIDER_DDL_MISMATCH_FILES_H
#define LS_PROVIDER_DDL_MISMATCH_FILES_H

#include "plugin/provider/ddl/rules/mismatches.h"

/* Returns the cluster state UUID that they belong to. position: the database's. A list that cannot
 * be read is logged and left empty, because the other members repeat theirs. */
struct ls_uuid ls_mismatch_files_read(const char *dir, const struct ls_gtid *position,
                                      struct ls_mismatches *out);
/* Fails only if a doubt cannot be recorded. Other failures are logged. */
enum ls_rc ls_mismatch_files_write(const char *dir, const struct ls_uuid *group,
                                   const struct ls_mismatches *all, struct ls_error *err);

#endif
