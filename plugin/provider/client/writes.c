/* Passes each event, with its table's traits, to the rules. */
#include "plugin/provider/client/writes.h"

#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/row_settings.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/edited_events.h"
#include "plugin/provider/mariadb/server/checks/event_faults.h"
#include "plugin/provider/mariadb/server/durability/async_replica.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/node/fills.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/client/unshared.h"

#include "certification/order/fills.h"
#include "certification/order/order.h"
#include "certification/order/repeat.h"
#include "plugin/binlog/ctas.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/table_writes.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t FILLS_HELD_MAX = 65'536;
constexpr size_t TEXT_SIZE = 512; /* the server cuts an error there */

struct reading {
    struct ls_writes *writes;
    struct ls_trx *trx;
    uint32_t flags;
};

/* ---- texts with a cut key ---- */

/* Looks in a row event's old and new values for unique texts whose key the server may have cut
 * (certification/traits/weighted_text.h). */

struct search {
    unsigned collation;
    bool has_cut, has_unknown;
};

static void check_text(void *ctx, const struct ls_piece *cells)
{
    struct search *s = ctx;

    s->has_unknown |= cells == NULL;
    s->has_cut = s->has_cut || (cells != NULL && ls_weighted_text_may_be_cut(s->collation, *cells));
}

/* Returns whether the server's keys cover the unique texts of this row event whole, or may be
 * cut. */
static enum ls_text_keys cut_texts_of_event(const struct ls_table_traits *table,
                                            const struct ls_row_event *e)
{
    const struct ls_weighted_columns *texts = &table->texts;
    const size_t count = ls_weighted_columns_count(texts);
    const bool rekeys =
        count > 0 && (!e->updates || ls_update_may_change(&e->map, &e->event, texts->indexed));
    struct search s = {};

    /* A row that keeps its texts keeps its keys. But InnoDB pads a CHAR less for a foreign key, so
     * that key is cut in another place. */
    if (!rekeys && table->links.to_parents == LS_LINK_NONE &&
        table->links.from_children == LS_LINK_NONE) {
        return LS_TEXT_KEYS_WHOLE;
    }
    for (size_t i = 0; i < count && !s.has_cut; i++) {
        struct ls_column_values wanted = {
            .columns = &texts->at[i].number, .count = 1, .fn = check_text, .ctx = &s};

        s.collation = texts->at[i].collation;
        ls_row_values_each(&e->map, &e->event, &wanted);
        if (e->updates && rekeys) {
            wanted.of_new_rows = true;
            ls_row_values_each(&e->map, &e->event, &wanted);
        }
    }
    if (s.has_cut || (s.has_unknown && rekeys && !e->deletes)) {
        return LS_TEXT_KEYS_CUT;
    }
    return s.has_unknown && e->deletes ? LS_TEXT_KEYS_FREED : LS_TEXT_KEYS_WHOLE;
}

/* ---- removals and fills ---- */

/* Collects the removals and the fills of a local write-set (certification/order/fills.h). A
 * *removal* takes away a parent's value. A *fill* adds a child of such a value without meeting the
 * lock of a concurrent removal.
 *
 * Reads the columns of each foreign key from the row events. */

struct collection {
    const struct ls_fk_end *end;
    struct ls_fill_set *set;
};

static void add_value(void *ctx, const struct ls_piece *cells)
{
    const struct collection *c = ctx;

    ls_fill_set_add(c->set, (struct ls_parent_value){c->end->parent,
                                                     cells != NULL ? ls_link_value(c->end, cells)
                                                                   : LS_FILL_ANY});
}

static void collect(const struct ls_fk_end *end, const struct ls_row_event *e,
                    struct ls_fill_set *set)
{
    const struct ls_column_values wanted = {.columns = end->is_parent ? end->parent_columns
                                                                      : end->child_columns,
                                            .count = end->count,
                                            .of_new_rows = !end->is_parent,
                                            .fn = add_value,
                                            .ctx = &(struct collection){end, set}};

