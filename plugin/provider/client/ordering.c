/* See ordering.h. */
#include "plugin/provider/client/ordering.h"

#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/row_keys.h"
#include "plugin/provider/client/row_settings.h"
#include "plugin/provider/client/writes.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/client/locking_reads.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

#include <stdlib.h>
#include <string.h>

/* ---- the keys of a stream ---- */

/* Adds the keys by which certification finds the conflicts of an open stream that the server's keys
 * miss. certification/README.md gives the reasons, and certification/order/order.h the rules.
 *
 * An *exclusive table key* makes a fragment conflict with each concurrent write to that table.
 *
 * A *presence key* names a table and the stream's node. A fragment has it exclusively, and a write
 * that must not pass the stream has a shared one for each node. So presence keys of fragments never
 * conflict with each other, and neither do the writes that look for them.
 *
 * Takes a table's relatives from the list of foreign keys. */

/* All nodes must have the same. Two nodes whose presence keys share a number only conflict more
 * often. */
#define PRESENCE_NODES 16

struct keys {
    struct ls_trx *trx;
    bool is_open;
    uint8_t node; /* the number in its presence keys */
};

/* Its only part begins with a byte that no schema's name has. */
static void add_presence_key(const struct keys *k, uint64_t table, uint8_t node,
                             enum ls_key_type type, const struct ls_piece *names)
{
    uint8_t bytes[2 + sizeof(table)];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    ls_put_u8(&w, UINT8_MAX);
    ls_put_u8(&w, node);
    ls_put_u64(&w, table);
    ls_trx_add_key(k->trx, &(struct ls_piece){bytes, sizeof(bytes)}, 1, type, names);
}

static void look_for_presence(const struct keys *k, uint64_t table, const struct ls_piece *names)
{
    for (uint8_t node = 0; node < PRESENCE_NODES; node++) {
        add_presence_key(k, table, node, LS_KEY_SHARED, names);
    }
}

/* For tables that cannot be named: a key without parts conflicts with every write-set. */
static void exclude_all(const struct keys *k)
{
    ls_trx_add_key(k->trx, NULL, 0, LS_KEY_EXCLUSIVE, NULL);
}

static bool find_names(uint64_t table, struct ls_fk_table *found, struct ls_piece names[2])
{
    if (!ls_foreign_keys_table(table, found)) {
        return false;
    }
    names[0] = (struct ls_piece){found->schema, strlen(found->schema)};
    names[1] = (struct ls_piece){found->table, strlen(found->table)};
    return true;
}

static void exclude_parents(const struct keys *k, uint64_t child)
{
    struct ls_fk_table found;
    struct ls_piece names[2];
    uint64_t *parents = NULL;
    size_t count = 0;
    bool are_known = ls_foreign_keys_parents(child, &parents, &count);

    for (size_t i = 0; are_known && i < count; i++) {
        are_known = find_names(parents[i], &found, names);
        if (are_known) {
            ls_trx_add_key(k->trx, names, 2, LS_KEY_EXCLUSIVE, names);
        }
    }
    if (!are_known) {
        exclude_all(k);
    }
    free(parents);
}

static void add_for_fragment(const struct keys *k, const struct ls_piece names[2],
                             const struct ls_table_traits *table, struct ls_stream_needs needs)
{
    if (needs.excludes_table) {
        ls_trx_add_key(k->trx, names, 2, LS_KEY_EXCLUSIVE, names);
    }
    if (needs.excludes_parents) {
        exclude_parents(k, table->name);
    }
    if (needs.shows_presence) {
        add_presence_key(k, table->name, k->node, LS_KEY_EXCLUSIVE, names);
    }
}

/* A stream that has added a child holds a lock on its parent. */
static void look_for_children(const struct keys *k, uint64_t parent)
{
    uint64_t *children = NULL;
    size_t count = 0;

    if (!ls_foreign_keys_children(parent, &children, &count)) {
        exclude_all(k);
    }
    for (size_t i = 0; i < count; i++) {
        look_for_presence(k, children[i], NULL);
    }
    free(children);
}

static void add_for_cascade(const struct keys *k, uint64_t name, bool changes_referenced)
{
    struct ls_fk_table found;
    struct ls_piece names[2];

    if (!find_names(name, &found, names)) {
        if (k->is_open) {
            exclude_all(k);
        }
        look_for_presence(k, name, NULL);
        return;
    }
    const struct ls_table_traits table = ls_table_traits_get(names[0], names[1]);
    if (k->is_open) {
        add_for_fragment(k, names, &table, ls_stream_needs_of_cascade(&table, changes_referenced));
    }
    if (!ls_cascade_has_keys(&table, changes_referenced)) {
        look_for_presence(k, name, names);
    }
}

