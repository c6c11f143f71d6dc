/* The file with the rows that a repair has replaced or deleted. */
#ifndef LS_CTL_CMD_REPAIR_SAVED_ROWS_H
#define LS_CTL_CMD_REPAIR_SAVED_ROWS_H

#include "plugin/ctl/cli/text.h"
#include "wsrep/base/error.h"

struct ls_repair_saved {
    const char *path;
    int fd;
    uint64_t size; /* of what stays */
};

enum ls_rc ls_repair_saved_create(struct ls_repair_saved *s, struct ls_error *err);
/* Writes and syncs them behind s->size. The caller raises that once a node may have lost them. */
enum ls_rc ls_repair_saved_write(const struct ls_repair_saved *s, const struct ls_ctl_buf *rows,
                                 struct ls_error *err);
/* Removes it if it has no row, and then returns false. */
bool ls_repair_saved_close(struct ls_repair_saved *s);

#endif
