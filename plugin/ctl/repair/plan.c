/* Collects the differing rows, refuses the tables in which no vote can be trusted, and shows both.
 */
#include "plugin/ctl/repair/plan.h"

#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/verify/schema.h"

#include <stdlib.h>
#include <string.h>

#define KEYS_NAMED 5
#define CHOOSE "Decide which node is right, and give it as --from"

enum ls_repair_action ls_repair_action_of(const struct ls_repair_case *c, size_t peer)
{
    const struct ls_repair_copy *own = &c->copies[peer], *right = &c->copies[c->right];

    return ls_repair_copies_agree(own, right) ? LS_REPAIR_KEEP
           : own->count < right->count        ? LS_REPAIR_INSERT
           : own->count > right->count        ? LS_REPAIR_DELETE
                                              : LS_REPAIR_UPDATE;
}

/* ---- collecting ---- */

struct reading {
    struct ls_repair *r;
    const struct ls_ctl_layout *layout;
    const char *where;
    struct ls_repair_rows *rows; /* for each peer */
};

static bool read_rows(struct ls_verify_peer *p, void *ctx)
{
    const struct reading *at = ctx;

    return ls_repair_rows_read(p->reader, at->layout, NULL, at->where,
                               &at->rows[p - at->r->v.peers]);
}

static void add_entry(void *ctx, const struct ls_repair_case *c)
{
    struct ls_repair *r = ctx;
    struct ls_repair_table *t = &r->tables[r->count - 1];
    struct ls_repair_entry e = {.id = c->row->id, .found = t->count};

    e.id.where = ls_ctl_format("%s", e.id.where);
    e.key = c->row->key != NULL ? ls_ctl_format("%s", c->row->key) : NULL;
    e.actions = c->right != LS_REPAIR_NO_PEER ? ls_ctl_alloc(r->voters.peers) : NULL;
    for (size_t i = 0; i < r->voters.peers; i++) {
        if (e.actions != NULL) {
            e.actions[i] = (uint8_t)ls_repair_action_of(c, i);
        }
        if (c->copies[i].count > 0 && c->copies[i].at->bytes > e.bytes) {
            e.bytes = c->copies[i].at->bytes;
        }
    }
    if (t->count == t->capacity) {
        t->capacity = 2 * t->capacity + 16;
        t->entries = ls_ctl_grow(t->entries, t->capacity, sizeof(*t->entries));
    }
    t->entries[t->count++] = e;
}

static const char *refusal_of_history(const struct ls_verify *v, const struct ls_ctl_layout *t)
{
    if (t->row_end == NULL) {
        return "its versions have transaction ids, which are each node's own. Rebuild the node";
    }
    for (size_t i = 0; i < v->count; i++) {
        const char *level = ls_ctl_variable(v->peers[i].reader, "secure_timestamp");

        if (strcmp(level, "YES") == 0 || strcmp(level, "REPLICATION") == 0) {
            return "secure_timestamp forbids writing its history. Rebuild the node";
        }
    }
    return NULL;
}

static bool begin_table(struct ls_repair *r, const json_t *table, const struct ls_ctl_layout *t)
{
    struct ls_verify_peer *p = &r->v.peers[0];

    if (r->count > 0 && r->tables[r->count - 1].object == table) {
        return true;
    }
    json_t *definition =
        ls_verify_definition(p->reader, &(struct ls_verify_object){"table", t->db, t->name});
    if (definition == NULL) {
        return ls_verify_failed(&r->v, p, p->reader);
    }
    r->tables = ls_ctl_grow(r->tables, r->count + 1, sizeof(*r->tables));
    r->tables[r->count++] =
        (struct ls_repair_table){.object = json_incref((json_t *)table), .definition = definition};
    bool exact = ls_repair_has_key(t);
    for (size_t i = 0; i < t->key_count; i++) {
        exact = exact && t->columns[t->key[i]].charset[0] == '\0';
    }
    r->tables[r->count - 1].has_exact_ids = exact;
    if (strcmp(ls_ctl_json_get(table, "type"), "SYSTEM VERSIONED") == 0) {
        r->tables[r->count - 1].refusal = refusal_of_history(&r->v, t);
    }
    return true;
}