    ls_row_values_each(&e->map, &e->event, &wanted);
}

/* Adds the removals of one row event to `removed`, and its fills to `filled`. Adds LS_FILL_ANY if
 * the table's foreign keys cannot be read. */
static void fill_values_of_event(const struct ls_table_traits *table, const struct ls_row_event *e,
                                 const struct ls_table_write *write, struct ls_fill_set *removed,
                                 struct ls_fill_set *filled)
{
    const bool removes = ls_write_removes_parent(table, write);
    struct ls_fk_end *ends = NULL;
    size_t count = 0;

    if (!ls_own_session_known()) {
        return; /* no foreign key can ever be read: the server's keys remain, as with Galera */
    }
    if (!removes && table->links.known && !ls_write_fills(table->links.to_parents, write)) {
        return;
    }
    if (!table->links.known || !ls_foreign_keys_ends(table->name, &ends, &count)) {
        ls_fill_set_add(
            e->deletes ? removed : filled,
            (struct ls_parent_value){e->deletes ? table->name : LS_FILL_ANY, LS_FILL_ANY});
        return;
    }
    for (const struct ls_fk_end *end = ends; end < ends + count; end++) {
        const bool is_repeat = end > ends && ls_fk_ends_are_alike(end, end - 1);

        if (end->is_parent ? removes && !is_repeat : ls_write_fills(end->kind, write)) {
            collect(end, e, end->is_parent ? removed : filled);
        }
    }
    free(ends);
}

static bool has_written_parent(const struct ls_trx_rows *rows, const struct ls_fk_end *ends,
                               size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (!ends[i].is_parent && ls_trx_rows_have_table(rows, ends[i].parent)) {
            return true;
        }
    }
    return false;
}

/* Adds the removals and fills that a write-set's cascades may have made. Their rows have no events,
 * so the values are unknown. `filled` is NULL unless a cascade may have given children new
 * values. */
static void fill_values_of_cascades(const struct ls_trx_rows *rows, struct ls_fill_set *removed,
                                    struct ls_fill_set *filled)
{
    for (size_t t = 0; t < rows->table_count && ls_own_session_known(); t++) {
        struct ls_fk_end *ends = NULL;
        size_t count = 0;

        if (!ls_foreign_keys_ends(rows->tables[t], &ends, &count)) {
            ls_fill_set_add(removed, (struct ls_parent_value){rows->tables[t], LS_FILL_ANY});
        }
        count = has_written_parent(rows, ends, count) ? count : 0;
        for (size_t i = 0; i < count; i++) {
            if (ends[i].is_parent || (filled != NULL && ends[i].kind == LS_LINK_TO_MANY)) {
                ls_fill_set_add(ends[i].is_parent ? removed : filled,
                                (struct ls_parent_value){ends[i].parent, LS_FILL_ANY});
            }
        }
        free(ends);
    }
}

/* ---- reading ---- */

static bool is_same(struct ls_piece a, struct ls_piece b)
{
    return a.len == b.len && memcmp(a.data, b.data, a.len) == 0;
}

struct ls_named_table *ls_writes_find(const struct ls_writes *w, const struct ls_piece names[2])
{
    struct ls_named_table *t = w->tables;

    while (t != NULL && !(is_same(t->names[1], names[1]) && is_same(t->names[0], names[0]))) {
        t = t->next;
    }
    return t;
}

static struct ls_named_table *table_named(struct ls_writes *w, struct ls_piece db,
                                          struct ls_piece name)
{
    struct ls_named_table *t = ls_writes_find(w, (struct ls_piece[]){db, name});

    if (t == NULL) {
        t = ls_alloc(sizeof(*t) + db.len + name.len);
        t->names[0] = (struct ls_piece){memcpy(t->text, db.data, db.len), db.len};
        t->names[1] = (struct ls_piece){memcpy(t->text + db.len, name.data, name.len), name.len};
        t->next = w->tables;
        w->tables = t;
    }
    return t;
}

