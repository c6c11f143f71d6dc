/* Collects the differing rows, groups their tables into families, and gathers the facts on which
 * compare/source_choice.h decides. */
#include "plugin/ctl/cmd/repair/plan.h"

#include "plugin/ctl/compare/compare.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/known_differences.h"
#include "plugin/ctl/compare/rows.h"
#include "plugin/ctl/schema/foreign_keys.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

/* ---- a table's definition ---- */

static const char *obstacle_of_history(const struct ls_verify *v, const struct ls_ctl_layout *t)
{
    if (t->row_end == NULL) {
        return "its versions have transaction ids, which are each node's own";
    }
    for (size_t i = 0; i < v->count; i++) {
        const char *level = ls_ctl_variable(v->peers[i].reader, "secure_timestamp");

        if (ls_is_among(level, "YES REPLICATION")) {
            return "secure_timestamp forbids writing its history";
        }
    }
    return NULL;
}

/* The server would look for a row by the hidden column of that index, which no query shows. */
static bool has_only_hash_key(const struct ls_ctl_layout *t, const json_t *parts)
{
    bool has_hash = false, has_key = false;

    LS_EACH_JSON (part, parts) {
        has_hash = has_hash || ls_ctl_json_is(part, "Index_type", "HASH");
    }
    LS_EACH_COLUMN(column, &t->columns)
    {
        has_key = has_key || column->in_key;
    }
    return has_hash && !has_key;
}

static const char *obstacle_of(const struct ls_verify *v, const json_t *object,
                               const struct ls_ctl_layout *t, const char *definition)
{
    /* The server then looks for a row by its stored bytes, which a query does not show. */
    if (t->key_count == 0 && strstr(definition, "\n  PRIMARY KEY (") == NULL &&
        strstr(definition, " COMPRESSED*/") != NULL) {
        return "it has a compressed column and no primary key";
    }
    if (!ls_is_among(ls_ctl_json_get(object, "engine"), "InnoDB Aria MyISAM")) {
        return "its storage engine cannot replace single rows";
    }
    if (ls_column_named(&t->columns, "FTS_DOC_ID") != NULL) {
        return "it has an FTS_DOC_ID column, whose values InnoDB does not allow to be reused";
    }
    return ls_ctl_json_is(object, "type", "SYSTEM VERSIONED") ? obstacle_of_history(v, t) : NULL;
}

/* parts: the rows of SHOW INDEX. A second unique index ties rows together, and so does a period
 * WITHOUT OVERLAPS. A key that is compared by bytes does not select the row that has it in another
 * case. */
static bool has_separate_rows(const struct ls_ctl_layout *t, const json_t *parts,
                              const char *definition)
{
    size_t unique = 0;

    LS_EACH_JSON (part, parts) {
        unique +=
            ls_ctl_json_is(part, "Non_unique", "0") && ls_ctl_json_is(part, "Seq_in_index", "1");
    }
    return t->key_count > 0 && t->key_unique && unique == 1 &&
           strstr(definition, "WITHOUT OVERLAPS") == NULL;
}

/* object is as ls_verify_schemas() has it. Returns why the table cannot be repaired, for free();
 * NULL if it can. Free the form in either case. */
static char *form_read(struct ls_verify *v, const json_t *object, const char *definition,
                       struct ls_repair_form *out)
{
    struct ls_ctl_node *n = v->peers[0].reader;

    *out = (struct ls_repair_form){.is_transactional = ls_ctl_json_is(object, "engine", "InnoDB")};
    json_auto_t *parts =
        ls_verify_layout(n, object, &out->coarse) &&
                ls_repair_shape_read(n, &out->coarse, &out->shape)
            ? ls_ctl_rows(n, "SHOW INDEX FROM `%s`.`%s`", out->coarse.db, out->coarse.name)
            : NULL;
    if (parts == NULL) {
        return ls_ctl_format("%s", n->error);
    }
    out->layout = ls_ctl_layout_fine(&out->coarse);
    out->has_separate_rows = has_separate_rows(&out->coarse, parts, definition);
    const char *obstacle = obstacle_of(v, object, &out->layout, definition);
    if (obstacle == NULL && has_only_hash_key(&out->layout, parts)) {
        obstacle = "it has a unique key USING HASH and no primary key";
    }
    return obstacle != NULL ? ls_ctl_format("%s", obstacle)
                            : ls_repair_zone_choose(v, &out->layout, definition, parts, &out->zone);
}

static void form_free(struct ls_repair_form *f)
{
    json_decref(f->zone.compared);
    ls_repair_shape_free(&f->shape);
    ls_ctl_layout_free(&f->coarse);
}

/* ---- the plan ---- */

