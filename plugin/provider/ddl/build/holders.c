/* The build waits for the holders that it has found at one moment, and then ignores new ones for a
 * while. Sessions whose locks overlap could otherwise put it off for ever. */
#include "plugin/provider/ddl/build/holders.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define IGNORE_US 500000   /* after the last holder has gone */
#define PAUSE_US 1000000   /* the least time between two attempts */
#define EXPIRY_US 10000000 /* a busy session may never be seen without its lock */

enum among { AMONG_UNABORTABLE, AMONG_KNOWN, AMONG_ALL };

struct search {
    const struct ls_table_name *name;
    const struct ls_build_holders *known;
    enum among among;
    size_t count;
    unsigned long ids[LS_BUILD_HOLDERS_MAX];
};

static bool has_id(const unsigned long *ids, size_t count, unsigned long id)
{
    for (size_t i = 0; i < count; i++) {
        if (ids[i] == id) {
            return true;
        }
    }
    return false;
}

static bool is_own_table(const struct search *s, const struct ls_table_lock *lock)
{
    return strcmp(lock->db, s->name->db) == 0 && strcmp(lock->table, s->name->table) == 0;
}

static bool is_child(const struct search *s, const struct ls_table_lock *lock)
{
    char path[LS_FRM_PATH_SIZE];

    if (s->known->child_count == 0 || !ls_frm_path(lock->db, lock->table, path)) {
        return false;
    }
    const uint64_t name = ls_foreign_keys_name(path);
    for (size_t i = 0; i < s->known->child_count; i++) {
        if (s->known->children[i] == name) {
            return true;
        }
    }
    return false;
}

static bool is_among(const struct search *s, const struct ls_table_lock *lock)
{
    return (s->among == AMONG_ALL && is_own_table(s, lock)) ||
           (s->among == AMONG_KNOWN ? has_id(s->known->ids, s->known->count, lock->connection_id)
                                    : ls_lock_holder_outlasts_abort(lock->connection));
}

/* A holder that waits for the build would never end. An attempt shows the server that deadlock. */
static void note_lock(void *ctx, const struct ls_table_lock *lock)
{
    struct search *s = ctx;
    void *own = ls_server_connection();

    if (lock->granted && lock->db != NULL && lock->connection != own && lock->connection_id != 0 &&
        (is_own_table(s, lock) || is_child(s, lock)) && s->count < LS_BUILD_HOLDERS_MAX &&
        !has_id(s->ids, s->count, lock->connection_id) && is_among(s, lock) &&
        !ls_lock_waits_for(lock->connection, own)) {
        s->ids[s->count++] = lock->connection_id;
    }
}

static struct search search(const struct ls_build_holders *h, const struct ls_build *b,
                            enum among among)
{
    struct search s = {.name = &b->name, .known = h, .among = among};

    if (ls_lock_holders_known()) {
        ls_table_locks_each_as_client(note_lock, &s);
    }
    return s;
}

static void look(struct ls_build_holders *h, const struct ls_build *b, enum among among)
{
    const struct search s = search(h, b, among);
    const int64_t now_us = ls_clock_us();

    h->look_us = now_us + (among == AMONG_KNOWN && s.count == 0 ? IGNORE_US : LS_BUILD_LOOK_US);
    h->expiry_us = among == AMONG_KNOWN ? h->expiry_us : now_us + EXPIRY_US;
    h->count = s.count;
    memcpy(h->ids, s.ids, sizeof(h->ids));
    if (h->count == 1 ? h->ids[0] != h->logged_id : h->count > 1 && h->logged_id == 0) {
        h->logged_id = h->ids[0];
        ls_info(
            "The DDL statement with seqno %lld has built its table, and waits for the lock that "
            "connection %lu has on %s.%s or on a child of it. Commits go on meanwhile",
            (long long)b->seqno, h->ids[0], b->name.db, b->name.table);
    }
}

bool ls_build_holders_block(struct ls_build_holders *h, const struct ls_build *b)
{
    char path[LS_FRM_PATH_SIZE];

    if (h->children == NULL && ls_frm_path(b->name.db, b->name.table, path)) {
        (void)ls_foreign_keys_children(ls_foreign_keys_name(path), &h->children, &h->child_count);
    }
    const int64_t now_us = ls_clock_us();
    if (now_us >= h->look_us) {
        look(h, b, h->count > 0 && now_us < h->expiry_us ? AMONG_KNOWN : AMONG_UNABORTABLE);
    }
    return h->count > 0 || now_us < h->pause_us;
}

void ls_build_holders_suspect_all(struct ls_build_holders *h, const struct ls_build *b)
{
    look(h, b, AMONG_ALL);
    h->pause_us = ls_clock_us() + PAUSE_US;
}

bool ls_build_holders_remain(const struct ls_build_holders *h, const struct ls_build *b)
{
    return h->child_count > 0 && search(h, b, AMONG_UNABORTABLE).count > 0;
}

void ls_build_holders_free(struct ls_build_holders *h)
{
    free(h->children);
}