static void read_rows(const struct reading *r, const struct ls_row_event *e)
{
    struct ls_writes *w = r->writes;
    struct ls_objections *o = &w->objections;
    struct ls_named_table *t = table_named(w, e->schema, e->table);

    if (!t->has_rows) {
        t->has_rows = true;
        t->traits = ls_table_traits_get(e->schema, e->table);
        w->leaves_innodb |= !ls_table_has(&t->traits, LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE);
        /* A CREATE TABLE ... SELECT has passed no key, and is still running. */
        if (!ls_trx_rows_have_table(&r->trx->rows, t->traits.name)) {
            ls_date_modes_note(&r->trx->rows, &t->traits);
        }
    }
    if (o->applier_fault == NULL) {
        o->applier_fault = ls_applier_fault(&t->traits, e);
    }
    if (o->applier_fault == NULL) {
        o->applier_fault = ls_date_modes_refusal(&r->trx->rows, &t->traits, e);
    }
    if (o->difference == NULL) {
        o->difference = ls_applier_difference(&t->traits, e);
    }
    w->inserts_repeatable_ids |= r->trx->may_repeat_ids && e->inserts &&
                                 !w->inserts_repeatable_ids &&
                                 ls_generated_ids_may_repeat(t->names);
    const uint64_t referenced = t->traits.links.columns, searched = t->traits.searched;
    const struct ls_table_write write = {
        .inserts = e->inserts,
        .updates = e->updates,
        .deletes = e->deletes,
        .changes_referenced =
            e->updates && referenced != 0 && ls_update_may_change(&e->map, &e->event, referenced),
        .keeps_searched =
            e->updates && searched != 0 && !ls_update_may_change(&e->map, &e->event, searched),
        .skips_foreign_key_checks = e->skips_foreign_key_checks,
        .skips_unique_checks = e->skips_unique_checks,
        .text_keys = cut_texts_of_event(&t->traits, e)};
    ls_order_add(&w->order, &t->traits, &write);
    t->has_cut_text |= write.text_keys == LS_TEXT_KEYS_CUT;
    if ((r->flags & LS_WS_TRX_END) == 0) {
        const struct ls_stream_needs needs = ls_stream_needs_of(&t->traits, &write);

        t->needs.excludes_table |= needs.excludes_table;
        t->needs.excludes_parents |= needs.excludes_parents;
        t->needs.shows_presence |= needs.shows_presence;
    }
    fill_values_of_event(&t->traits, e, &write, &r->trx->rows.removed, &w->filled);
    if (w->filled.count > FILLS_HELD_MAX) { /* only their tables would be sent */
        ls_fill_set_finish(&w->filled, LS_FILLS_SENT_MAX);
    }
    w->changes_referenced |= write.changes_referenced;
    w->needs_sync |= !ls_write_is_repeatable(&t->traits, &write);
}

static void note_use(struct ls_writes *w, const struct ls_row_event *e)
{
    for (struct ls_named_table *t = w->tables; t != NULL; t = t->next) {
        if (t->id == e->table_id && t->use != LS_USE_SCANS) {
            t->use = e->inserts ? LS_USE_WRITES : LS_USE_SCANS;
        }
    }
}

/* MariaDB 11 decides once for a connection whether its cached events get checksums, and gives them
 * to one that is not replicating then. An applier would read each as another row. */
static void note_checksum(struct ls_objections *o, const struct ls_binlog_event *e)
{
    if (e->type == LS_EVENT_TABLE_MAP && ls_event_has_checksum(e)) {
        o->applier_fault =
            "Rolled back, and no node has changed. This connection began to write while its "
            "wsrep_on was off, so the other nodes could not read its rows. Use a new connection";
    }
}