size_t ls_repair_plan_find(const struct ls_repair *r, const char *db, const char *name)
{
    size_t i = 0;

    while (i < r->count &&
           (strcmp(r->tables[i].db, db) != 0 || strcmp(r->tables[i].name, name) != 0)) {
        i++;
    }
    return i;
}

/* ---- collecting ---- */

struct reading {
    struct ls_repair *r;
    const struct ls_ctl_layout *layout;
    struct ls_repair_pieces where;
    struct ls_repair_rows *rows; /* for each peer */
};

static bool read_rows(struct ls_verify_peer *p, void *ctx)
{
    const struct reading *at = ctx;

    return ls_repair_rows_read(p->reader, at->layout, NULL, &at->where,
                               &at->rows[p - at->r->v.peers]);
}

static struct ls_repair_step step_of(const struct ls_repair_case *c, size_t peer)
{
    const struct ls_repair_copy *own = &c->copies[peer], *right = &c->copies[c->right];

    if (own->count == right->count) {
        return ls_repair_copies_agree(own, right) ? (struct ls_repair_step){LS_REPAIR_KEEP, 0}
                                                  : (struct ls_repair_step){LS_REPAIR_UPDATE, 1};
    }
    return own->count < right->count
               ? (struct ls_repair_step){LS_REPAIR_INSERT, (uint32_t)(right->count - own->count)}
               : (struct ls_repair_step){LS_REPAIR_DELETE, (uint32_t)(own->count - right->count)};
}

static void add_entry(void *ctx, const struct ls_repair_case *c)
{
    struct ls_repair *r = ctx;
    struct ls_repair_table *t = &r->tables[r->count - 1];
    struct ls_repair_entry e = {.id = c->row->id, .found = t->count};

    e.id.where = ls_ctl_format("%s", e.id.where);
    e.key = c->row->key != NULL ? ls_ctl_format("%s", c->row->key) : NULL;
    e.steps = c->right != LS_REPAIR_NO_PEER ? ls_alloc(r->voters.peers * sizeof(*e.steps)) : NULL;
    for (size_t i = 0; i < r->voters.peers; i++) {
        if (e.steps != NULL) {
            e.steps[i] = step_of(c, i);
        }
        if (c->copies[i].count > 0 && c->copies[i].at->bytes > e.bytes) {
            e.bytes = c->copies[i].at->bytes;
        }
    }
    if (t->count == t->capacity) {
        t->capacity = 2 * t->capacity + 16;
        t->entries = ls_resize_array(t->entries, t->capacity, sizeof(*t->entries));
    }
    t->entries[t->count++] = e;
}

static bool begin_table(struct ls_repair *r, const json_t *table)
{
    struct ls_verify_peer *p = &r->v.peers[0];
    const char *db = ls_ctl_json_get(table, "db"), *name = ls_ctl_json_get(table, "name");

    if (r->count > 0 && r->tables[r->count - 1].object == table) {
        return true;
    }
    json_t *definition =
        ls_verify_definition(p->reader, &(struct ls_verify_object){"table", db, name});
    if (definition == NULL) {
        return ls_verify_failed(&r->v, p, p->reader);
    }
    r->tables = ls_resize_array(r->tables, r->count + 1, sizeof(*r->tables));
    r->tables[r->count] = (struct ls_repair_table){.object = json_incref((json_t *)table),
                                                   .db = db,
                                                   .name = name,
                                                   .definition = definition,
                                                   .family = r->count};
    r->count++;
    return true;
}

static bool examine(void *ctx, const json_t *table, const struct ls_ctl_layout *t,
                    const struct ls_ctl_bound *after, const struct ls_ctl_bound *through)
{
    struct ls_repair *r = ctx;
    struct ls_ctl_layout fine = ls_ctl_layout_fine(t);
    struct reading at = {r, &fine, {0}, ls_alloc(r->voters.peers * sizeof(*at.rows))};

    ls_ctl_chunk_where(ls_repair_pieces_add(&at.where), t, after, through);
    bool ok = ls_verify_each(&r->v, read_rows, &at) && begin_table(r, table);
    if (ok) {
        ls_repair_each_case(&r->voters, at.rows, add_entry, r);
    }
    for (size_t i = 0; i < r->voters.peers; i++) {
        ls_repair_rows_free(&at.rows[i]);
    }
    free(at.rows);
    ls_repair_pieces_free(&at.where);
    return ok;
}

bool ls_repair_covers(void *repair, const json_t *object)
{
    const struct ls_repair *r = repair;
    const char *db = ls_ctl_json_get(object, "db");

    return r->targets.count > 0
               ? ls_verify_targets_have(&r->targets, object)
               : !ls_is_among(db, "mysql sys") ||
                     ls_verify_is_system_table(db, ls_ctl_json_get(object, "name"));
}

