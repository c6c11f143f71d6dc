/* lockstep-fulltext.dat has InnoDB's id of each table, one a line. While there is one, a thread
 * looks the ids up after each DDL statement: a rebuilt table has a new id. */
#include "plugin/provider/recovery/fulltext.h"

#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/provider/mariadb/server/schema/fulltext.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t FILE_MAX = (size_t)1 << 24;
constexpr size_t LINE_SIZE = 22;
constexpr int64_t POLL_US = 200'000;

struct list {
    uint64_t *ids;
    size_t count;
    char repair[LS_FULLTEXT_REPAIR_SIZE];
};

static ls_mutex updating = LS_MUTEX_STATIC; /* guards `state`; held while the server is asked */
static struct {
    char path[PATH_MAX];
    struct list list;
    ls_thread watcher;
    bool has_watcher;
} state;
static atomic_bool is_open;

static ls_mutex showing = LS_MUTEX_STATIC;
static char shown[LS_FULLTEXT_REPAIR_SIZE];

static void add_id(struct list *l, uint64_t id)
{
    l->ids = ls_resize(l->ids, (l->count + 1) * sizeof(*l->ids));
    l->ids[l->count++] = id;
}

static bool has_id(const struct list *l, uint64_t id)
{
    for (size_t i = 0; i < l->count; i++) {
        if (l->ids[i] == id) {
            return true;
        }
    }
    return false;
}

static void save(void)
{
    struct ls_error err = {};
    char *text = ls_alloc_raw(state.list.count * LINE_SIZE + 1);
    size_t size = 0;

    for (size_t i = 0; i < state.list.count; i++) {
        size += (size_t)snprintf(text + size, LINE_SIZE, "%" PRIu64 "\n", state.list.ids[i]);
    }
    if ((size > 0 ? ls_file_replace(state.path, text, size, &err)
                  : ls_file_unlink(state.path, &err)) != LS_OK) {
        ls_warn("Cannot save the list of full-text indexes that need a rebuild: %s. Rebuild them "
                "before this node restarts",
                err.text);
    }
    free(text);
}

struct update {
    struct list next;
    bool (*is_hit)(void *ctx, uint64_t name); /* NULL: no table is added */
    void *ctx;
    int64_t seqno;
    bool has_added;
};

static void visit(void *ctx, const struct ls_fulltext_table *table)
{
    struct update *u = ctx;

    if (!has_id(&state.list, table->id)) {
        if (u->is_hit == NULL || !u->is_hit(u->ctx, table->name)) {
            return;
        }
        u->has_added = true;
        ls_warn("The crash may have interrupted the commit with seqno %lld, so full-text searches "
                "in %s can miss its rows on this node. No row is lost. Rebuild the index: ALTER "
                "TABLE %s FORCE",
                (long long)u->seqno, table->quoted, table->quoted);
    }
    add_id(&u->next, table->id);
    const size_t used = strlen(u->next.repair), space = sizeof(u->next.repair) - used;
    if ((size_t)snprintf(u->next.repair + used, space, "%sALTER TABLE %s FORCE;",
                         used > 0 ? " " : "", table->quoted) >= space) {
        u->next.repair[used] = '\0';
    }
}

/* With `updating` held. Returns the server's error number, and changes nothing unless that is 0. */
static unsigned update(struct update *u)
{
    const unsigned error = ls_fulltext_tables_each(visit, u);

    if (error != 0) {
        free(u->next.ids);
        return error;
    }
    const bool differs = u->has_added || u->next.count != state.list.count;
    free(state.list.ids);
    state.list = u->next;
    if (differs) {
        save();
    }
    ls_mutex_lock(&showing);
    memcpy(shown, state.list.repair, sizeof(shown));
    ls_mutex_unlock(&showing);
    return 0;
}

static void *watch(void *arg)
{
    uint64_t seen = UINT64_MAX;

    while (atomic_load(&is_open)) {
        const uint64_t generation = ls_changed_tables_generation();

        ls_mutex_lock(&updating);
        if (generation != seen && state.list.count > 0 && update(&(struct update){}) == 0) {
            seen = generation;
        }
        ls_mutex_unlock(&updating);
        ls_thread_sleep(POLL_US);
    }
    return NULL;
}

static void start_watcher(void)
{
    if (!state.has_watcher && state.list.count > 0 && atomic_load(&is_open)) {
        state.has_watcher = ls_thread_start(&state.watcher, "ls-fulltext", watch, NULL);
    }
}

void ls_fulltext_open(const char *dir)
{
    struct ls_error err = {};
    char *text, *end;
    size_t size;

    ls_fulltext_ids_free_up();
    ls_mutex_lock(&updating);
    snprintf(state.path, sizeof(state.path), "%s/lockstep-fulltext.dat", dir);
    if (ls_file_read_small(state.path, FILE_MAX, &text, &size, &err) == LS_OK) {
        uint64_t id;
        for (const char *at = text; (id = strtoull(at, &end, 10)) != 0; at = end) {
            add_id(&state.list, id);
        }
        free(text);
    }
    atomic_store(&is_open, true);
    start_watcher();
    ls_mutex_unlock(&updating);
}

void ls_fulltext_close(void)
{
    atomic_store(&is_open, false);
    ls_mutex_lock(&updating);
    const bool has_watcher = state.has_watcher;
    state.has_watcher = false;
    free(state.list.ids);
    state.list = (struct list){};
    ls_mutex_unlock(&updating);
    if (has_watcher) {
        ls_thread_join(state.watcher);
    }
}

void ls_fulltext_suspect(int64_t seqno, bool (*is_hit)(void *ctx, uint64_t name), void *ctx)
{
    ls_mutex_lock(&updating);
    const unsigned error = update(&(struct update){.is_hit = is_hit, .ctx = ctx, .seqno = seqno});
    start_watcher();
    ls_mutex_unlock(&updating);
    if (error != 0) {
        ls_warn("The crash may have interrupted the commit with seqno %lld, and InnoDB's list of "
                "full-text indexes cannot be read (error %u). Searches can miss that commit's rows "
                "on this node. If its tables have such an index, run ALTER TABLE ... FORCE on them",
                (long long)seqno, error);
    }
}

void ls_fulltext_repair(char out[LS_FULLTEXT_REPAIR_SIZE])
{
    ls_mutex_lock(&showing);
    memcpy(out, shown, sizeof(shown));
    ls_mutex_unlock(&showing);
}
