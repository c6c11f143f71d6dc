/* Writes the archive for a bug report. docs/operating/troubleshooting.md lists its files. It
 * gathers the logs for it, and packs the files. */
#ifndef LS_CTL_CMD_DIAGNOSE_REPORT_H
#define LS_CTL_CMD_DIAGNOSE_REPORT_H

#include "plugin/ctl/cluster/cluster.h"

/* answers: from gather.h, with the logs. Warns of each part that it has to leave out. */
enum ls_rc ls_report_write(const char *path, struct ls_ctl_cluster *c, const json_t *answers,
                           const json_t *diagnosis, struct ls_error *err);

#endif