/* A program that is no server may send any bytes, and has no tables. */
static void read_events(const struct reading *r)
{
    struct ls_event_walk walk = ls_event_walk_begin(ls_ws_ordered_data(r->trx->builder));
    const bool is_fragment = ls_ws_is_fragment(r->flags), has_tables = ls_server_has_tables();
    struct ls_row_event e;

    for (enum ls_walk_step step; (step = ls_event_walk_next(&walk, &e)) != LS_WALK_END;) {
        if (has_tables) {
            note_checksum(&r->writes->objections, &e.event);
        }
        if (step == LS_WALK_MAP) {
            struct ls_named_table *t = table_named(r->writes, e.schema, e.table);

            t->is_mapped = true;
            t->id = e.table_id;
        } else if (step == LS_WALK_ROWS && has_tables) {
            read_rows(r, &e);
        }
        if (is_fragment && (step == LS_WALK_ROWS || step == LS_WALK_UNMAPPED)) {
            note_use(r->writes, &e);
        }
        if (is_fragment && ls_taken_back_returns_before_first(r->trx, &e.event)) {
            r->writes->objections.returns_before_first = true;
        }
    }
    /* The server reads its cache from the offset of its last fragment, also if the cache was
     * emptied since. */
    r->writes->objections.is_cut = r->trx->session != NULL && !walk.is_whole;
    r->writes->has_statements = has_tables && !walk.only_rows;
}

static bool has_written(void *ctx, uint64_t table)
{
    return ls_trx_rows_have_table(&((const struct reading *)ctx)->trx->rows, table);
}

static void depends_on(void *ctx, const char *db, const char *table)
{
    const struct ls_piece names[] = {{db, strlen(db)}, {table, strlen(table)}};

    table_named(((const struct reading *)ctx)->writes, names[0], names[1])->decides_result = true;
}

/* Parses the SQL of the few write-sets that have any. */
static void read_statements(struct reading *r)
{
    static thread_local char text[TEXT_SIZE];
    const struct ls_piece events = ls_ws_ordered_data(r->trx->builder);
    const char *hazard = ls_logged_statements_find_hazard(
        &(struct ls_logged_transaction){r->trx->session, events, has_written, depends_on, r});

    if (hazard != NULL) {
        snprintf(text, sizeof(text),
                 "The other nodes would execute a statement's text, whose result depends on %s. "
                 "Repeat the transaction after SET SESSION binlog_format=ROW. If its table is "
                 "versioned by transaction ids, version it by timestamps",
                 hazard);
        r->writes->objections.difference = text;
    }
    r->writes->objections.definition = ls_generated_table_correct((void *)events.data, events.len);
    r->writes->creates_table = ls_ctas_is_in(events.data, events.len);
    for (const struct ls_named_table *t = r->writes->tables; t != NULL; t = t->next) {
        if (r->writes->creates_table && t->has_rows) {
            ls_row_settings_note_creation(r->trx, &t->traits);
        }
    }
}

/* Compares what it writes with what the other nodes may have written meanwhile. */
static void compare_with_others(struct ls_provider *p, const struct reading *r)
{
    struct ls_writes *w = r->writes;
    struct ls_objections *o = &w->objections;
    struct ls_trx *trx = r->trx;

    if (w->inserts_repeatable_ids || (trx->may_repeat_ids && w->has_statements)) {
        o->repeatable_ids = ls_unshared_ids_refusal(p, trx);
    }
    for (const struct ls_named_table *t = w->tables; t != NULL; t = t->next) {
        if (t->is_mapped) {
            ls_unshared_note_map(trx, t->names);
        }
    }
    o->unreserved = (r->flags & LS_WS_ROLLBACK) == 0 ? ls_unshared_sequence_refusal(trx) : NULL;
    w->has_cascades = (r->flags & LS_WS_PA_UNSAFE) != 0 && w->order.removes;
    if (w->has_cascades) {
        fill_values_of_cascades(&trx->rows, &trx->rows.removed,
                                w->changes_referenced ? &w->filled : NULL);
    }
    ls_fill_set_finish(&trx->rows.removed, SIZE_MAX);
    trx->ids_seen = trx->id_tables.count > 0 ? ls_monitor_position(&p->apply_order) : 0;
    o->may_miss_conflict = ls_node_fills_missed(p, trx) ||
                           ls_generated_ids_are_overtaken(&trx->id_tables, trx->id) ||
                           (trx->may_repeat_ids && !ls_generated_ids_began_after_switch(trx->id));
}

