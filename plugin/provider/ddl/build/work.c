/* See work.h. */
#include "plugin/provider/ddl/build/work.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/build_rule.h"

#include "wsrep/os/clock.h"

#include <string.h>

#define A_YEAR_US INT64_C(31536000000000)

const char *ls_build_work_obstacle(struct ls_provider *p, wsrep_buf_t note)
{
    struct ls_table_name name;
    struct ls_definitions d;

    ls_definitions_read(p->server.data_dir, note.ptr, note.len, &d);
    const bool exists = ls_builds_table_of(note, &name) && d.known && d.first_exists;

    return ls_build_node_obstacle(&(struct ls_build_node_facts){
        .has_hooks = ls_table_build_is_hooked() && ls_stored_position_is_hooked(),
        .has_binlog = ls_server_has_binlog(),
        .has_binlog_hook = atomic_load(&p->binlog.hooked),
        .is_in_sst = atomic_load(&p->state.phase) < LS_PHASE_JOINED ||
                     (atomic_load(&p->state.donations) > 0 && !ls_backup_lock_is_needed()),
        .renames = !exists,
        .is_innodb = !d.has_own_rows,
        .db = name.db});
}

struct locking {
    const struct ls_build *build;
    unsigned locks;
};

/* The statement is in the order, so it aborts the writers that are in its way. */
static void lock_table(void *ctx, const char *db, const char *table)
{
    const struct locking *l = ctx;
    const bool is_built =
        strcmp(db, l->build->name.db) == 0 && strcmp(table, l->build->name.table) == 0;

    if ((l->locks & (is_built ? LS_BUILD_LOCKS_TABLE : LS_BUILD_LOCKS_PARENTS)) != 0) {
        (void)ls_server_forget_kill();
        (void)ls_table_locks_take_for_statement(db, table, LS_TABLE_LOCK_READ_ONLY, A_YEAR_US);
    }
}

/* A copy locks each parent row that it has checked, at another time on each node. An applier would
 * wait for such a lock until the build ends, and the build for the applier.
 *
 * The locks must last as long as the statement. A parent's writer that came in while the tables are
 * swapped would find no child to cascade into. After a failure it would meet the foreign keys of
 * the unfinished copy, on this node only. */
void ls_build_work_begin(struct ls_provider *p, struct ls_build *b, enum ls_build_way way,
                         bool locks_table)
{
    struct locking l = {b, (way == LS_BUILD_COPY ? LS_BUILD_LOCKS_PARENTS : 0U) |
                               (locks_table ? LS_BUILD_LOCKS_TABLE : 0U)};

    (void)ls_note_each(b->note.ptr, b->note.len, lock_table, &l);
    ls_mutex_lock(&p->lock);
    b->copies = way == LS_BUILD_COPY;
    b->own_locks = (uint8_t)l.locks;
    ls_mutex_unlock(&p->lock);
}

void ls_build_work_leave(struct ls_provider *p, struct ls_build *b, bool stops_writers)
{
    ls_mutex_lock(&p->lock);
    b->own_locks |= stops_writers ? LS_BUILD_LOCKS_TABLE : 0;
    b->locks = b->own ? b->own_locks : b->locks;
    b->connection = ls_server_connection();
    b->connection_id = ls_server_connection_id();
    ls_mutex_unlock(&p->lock);
    ls_builds_report(p, b, LS_PART_WORKING);
}

/* Rows count only once they are committed here. Those behind the second statement never will be. */
uint64_t ls_build_work_backlog(struct ls_provider *p, struct ls_build *b)
{
    ls_mutex_lock(&p->lock);
    const uint64_t rows = b->has_ended ? 0 : b->backlog;
    const int64_t upto = b->backlog_upto;
    ls_mutex_unlock(&p->lock);
    enum ls_rc rc = LS_E_TIMEOUT;

    while (rows > 0 && rc == LS_E_TIMEOUT && !ls_server_is_killed()) {
        rc = ls_monitor_wait(&p->apply_order, upto, ls_clock_us() + LS_BUILD_LOOK_US, NULL, NULL);
    }
    return rc == LS_OK ? rows : 0;
}

void ls_build_work_end(struct ls_provider *p, struct ls_build *b)
{
    ls_mutex_lock(&p->apply->builds->interrupting);
    ls_mutex_lock(&p->lock);
    b->connection = NULL;
    ls_mutex_unlock(&p->lock);
    ls_mutex_unlock(&p->apply->builds->interrupting);
}