bool ls_repair_examine(void *ctx, const json_t *table, const struct ls_ctl_layout *t,
                       const struct ls_ctl_bound *after, const struct ls_ctl_bound *through)
{
    struct ls_repair *r = ctx;
    struct ls_ctl_layout fine = ls_ctl_layout_fine(t);
    struct ls_ctl_buf where = {0};

    ls_ctl_chunk_where(&where, t, after, through);
    struct reading at = {r, &fine, where.text, ls_ctl_alloc(r->voters.peers * sizeof(*at.rows))};
    bool ok = ls_verify_each(&r->v, read_rows, &at) && begin_table(r, table, t);
    if (ok) {
        ls_repair_each_case(&r->voters, at.rows, add_entry, r);
    }
    for (size_t i = 0; i < r->voters.peers; i++) {
        ls_repair_rows_free(&at.rows[i]);
    }
    free(at.rows);
    ls_ctl_buf_free(&where);
    return ok;
}

/* ---- finishing ---- */

static void free_entry(struct ls_repair_entry *e)
{
    free(e->id.where);
    free(e->key);
    free(e->actions);
}

/* The latest finding of a row first. */
static int by_id(const void *a, const void *b)
{
    const struct ls_repair_entry *x = a, *y = b;
    int order = ls_repair_id_order(&x->id, &y->id);

    return order != 0 ? order : (x->found < y->found) - (x->found > y->found);
}

static void sort_entries(struct ls_repair_table *t)
{
    size_t kept = 0;

    if (t->count > 0) {
        qsort(t->entries, t->count, sizeof(*t->entries), by_id);
    }
    for (size_t i = 0; i < t->count; i++) {
        if (kept > 0 && ls_repair_id_order(&t->entries[kept - 1].id, &t->entries[i].id) == 0) {
            free_entry(&t->entries[i]);
        } else {
            t->undecided += t->entries[i].actions == NULL;
            t->entries[kept++] = t->entries[i];
        }
    }
    t->count = kept;
}

static int64_t count_actions(const struct ls_repair_table *t, size_t peer, enum ls_repair_action a)
{
    int64_t count = 0;

    for (size_t i = 0; i < t->count; i++) {
        count += t->entries[i].actions != NULL && t->entries[i].actions[peer] == a;
    }
    return count;
}

/* A row whose key differs from node to node looks like several rows that a majority lacks, and a
 * vote would delete it everywhere. A table that is not replicated has its only rows on one node. */
static const char *refusal_of(const struct ls_repair *r, const struct ls_repair_table *t)
{
    size_t deleting = 0;

    if (r->voters.source != LS_REPAIR_NO_PEER) {
        return NULL;
    }
    if (strcmp(ls_ctl_json_get(t->object, "engine"), "InnoDB") != 0 &&
        !ls_verify_has_accounts(ls_ctl_json_get(t->object, "db"),
                                ls_ctl_json_get(t->object, "name"))) {
        return "it is not InnoDB, so its writes may have reached only one node. " CHOOSE;
    }
    for (size_t i = 0; i < r->voters.peers - r->voters.replicas; i++) {
        deleting += count_actions(t, i, LS_REPAIR_DELETE) > 0;
    }
    return 2 * deleting > r->voters.cluster_size
               ? "most nodes have rows that the others lack, so there is no majority. " CHOOSE
               : NULL;
}

/* A row that most nodes lack may be a copy of one without a majority, under another id. */
static void keep_doubtful_rows(const struct ls_repair *r, struct ls_repair_table *t)
{
    bool doubts = t->undecided > 0 && !t->has_exact_ids;

    for (struct ls_repair_entry *e = t->entries; doubts && e < t->entries + t->count; e++) {
        if (e->actions != NULL && memchr(e->actions, LS_REPAIR_DELETE, r->voters.peers) != NULL) {
            free(e->actions);
            e->actions = NULL;
            t->undecided++;
        }
    }
}

