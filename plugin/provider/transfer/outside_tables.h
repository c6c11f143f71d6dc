/* Takes tables with a DATA DIRECTORY (sst/state/outside.h) through an SST.
 *
 * rsync's script copies only their links, so a donor refuses it. mariabackup fails, hangs or omits
 * the table at a link of Aria, and puts a misplaced target where no link leads, so a donor refuses
 * those too. It copies the other files, but fails at its very end if the joiner has one at InnoDB's
 * path. So the joiner deletes its own targets when the script has deleted their links, and names
 * any other file that is in the way. */
#ifndef LS_PROVIDER_TRANSFER_OUTSIDE_TABLES_H
#define LS_PROVIDER_TRANSFER_OUTSIDE_TABLES_H

#include <stdint.h>

struct ls_provider;

/* Returns 0 if this method can copy this node's tables, or else the negative error that a donor
 * announces. */
int ls_outside_tables_check(const struct ls_provider *p, const char *method);
/* Answers a donor's request as ls_outside_tables_check() does, and logs the tables. */
int ls_outside_tables_check_request(const struct ls_provider *p, const char *method);
/* The cause and the advice, if the error is one of those; otherwise NULL. */
const char *ls_outside_tables_refusal(int64_t error);

/* The rest is for a joiner whose storage engines are closed. This one comes before its script
 * starts, and aborts if a file is in the way. */
void ls_outside_tables_begin(struct ls_provider *p);
/* Repeatedly while the script runs. */
void ls_outside_tables_follow(struct ls_provider *p);
/* After a failed SST. Logs the files that are in the way, and the advice. */
void ls_outside_tables_explain(struct ls_provider *p);
/* Before a complete SST is recorded: syncs the targets. Aborts if only their links have come. */
void ls_outside_tables_end(struct ls_provider *p);

#endif
