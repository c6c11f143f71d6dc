/* Converts the tables of a single server to InnoDB, all or none. A *trial* comes first: a server
 * creates each table as InnoDB in a database of ours, outside its binary log, and drops it again.
 * `tables` is a result of ls_other_engines_find(). */
#ifndef LS_CTL_SCHEMA_CONVERSION_H
#define LS_CTL_SCHEMA_CONVERSION_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/check.h"

struct ls_conversion_trial {
    struct ls_ctl_node *source; /* has the tables */
    struct ls_ctl_node *judge;  /* runs the trial; it may be the source */
    bool with_rows; /* the judge is the source and is local: also copy the rows, and check the disk
                     */
};

/* Reports as an error all that keeps a table from being converted, and sets its member "blocked".
 */
void ls_conversion_try(struct ls_doctor *d, const struct ls_conversion_trial *t, json_t *tables);

/* Waits until the server has finished what an interrupted command has left it to do. Later commands
 * wait for this session. */
bool ls_conversion_lock(struct ls_ctl_node *n);

/* Converts them in one statement, which the server finishes or takes back also without us.
 * `outcome` ends the message of a failure. */
enum ls_ctl_exit ls_conversion_run(struct ls_ctl_node *n, const json_t *tables,
                                   const char *outcome);

#endif
