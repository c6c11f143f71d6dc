/* The option file of a node that `adopt` takes over. It has the node's names, TLS, the status
 * plugin and the health endpoint. All other settings stay in the operator's files. */
#ifndef LS_CTL_CMD_ADOPT_OPTION_FILE_H
#define LS_CTL_CMD_ADOPT_OPTION_FILE_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/option_edits.h"

struct ls_adopt_file {
    char *text;
    struct ls_option_edits overrides; /* lines that the server reads later, to be commented out */
};

/* A function that returns an exit code has printed why it is not LS_CTL_OK. */

/* Composes the file for the running node, chooses its name, and proves that it takes effect.
 * tls_options: see ls_adopt_tls_options(). */
enum ls_ctl_exit ls_adopt_file_compose(struct ls_adopt_file *f, const struct ls_ctl_node *n,
                                       const struct ls_setup_member *m, const char *tls_options);
/* The same for the file that an interrupted command has written. */
enum ls_ctl_exit ls_adopt_file_reread(struct ls_adopt_file *f);
void ls_adopt_file_show_plan(const struct ls_adopt_file *f, const struct ls_ctl_node *n);
/* The file comes first: it has all that the overriding lines said. */
enum ls_rc ls_adopt_file_write(const struct ls_adopt_file *f, struct ls_error *err);
void ls_adopt_file_free(struct ls_adopt_file *f);

/* The node's SST method can travel over the replication port, and so can stay. */
bool ls_adopt_keeps_sst_method(const struct ls_ctl_node *n);

#endif
