/* The logs of a bug report, after log_filter.h. */
#ifndef LS_CTL_CMD_DIAGNOSE_LOGS_H
#define LS_CTL_CMD_DIAGNOSE_LOGS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cmd/diagnose/log_filter.h"

/* Returns a filter that knows the provider and the server of this machine, and the cluster's nodes.
 * Warns if it lacks the provider. */
struct ls_log_filter *ls_report_logs_filter(const struct ls_ctl_cluster *c);

/* Adds the provider's latest lines from a node's answer (gather.h). */
void ls_report_logs_of_provider(const struct ls_log_filter *f, const json_t *answer,
                                struct ls_ctl_buf *out);
/* Adds the end of the error log of a node on this machine, which may be stopped. */
enum ls_rc ls_report_logs_of_server(const struct ls_log_filter *f, const struct ls_ctl_node *n,
                                    struct ls_ctl_buf *out, struct ls_error *err);

#endif
