/* Counts certification failures by table. Tables beyond a fixed number are counted as "other". */
#ifndef LS_PROVIDER_CLIENT_CONFLICTS_H
#define LS_PROVIDER_CLIENT_CONFLICTS_H

#include "wsrep/os/thread.h"

#include <stddef.h>
#include <stdint.h>

#define LS_CONFLICTS_NAMES 20 /* a status variable shows 2,048 bytes */
#define LS_CONFLICTS_NAME_SIZE 132

struct ls_conflicts {
    ls_mutex lock;
    uint32_t count;
    uint64_t other;
    struct {
        uint64_t n;
        char name[LS_CONFLICTS_NAME_SIZE];
    } names[LS_CONFLICTS_NAMES];
};

void ls_conflicts_init(struct ls_conflicts *t);
void ls_conflicts_destroy(struct ls_conflicts *t);
/* "": not known, counted as other. Any thread. */
void ls_conflicts_add(struct ls_conflicts *t, const char *name);
/* fn for each name with a count, the other ones as "other"; it must not call into this module. */
void ls_conflicts_each(struct ls_conflicts *t, void (*fn)(void *ctx, const char *name, uint64_t n),
                       void *ctx);

#endif