/* Only a name as exact as the scrub's overrules an exclusion. */
static bool wants(void *ctx, const json_t *object)
{
    struct ls_repair *r = ctx;

    for (struct ls_verify_target *e = r->excluded.at; e < r->excluded.at + r->excluded.count; e++) {
        if (ls_verify_targets_have(&(struct ls_verify_targets){e, 1}, object) &&
            !ls_verify_targets_name(&r->targets, e->db, e->table)) {
            ls_verify_add_name(r->left_out, e->argument);
            return false;
        }
    }
    return true;
}

/* ---- families ---- */

static size_t find_end(const struct ls_repair *r, const json_t *key, enum ls_key_end end)
{
    return ls_repair_plan_find(r, ls_foreign_key_db(key, end), ls_foreign_key_table(key, end));
}

/* Compares the table at that end, unless that has been done. True: it has now. */
static bool compare_relative(struct ls_repair *r, const json_t *key, enum ls_key_end end,
                             json_t *seen)
{
    struct ls_verify_target target = {.db = (char *)ls_foreign_key_db(key, end),
                                      .table = (char *)ls_foreign_key_table(key, end)};
    json_t *object =
        json_pack("{s:s, s:s, s:s}", "kind", "table", "db", target.db, "name", target.table);
    LS_AUTO char *id = json_dumps(object, 0);
    bool is_new = !ls_repair_covers(r, object) && json_object_get(seen, id) == NULL;

    json_object_set_new(seen, id, object);
    if (is_new) {
        json_auto_t *tables = ls_verify_schemas(&r->v, &target, 1);

        ls_verify_rows(&r->v, tables);
    }
    return is_new;
}

/* A child that is repaired without its parent can get rows that refer to none. */
static void compare_relatives(struct ls_repair *r, const json_t *keys)
{
    json_auto_t *seen = json_object();

    for (bool more = true; more && ls_verify_goes_on(&r->v);) {
        more = false;
        for (size_t i = 0; i < 2 * json_array_size(keys); i++) {
            const json_t *key = json_array_get(keys, i / 2);

            more |= find_end(r, key, i % 2) < r->count && compare_relative(r, key, 1 - i % 2, seen);
        }
    }
}

static void tie(struct ls_repair *r, size_t child, size_t parent)
{
    size_t a = r->tables[child].family, b = r->tables[parent].family;

    r->tables[child].has_own_parents |= child == parent;
    for (struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        if (t->family == a || t->family == b) {
            t->family = a < b ? a : b;
        }
    }
}

static bool find_families(struct ls_repair *r)
{
    struct ls_verify_peer *p = &r->v.peers[0];
    json_auto_t *keys = ls_foreign_keys_read(p->reader, LS_KEYS_OF, NULL, NULL);

    if (keys == NULL) {
        return ls_verify_failed(&r->v, p, p->reader);
    }
    compare_relatives(r, keys);
    LS_EACH_JSON (key, keys) {
        size_t child = find_end(r, key, LS_KEY_CHILD);
        size_t parent = find_end(r, key, LS_KEY_PARENT);

        if (child < r->count && parent < r->count) {
            tie(r, child, parent);
        }
    }
    return ls_verify_goes_on(&r->v);
}

/* ---- the facts ---- */

static void free_entry(struct ls_repair_entry *e)
{
    free(e->id.where);
    free(e->key);
    free(e->steps);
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
            t->entries[kept++] = t->entries[i];
        }
    }
    t->count = kept;
}

static void count_steps(struct ls_repair_table *t, size_t peers)
{
    t->facts.tallies = t->tallies = ls_alloc(peers * sizeof(*t->tallies));
    for (const struct ls_repair_entry *e = t->entries; e < t->entries + t->count; e++) {
        t->facts.undecided += e->steps == NULL;
        for (size_t i = 0; e->steps != NULL && i < peers; i++) {
            const struct ls_repair_step *s = &e->steps[i];

            t->tallies[i].inserted += s->action == LS_REPAIR_INSERT ? s->rows : 0;
            t->tallies[i].updated += s->action == LS_REPAIR_UPDATE ? s->rows : 0;
            t->tallies[i].deleted += s->action == LS_REPAIR_DELETE ? s->rows : 0;
        }
    }
}

