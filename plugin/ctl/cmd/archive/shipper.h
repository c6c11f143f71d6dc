/* lockstepctl archive for a bucket. */
#ifndef LS_CTL_CMD_ARCHIVE_SHIPPER_H
#define LS_CTL_CMD_ARCHIVE_SHIPPER_H

#include "plugin/ctl/archive/history/source.h"

/* name tells the archivers apart. */
enum ls_ctl_exit ls_shipper_run(const char *url, struct ls_source *source, const char *host,
                                const char *name, bool once);

#endif