size_t ls_repair_plan_finish(struct ls_repair *r)
{
    size_t rows = 0;

    for (struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        sort_entries(t);
        t->refusal = t->refusal != NULL ? t->refusal : refusal_of(r, t);
        keep_doubtful_rows(r, t);
        rows += t->refusal == NULL ? t->count - t->undecided : 0;
    }
    return rows;
}

void ls_repair_plan_free(struct ls_repair *r)
{
    for (struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        for (size_t i = 0; i < t->count; i++) {
            free_entry(&t->entries[i]);
        }
        free(t->entries);
        json_decref(t->object);
        json_decref(t->definition);
    }
    free(r->tables);
}

/* ---- showing ---- */

/* Prints "2 rows (keys 4, 7)" for those with this action on the peer, or with LS_REPAIR_KEEP for
 * those without a majority. */
static void put_rows(const struct ls_repair_table *t, size_t peer, enum ls_repair_action action,
                     int64_t count)
{
    int64_t named = 0;

    ls_ctl_put(LS_CTL_PLAIN, "%lld row%s", (long long)count, count == 1 ? "" : "s");
    for (const struct ls_repair_entry *e = t->entries; e < t->entries + t->count; e++) {
        if (e->key != NULL && named < KEYS_NAMED &&
            (e->actions != NULL ? e->actions[peer] == action && action != LS_REPAIR_KEEP
                                : action == LS_REPAIR_KEEP)) {
            ls_ctl_put(LS_CTL_PLAIN, "%s%s",
                       named++ > 0  ? ", "
                       : count == 1 ? " (key "
                                    : " (keys ",
                       e->key);
        }
    }
    ls_ctl_put(LS_CTL_PLAIN, "%s", named == 0 ? "" : named < count ? ", ...)" : ")");
}

static void show_node(const struct ls_repair *r, const struct ls_repair_table *t, size_t peer,
                      json_t *nodes)
{
    static const char *const verbs[LS_REPAIR_ACTIONS] = {"", "insert", "update", "delete"};
    json_t *node = json_pack("{s:o}", "node", ls_ctl_json_text(r->v.peers[peer].label));
    bool any = false;

    for (enum ls_repair_action a = LS_REPAIR_INSERT; a < LS_REPAIR_ACTIONS; a++) {
        int64_t count = count_actions(t, peer, a);

        json_object_set_new(node, verbs[a], json_integer(count));
        if (count > 0) {
            ls_ctl_put(LS_CTL_PLAIN, "%s%s%s %s ", any ? "" : "    ",
                       any ? "" : r->v.peers[peer].label, any ? "," : ":", verbs[a]);
            put_rows(t, peer, a, count);
            any = true;
        }
    }
    if (any) {
        ls_ctl_blank_line();
        json_array_append(nodes, node);
    }
    json_decref(node);
}

json_t *ls_repair_plan_show(const struct ls_repair *r)
{
    json_t *plan = json_array();

    for (const struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        json_t *nodes = json_array();

        ls_ctl_say(LS_CTL_BOLD, "table %s.%s: %zu row%s", ls_ctl_json_get(t->object, "db"),
                   ls_ctl_json_get(t->object, "name"), t->count,
                   t->count == 1 ? " differs" : "s differ");
        for (size_t i = 0; t->refusal == NULL && i < r->voters.peers; i++) {
            show_node(r, t, i, nodes);
        }
        if (t->refusal != NULL) {
            ls_ctl_say(LS_CTL_WARN, "    not repaired: %s", t->refusal);
        } else if (t->undecided > 0) {
            ls_ctl_put(LS_CTL_WARN, "    not repaired: there is no majority for ");
            put_rows(t, 0, LS_REPAIR_KEEP, (int64_t)t->undecided);
            ls_ctl_say(LS_CTL_WARN, ". " CHOOSE);
        }
        json_array_append_new(plan, json_pack("{s:O, s:O, s:I, s:I, s:s*, s:o}", "database",
                                              json_object_get(t->object, "db"), "name",
                                              json_object_get(t->object, "name"), "rows",
                                              (json_int_t)t->count, "without_majority",
                                              (json_int_t)t->undecided, "refusal", t->refusal,
                                              "nodes", nodes));
    }
    return plan;
}