/* Counts on the node with the fewest changes, whose count is least likely to be cut off. */
static bool count_right_rows(struct ls_repair *r, struct ls_repair_table *t)
{
    size_t best = 0;

    for (size_t i = 1; i < r->voters.peers; i++) {
        best = t->tallies[i].deleted < t->tallies[best].deleted ? i : best;
    }
    struct ls_verify_peer *p = &r->v.peers[best];
    LS_AUTO char *rows = ls_ctl_value(
        p->reader, "SELECT COUNT(*) FROM (SELECT 1 FROM `%s`.`%s`%s LIMIT %d) t", t->db, t->name,
        t->form.coarse.row_end != NULL ? " FOR SYSTEM_TIME ALL" : "", LS_REPAIR_COUNTED);
    if (rows == NULL) {
        return ls_verify_failed(&r->v, p, p->reader);
    }
    t->facts.right_rows =
        strtoll(rows, NULL, 10) + t->tallies[best].inserted - t->tallies[best].deleted;
    return true;
}

static bool is_compared(const struct ls_verify *v, const struct ls_repair_table *t)
{
    LS_EACH_JSON (gap, v->not_compared) {
        if (ls_ctl_json_is(gap, "database", t->db) && ls_ctl_json_is(gap, "name", t->name)) {
            return false;
        }
    }
    return true;
}

/* Until a repair has finished, only its source has a table that a node really had. */
static void find_unfinished(struct ls_repair *r, struct ls_repair_table *t)
{
    t->begun_from = ls_verify_known_source(&r->v, t->db, t->name);
    t->begun_peer = LS_REPAIR_NO_PEER;
    t->facts.is_mixed = t->begun_from != NULL;
    for (size_t i = 0; t->begun_from != NULL && i < r->voters.peers; i++) {
        if (strcmp(r->v.peers[i].label, t->begun_from) == 0) {
            t->begun_peer = i;
            t->facts.is_mixed = !ls_repair_is_right(&t->facts, i);
        }
    }
}

static bool gather_facts(struct ls_repair *r, struct ls_repair_table *t)
{
    struct ls_repair_facts *f = &t->facts;
    const char *definition = json_string_value(t->definition);

    sort_entries(t);
    count_steps(t, r->voters.peers);
    find_unfinished(r, t);
    t->obstacle = form_read(&r->v, t->object, definition != NULL ? definition : "", &t->form);
    f->is_writable = t->obstacle == NULL;
    f->has_accounts = ls_verify_has_accounts(t->db, t->name);
    f->is_replicated = t->form.is_transactional || f->has_accounts;
    f->is_asked = ls_repair_covers(r, t->object);
    f->needs_name = (!f->is_replicated || r->excludes_more) &&
                    !ls_verify_targets_name(&r->targets, t->db, t->name);
    /* Beside writes, a table without snapshots is compared only up to its first difference. */
    f->is_compared = is_compared(&r->v, t) || (!f->is_replicated && t->form.has_separate_rows);
    return count_right_rows(r, t);
}

static void choose(struct ls_repair *r, size_t family)
{
    LS_AUTO struct ls_repair_facts *facts = ls_alloc(r->count * sizeof(*facts));
    LS_AUTO size_t *places = ls_alloc(r->count * sizeof(*places));
    size_t count = 0;

    for (size_t i = family; i < r->count; i++) {
        if (r->tables[i].family == family) {
            facts[count] = r->tables[i].facts;
            places[count++] = i;
        }
    }
    struct ls_repair_choice c = ls_repair_choose(
        facts, count, r->voters.peers, r->voters.peers - r->voters.replicas, r->voters.source);
    c.table = places[c.table];
    for (size_t i = 0; i < count; i++) {
        r->tables[places[i]].choice = c;
    }
}

bool ls_repair_plan_make(struct ls_repair *r)
{
    r->v.guide = (struct ls_verify_guide){.ctx = r, .wants = wants, .examine = examine};
    ls_verify_compare(&r->v, &r->targets);
    bool ok = ls_verify_goes_on(&r->v) && (r->count == 0 || find_families(r));
    r->v.guide = (struct ls_verify_guide){};
    for (size_t i = 0; ok && i < r->count; i++) {
        ok = gather_facts(r, &r->tables[i]);
    }
    for (size_t i = 0; ok && i < r->count; i++) {
        if (r->tables[i].family == i) {
            choose(r, i);
        }
    }
    return ok;
}

size_t ls_repair_plan_rows(const struct ls_repair *r)
{
    size_t rows = 0;

    for (const struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        rows += t->choice.verdict == LS_REPAIR_GOES_AHEAD ? t->count : 0;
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
        free(t->tallies);
        free(t->obstacle);
        free(t->begun_from);
        form_free(&t->form);
        json_decref(t->object);
        json_decref(t->definition);
    }
    free(r->tables);
    ls_verify_targets_free(&r->targets);
    ls_verify_targets_free(&r->excluded);
    json_decref(r->scrub);
    json_decref(r->left_out);
}
