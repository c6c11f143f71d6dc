/* Adds up the files that the SST scripts copy: those of the schemas, and the storage engines' own
 * at the top. Binary logs and the write-set log stay behind. */
#include "sst/transport/data_size.h"

#include "wsrep/os/tree.h"

#include <string.h>

#define STAGING_DIR ".sst" /* where mariabackup's script unpacks */
#define DEPTH 2            /* STAGING_DIR/schema/file */

struct sum {
    bool joiner;
    bool redo_log; /* mariabackup sends only the part that is written meanwhile */
    int64_t since_ms;
    uint64_t bytes;
};

static bool begins(const char *name, const char *prefix)
{
    return strncmp(name, prefix, strlen(prefix)) == 0;
}

static bool visit(void *ctx, const struct ls_tree_entry *e)
{
    struct sum *s = ctx;

    if (e->is_dir) {
        return (e->name[0] != '.' && e->name[0] != '#') ||
               (s->joiner && strcmp(e->name, STAGING_DIR) == 0);
    }
    bool copied = e->depth > 0 || begins(e->name, "ibdata") || begins(e->name, "undo") ||
                  begins(e->name, "aria_log") || (s->redo_log && begins(e->name, "ib_logfile"));
    if (copied && e->written_ms >= s->since_ms) {
        s->bytes += e->size;
    }
    return false;
}

uint64_t ls_data_size_to_send(const char *dir, const char *method)
{
    struct sum s = {.redo_log = begins(method, "rsync"), .since_ms = INT64_MIN};

    ls_tree_walk(dir, DEPTH, visit, &s);
    return s.bytes;
}

uint64_t ls_data_size_received(const char *dir, int64_t since_ms)
{
    struct sum s = {.joiner = true, .redo_log = true, .since_ms = since_ms};

    ls_tree_walk(dir, DEPTH, visit, &s);
    return s.bytes;
}