static void add_for_cascades(const struct keys *k, bool changes_referenced)
{
    const struct ls_trx_rows *rows = &k->trx->rows;

    for (size_t i = 0; i < rows->table_count; i++) {
        bool is_reached = false;

        for (size_t from = 0; !is_reached && from < rows->table_count; from++) {
            is_reached = ls_foreign_keys_may_cascade(rows->tables[from], rows->tables[i]);
        }
        if (is_reached) {
            add_for_cascade(k, rows->tables[i], changes_referenced);
        }
    }
}

/* Adds these keys for a write-set's row events, and for the tables that its cascades may have
 * written. is_open: it is a fragment, and more will follow. */
static void add_stream_keys(struct ls_provider *p, struct ls_trx *trx, const struct ls_writes *w,
                            bool is_open)
{
    struct keys k = {.trx = trx, .is_open = is_open};

    if (is_open) {
        ls_mutex_lock(&p->lock);
        k.node = (uint8_t)((unsigned)ls_config_index_of(&p->cluster.config, &p->cluster.self) %
                           PRESENCE_NODES);
        ls_mutex_unlock(&p->lock);
    }
    for (const struct ls_named_table *t = w->tables; t != NULL; t = t->next) {
        const struct ls_table_links *links = &t->traits.links;

        add_for_fragment(&k, t->names, &t->traits, t->needs);
        if (t->has_cut_text) {
            look_for_presence(&k, t->traits.name, t->names);
            if (!links->known || links->from_children != LS_LINK_NONE) {
                look_for_children(&k, t->traits.name);
            }
        }
    }
    if (w->has_cascades) {
        add_for_cascades(&k, w->changes_referenced);
    }
}

/* ---- the order ---- */

/* A shared key makes a write-set lose against DDL on a table in which it changes no row, instead of
 * waiting for that statement's lock. */
static void add_table_keys(struct ls_trx *trx, const struct ls_writes *w, uint32_t flags)
{
    const bool is_fragment = ls_ws_is_fragment(flags);

    for (const struct ls_named_table *t = w->tables; t != NULL; t = t->next) {
        if (t->decides_result || (t->is_mapped && !is_fragment)) {
            ls_trx_add_key(trx, t->names, 2, t->decides_result ? LS_KEY_EXCLUSIVE : LS_KEY_SHARED,
                           t->names);
        }
    }
    if (is_fragment && (flags & LS_WS_ROLLBACK) == 0) {
        ls_fragment_add_locked(trx);
    }
}

static enum ls_rc add_fills(struct ls_ws_builder *b, struct ls_fill_set *filled)
{
    size_t size;

    ls_fill_set_finish(filled, LS_FILLS_SENT_MAX);
    void *bytes = ls_fill_set_encode(filled, &size);
    const enum ls_rc rc = ls_ws_add_data(b, bytes, size, false);
    free(bytes);
    return rc;
}

uint32_t ls_ordering_decide(struct ls_provider *p, struct ls_trx *trx, struct ls_writes *w,
                            uint32_t flags)
{
    flags |= w->order.alone || w->has_statements ? LS_WS_PA_UNSAFE : 0;
    trx->needs_sync |= w->needs_sync || w->has_statements;
    /* No key orders a fill against a removal, so each is applied alone. */
    LS_ASSERT((flags & LS_WS_PA_UNSAFE) != 0 ||
              (w->filled.count == 0 && trx->rows.removed.count == 0));
    ls_row_keys_add_hashes(trx);
    ls_locking_reads_add_keys(trx, flags);
    add_stream_keys(p, trx, w, (flags & LS_WS_TRX_END) == 0);
    add_table_keys(trx, w, flags);
    ls_held_tables_add_keys(trx);
    if (trx->append_rc == LS_OK) {
        trx->append_rc = ls_row_settings_add(trx, w->creates_table);
    }
    if (trx->append_rc == LS_OK && w->order.removes) {
        trx->append_rc = ls_cascade_times_add(trx);
    }
    if (trx->append_rc == LS_OK && w->filled.count > 0) {
        trx->append_rc = add_fills(trx->builder, &w->filled);
    }
    if (trx->append_rc == LS_OK && w->leaves_innodb) {
        trx->append_rc = ls_other_engines_stamp(p, trx, &flags);
    }
    return flags;
}
