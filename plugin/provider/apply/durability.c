/* Passes each row event to the rule, and finds the commit that a crash may have interrupted. */
#include "plugin/provider/apply/durability.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/remote.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/recovery/fulltext.h"
#include "plugin/provider/recovery/storage.h"

#include "certification/order/repeat.h"
#include "plugin/binlog/ctas.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/table_writes.h"

struct walk {
    const uint8_t *map; /* the last one, whose table has `traits` */
    bool has_links;
    struct ls_table_traits traits;
    uint64_t sought; /* a table's name */
    bool found;
};

/* Describes the event, and reads its table's traits. An insert needs no foreign keys, which saves
 * the lock on their list. */
static struct ls_table_write describe(struct walk *w, const struct ls_row_event *e)
{
    struct ls_key_shape shape;

    if (!e->inserts && (w->map != e->map.bytes || !w->has_links)) {
        w->traits = ls_table_traits_get(e->schema, e->table);
        w->has_links = true;
    } else if (w->map != e->map.bytes) {
        (void)ls_table_traits_get_index(e->schema, e->table, 0, &w->traits, &shape);
        w->has_links = false;
    }
    w->map = e->map.bytes;
    return (struct ls_table_write){
        .inserts = e->inserts,
        .updates = e->updates,
        .deletes = e->deletes,
        .changes_referenced = e->updates && w->traits.links.reached != 0 &&
                              ls_update_may_change(&e->map, &e->event, w->traits.links.columns),
        .keeps_searched = e->updates && w->traits.searched != 0 &&
                          !ls_update_may_change(&e->map, &e->event, w->traits.searched)};
}

static void find_unrepeatable(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;

    if (!w->found) {
        const struct ls_table_write write = describe(w, e);
        w->found = !ls_write_is_repeatable(&w->traits, &write);
    }
}

/* The last fragment of a stream does not name the tables of the earlier ones. */
void ls_durability_classify(struct ls_remote *r)
{
    struct walk w = {};

    if (r->statement || !ls_server_has_tables()) {
        return;
    }
    r->needs_sync = r->fragment ? r->commits_stream
                                : !ls_table_writes_each(r->rows, find_unrepeatable, &w) || w.found;
}

static void find_transactional(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;

    (void)describe(w, e);
    w->found |=
        ls_table_has(&w->traits, LS_TRAIT_INNODB) && !ls_table_has(&w->traits, LS_TRAIT_SEQUENCE);
}

static void find_removal(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;
    const struct ls_table_write write = describe(w, e);

    w->found =
        w->found || (!e->inserts &&
                     (w->traits.name == w->sought || ls_table_has(&w->traits, LS_TRAIT_UNKNOWN) ||
                      (ls_write_may_cascade(&w->traits, &write) &&
                       ls_foreign_keys_may_cascade(w->traits.name, w->sought))));
}

/* Whether the write-set may update or delete a row of that table. */
static bool removes_from(void *ctx, uint64_t name)
{
    const struct ls_remote *r = ctx;
    struct walk w = {.sought = name};

    return r->commits_stream || !ls_table_writes_each(r->rows, find_removal, &w) || w.found;
}

/* InnoDB marks the old documents of a full-text index as deleted in a transaction of its own, just
 * before the commit. If a crash keeps only that one, the same marks fail as duplicates now, and
 * InnoDB silently leaves the new documents out (MDEV-24088). Commits reach the redo log in order,
 * so this can only be the first write-set that would have moved the position. */
static void check_first_commit(struct ls_provider *p, struct ls_remote *r)
{
    struct walk w = {};

    if (!r->after_crash || r->seqno > p->apply->reapply_upto || p->apply->has_passed_crash ||
        !ls_server_has_tables() || ls_ctas_is_in(r->rows.data, r->rows.len)) {
        return;
    }
    if (r->needs_sync) {
        ls_fulltext_suspect(r->seqno, removes_from, r);
    }
    (void)ls_table_writes_each(r->rows, find_transactional, &w);
    p->apply->has_passed_crash = w.found || r->fragment;
}

void ls_durability_plan(struct ls_provider *p, struct ls_remote *r)
{
    const struct ls_commit_traits traits = {.is_remote = true,
                                            .is_fragment = r->fragment,
                                            .is_statement = r->statement,
                                            .needs_sync = r->needs_sync};
    const struct ls_commit_plan plan = ls_node_binlog_commits(p, r->seqno, traits);

    check_first_commit(p, r);
    r->owes_sync = plan.ok_after == LS_WAIT_INNODB;
    ls_unsynced_commit_ask(plan.skips_innodb_sync);
}

void ls_durability_finish(struct ls_provider *p, const struct ls_remote *r)
{
    if (r->owes_sync) {
        ls_node_storage_sync(p);
    }
}
