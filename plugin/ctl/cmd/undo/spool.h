/* A stack of records in a temporary file, since rows are taken back in reverse order and may not
 * fit in memory. The file has no name, and is encrypted with a key that only this process has. */
#ifndef LS_CTL_CMD_UNDO_SPOOL_H
#define LS_CTL_CMD_UNDO_SPOOL_H

#include "plugin/ctl/cli/text.h"
#include "wsrep/os/cipher.h"

struct ls_spool {
    int fd;
    struct ls_cipher *cipher; /* NULL: it is not open */
    uint64_t size;
};

enum ls_rc ls_spool_open(struct ls_spool *s, struct ls_error *err);
void ls_spool_close(struct ls_spool *s);
/* Overwrites the record. Nothing is pushed after a pop. */
enum ls_rc ls_spool_push(struct ls_spool *s, struct ls_ctl_buf *record, struct ls_error *err);
/* s->size must not be 0. */
enum ls_rc ls_spool_pop(struct ls_spool *s, struct ls_ctl_buf *record, struct ls_error *err);

#endif
