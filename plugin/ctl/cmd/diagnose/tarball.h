/* Builds a compressed tar archive of small text files in memory. */
#ifndef LS_CTL_CMD_DIAGNOSE_TARBALL_H
#define LS_CTL_CMD_DIAGNOSE_TARBALL_H

#include "plugin/ctl/cli/text.h"

/* The name has fewer than 100 bytes. */
void ls_tarball_add(struct ls_ctl_buf *tar, const char *name, const char *text);
/* Ends the archive, and writes it to a new file that only its owner can read. A failure leaves no
 * file behind. */
enum ls_rc ls_tarball_write(struct ls_ctl_buf *tar, const char *path, struct ls_error *err);

#endif