/* Without patches the provider sees neither which rows InnoDB takes back, nor a statement's exact
 * time, by which a cascade dates the versions that it writes (row_keys.h). */
static const char *find_unseen_difference(const struct reading *r)
{
    const struct ls_writes *w = r->writes;
    uint32_t microseconds;

    if (r->trx->may_lack_rows) {
        return "Rolled back, and no node has changed. A statement has failed while unique_checks "
               "and "
               "foreign_key_checks were off, or after its trigger or function had set a savepoint. "
               "Repeat the transaction without that statement, or in the first case with "
               "unique_checks=1";
    }
    if (r->trx->rows.unsent != NULL) {
        return r->trx->rows.unsent;
    }
    for (const struct ls_named_table *t = w->tables; w->has_cascades && t != NULL; t = t->next) {
        if (t->has_rows && (t->traits.links.reached & LS_TRAIT_VERSIONED) != 0 &&
            !ls_session_microseconds(&microseconds)) {
            return "Rolled back, and no node has changed. Without patches (server.patches), a "
                   "foreign key cascade into a system-versioned table would get a different "
                   "timestamp on each node. Change the child rows first, and then their parent";
        }
    }
    return NULL;
}

static void read_node(struct ls_provider *p, struct ls_objections *o)
{
    if (o->difference != NULL) {
        ls_mutex_lock(&p->lock);
        o->reports_unsafe = p->settings.ddl_reports_unsafe;
        ls_mutex_unlock(&p->lock);
    }
    o->is_inconsistent = atomic_load(&p->state.inconsistent);
    o->takes_no_commits = !ls_state_accepts_commits(p);
}

struct ls_writes ls_writes_read(struct ls_provider *p, struct ls_trx *trx, uint32_t flags)
{
    const bool commits = (flags & LS_WS_TRX_END) != 0;
    const struct ls_write_facts facts = {.is_flagged = (flags & LS_WS_PA_UNSAFE) != 0,
                                         .has_secondary_reference =
                                             trx->rows.has_secondary_reference};
    struct ls_writes w = {.order = ls_order_begin(&facts)};
    struct reading r = {&w, trx, flags};
    struct ls_objections *o = &w.objections;

    o->is_on_replica = trx->has_met_replica || ls_replica_refuses_commit(p);
    o->follows_failure = !o->is_on_replica && commits && !ls_async_replica_await_earlier();
    o->append_rc = trx->append_rc;
    if (o->is_on_replica || o->follows_failure || o->append_rc != LS_OK) {
        return w; /* its events may be missing, and its error may be set */
    }
    ls_server_explain_failure(NULL); /* a BF abort may have overtaken the last refusal */
    o->is_xa = !commits && (flags & LS_WS_TRX_PREPARE) != 0;
    o->may_not_stream =
        !commits && (flags & LS_WS_TRX_START) != 0 && !ls_restrictions_permit_streams(p);
    o->takes_back_sent = ls_ws_is_fragment(flags) && !ls_taken_back_may_send(trx);
    read_events(&r);
    if (w.has_statements && !o->is_cut) {
        read_statements(&r);
    }
    if (ls_server_has_tables()) {
        compare_with_others(p, &r);
        o->applier_fault = o->applier_fault != NULL ? o->applier_fault : find_unseen_difference(&r);
    }
    read_node(p, o);
    return w;
}

void ls_writes_free(struct ls_writes *w)
{
    for (struct ls_named_table *t = w->tables; t != NULL; t = w->tables) {
        w->tables = t->next;
        free(t);
    }
    ls_fill_set_free(&w->filled);
}
