/* Keeps the differences in definitions across a restart of all nodes, in lockstep-differences.dat.
 * It only says what to show and to read again, so no decision about data rests on it. */
#ifndef LS_PROVIDER_DDL_DIFFERENCE_FILE_H
#define LS_PROVIDER_DDL_DIFFERENCE_FILE_H

#include "plugin/provider/ddl/rules/comparisons.h"

/* Adds them to `all`, and returns the cluster state UUID that they belong to. A file that cannot be
 * read is logged, because the other members repeat theirs. */
struct ls_uuid ls_difference_file_read(const char *dir, struct ls_comparisons *all);
/* The file's content, for free(). NULL: there are no differences. */
char *ls_difference_file_text(const struct ls_comparisons *all, const struct ls_uuid *group);
/* Removes the file if text is NULL. A failure is logged. */
void ls_difference_file_write(const char *dir, const char *text);

#endif
