/* Takes a table's relatives from the list of foreign keys. */
#include "plugin/provider/client/stream_claims.h"

#include "plugin/provider/mariadb/server/foreign_keys.h"
#include "plugin/provider/mariadb/server/table_traits.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include "wsrep/base/cursor.h"

#include <stdlib.h>
#include <string.h>

/* All nodes must have the same. Two nodes whose marks share a number only conflict more often. */
#define MARK_NODES 16

struct ls_stream_claims ls_stream_claims_begin(struct ls_provider *p, struct ls_trx *trx,
                                               uint32_t flags)
{
    struct ls_stream_claims c = {.trx = trx, .is_open = (flags & LS_WS_TRX_END) == 0};

    if (c.is_open) {
        ls_mutex_lock(&p->lock);
        c.node = (uint8_t)((unsigned)ls_config_index_of(&p->cluster.config, &p->cluster.self) %
                           MARK_NODES);
        ls_mutex_unlock(&p->lock);
    }
    return c;
}

/* names: for the report of a conflict; NULL: they are not at hand. */
static void add_key(struct ls_stream_claims *c, const struct ls_piece *parts, size_t count,
                    enum ls_key_type type, const struct ls_piece *names)
{
    const size_t position = ls_ws_key_count(c->trx->builder);

    if (c->rc == LS_OK) {
        c->rc = ls_ws_add_key(c->trx->builder, parts, count, type);
    }
    if (ls_ws_key_count(c->trx->builder) > position) {
        ls_key_names_add(&c->trx->key_names, position,
                         names != NULL
                             ? &(struct ls_key_name){.schema = names[0], .table = names[1]}
                             : &(struct ls_key_name){0});
    }
}

/* Its only part begins with a byte that no schema's name has. */
static void add_mark(struct ls_stream_claims *c, uint64_t table, uint8_t node,
                     enum ls_key_type type, const struct ls_piece *names)
{
    uint8_t bytes[2 + sizeof(table)];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    ls_put_u8(&w, UINT8_MAX);
    ls_put_u8(&w, node);
    ls_put_u64(&w, table);
    add_key(c, &(struct ls_piece){bytes, sizeof(bytes)}, 1, type, names);
}

static void look_for_marks(struct ls_stream_claims *c, uint64_t table, const struct ls_piece *names)
{
    for (uint8_t node = 0; node < MARK_NODES; node++) {
        add_mark(c, table, node, LS_KEY_SHARED, names);
    }
}

/* For tables that cannot be named: a key without parts conflicts with every write-set. */
static void claim_all(struct ls_stream_claims *c)
{
    add_key(c, NULL, 0, LS_KEY_EXCLUSIVE, NULL);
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

static void claim_parents(struct ls_stream_claims *c, uint64_t child)
{
    struct ls_fk_table found;
    struct ls_piece names[2];
    uint64_t *parents = NULL;
    size_t count = 0;
    bool are_known = ls_foreign_keys_parents(child, &parents, &count);

    for (size_t i = 0; are_known && i < count; i++) {
        are_known = find_names(parents[i], &found, names);
        if (are_known) {
            add_key(c, names, 2, LS_KEY_EXCLUSIVE, names);
        }
    }
    if (!are_known) {
        claim_all(c);
    }
    free(parents);
}

static void add_for_fragment(struct ls_stream_claims *c, const struct ls_piece names[2],
                             const struct ls_table_traits *table, struct ls_stream_needs needs)
{
    if (needs.claims_table) {
        add_key(c, names, 2, LS_KEY_EXCLUSIVE, names);
    }
    if (needs.claims_parents) {
        claim_parents(c, table->name);
    }
    if (needs.marks_table) {
        add_mark(c, table->name, c->node, LS_KEY_EXCLUSIVE, names);
    }
}

/* A stream that has added a child holds a lock on its parent. */
static void look_for_children(struct ls_stream_claims *c, uint64_t parent)
{
    uint64_t *children = NULL;
    size_t count = 0;

    if (!ls_foreign_keys_children(parent, &children, &count)) {
        claim_all(c);
    }
    for (size_t i = 0; i < count; i++) {
        look_for_marks(c, children[i], NULL);
    }
    free(children);
}

void ls_stream_claims_add(struct ls_stream_claims *c, const struct ls_piece names[2],
                          const struct ls_table_traits *table, const struct ls_table_write *write)
{
    if (c->is_open) {
        add_for_fragment(c, names, table, ls_stream_needs_of(table, write));
    }
    if (write->text_keys == LS_TEXT_KEYS_CUT) {
        look_for_marks(c, table->name, names);
        if (!table->links.known || table->links.from_children != LS_LINK_NONE) {
            look_for_children(c, table->name);
        }
    }
}

static void add_for_cascade(struct ls_stream_claims *c, uint64_t name, bool changes_referenced)
{
    struct ls_fk_table found;
    struct ls_piece names[2];

    if (!find_names(name, &found, names)) {
        if (c->is_open) {
            claim_all(c);
        }
        look_for_marks(c, name, NULL);
        return;
    }
    const struct ls_table_traits table = ls_table_traits_get(names[0], names[1]);
    if (c->is_open) {
        add_for_fragment(c, names, &table, ls_stream_needs_of_cascade(&table, changes_referenced));
    }
    if (!ls_cascade_has_keys(&table, changes_referenced)) {
        look_for_marks(c, name, names);
    }
}

void ls_stream_claims_add_cascades(struct ls_stream_claims *c, bool changes_referenced)
{
    const struct ls_trx_rows *rows = &c->trx->rows;

    for (size_t i = 0; i < rows->table_count; i++) {
        bool is_reached = false;

        for (size_t from = 0; !is_reached && from < rows->table_count; from++) {
            is_reached = ls_foreign_keys_may_cascade(rows->tables[from], rows->tables[i]);
        }
        if (is_reached) {
            add_for_cascade(c, rows->tables[i], changes_referenced);
        }
    }
}
