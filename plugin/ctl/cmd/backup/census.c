/* See census.h. */
#include "plugin/ctl/cmd/backup/census.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/compare/align.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/schema/sql_tokens.h"

#include <mysqld_error.h>
#include <stdio.h>
#include <string.h>

#define TRIES 5

/* Each node writes the system databases, and the work tables of `alter`, for itself. It also takes
 * its own block of a sequence's values. */
static json_t *list_objects(struct ls_ctl_node *n)
{
    return ls_ctl_rows(
        n, "SELECT * FROM (SELECT 'database' AS kind, SCHEMA_NAME AS db, '' AS name, 0 AS has_rows"
           " FROM information_schema.SCHEMATA"
           " UNION ALL SELECT IF(TABLE_TYPE = 'VIEW', 'view', 'table'), TABLE_SCHEMA, TABLE_NAME,"
           " ENGINE <=> 'InnoDB' AND TABLE_TYPE <> 'SEQUENCE' FROM information_schema.TABLES"
           " UNION ALL SELECT 'trigger', TRIGGER_SCHEMA, TRIGGER_NAME, 0"
           " FROM information_schema.TRIGGERS"
           " UNION ALL SELECT 'routine', ROUTINE_SCHEMA, ROUTINE_NAME, 0"
           " FROM information_schema.ROUTINES"
           " UNION ALL SELECT 'event', db, CONVERT(name USING utf8mb3), 0 FROM mysql.event) objects"
           " WHERE db NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
           " AND LEFT(db, 9) <> '#mysql50#' AND LEFT(name, 10) <> '_lockstep_'");
}

/* A restore puts every table into its data directory. Takes the reference, which may be NULL. */
static json_t *without_directories(json_t *definition)
{
    const char *text = json_string_value(definition);
    struct ls_ctl_buf rest = {0};

    if (text == NULL || strstr(text, " DIRECTORY") == NULL) {
        return definition;
    }
    for (struct ls_tokens s = ls_tokens_of(text, strlen(text)); s.size > 0;) {
        const char *to = ls_tokens_seek(&s, "DATA DIRECTORY = ?", "INDEX DIRECTORY = ?");

        ls_ctl_buf_bytes(&rest, text,
                         (size_t)(to - text) - (s.size > 0 && to > text && to[-1] == ' '));
        for (int tokens = 0; tokens < 4; tokens++) {
            text = s.at + s.size;
            ls_tokens_advance(&s);
        }
    }
    ls_ctl_buf_add(&rest, "%s", text);
    json_decref(definition);
    definition = ls_ctl_json_text(rest.text);
    ls_ctl_buf_free(&rest);
    return definition;
}

static json_t *read_definitions(struct ls_ctl_node *n)
{
    json_auto_t *objects = list_objects(n);
    json_t *census = objects != NULL ? json_object() : NULL;

    for (size_t i = 0; census != NULL && i < json_array_size(objects); i++) {
        json_t *row = json_array_get(objects, i);
        struct ls_verify_object o = {ls_ctl_json_get(row, "kind"), ls_ctl_json_get(row, "db"),
                                     ls_ctl_json_get(row, "name")};
        LS_AUTO_BUF struct ls_ctl_buf key = {0};

        ls_ctl_buf_sql(&key, "%s `%s`", o.kind, o.db);
        if (o.name[0] != '\0') {
            ls_ctl_buf_sql(&key, ".`%s`", o.name);
        }
        json_object_set(census, key.text, row);
        if (json_object_set_new(row, "definition",
                                without_directories(ls_verify_definition(n, &o))) != 0) {
            json_decref(census);
            census = NULL;
        }
    }
    return census;
}

static bool add_checksums(struct ls_ctl_node *n, json_t *census, const char *whose)
{
    int64_t done = 0;
    const char *key;
    bool read = true;
    json_t *o;

    json_object_foreach(census, key, o)
    {
        struct ls_ctl_layout layout = {0};
        struct ls_ctl_sum sum = {0};

        ls_ctl_progress(done++, (int64_t)json_object_size(census), "objects", "Reading %s", whose);
        if (read && ls_ctl_json_number(o, "has_rows", 0) != 0) {
            read = ls_ctl_layout_read(n, ls_ctl_json_get(o, "db"), ls_ctl_json_get(o, "name"),
                                      &layout) &&
                   ls_ctl_chunk_sum(n, &layout, NULL, NULL, &sum);
            json_object_set_new(o, "rows", json_integer(sum.rows));
            json_object_set_new(o, "hash", json_string(sum.hash));
            ls_ctl_layout_free(&layout);
        }
    }
    ls_ctl_progress_end();
    return read;
}

json_t *ls_census_of_copy(struct ls_ctl_node *n, struct ls_error *err)
{
    json_t *census = ls_ctl_chunks_session(n) ? read_definitions(n) : NULL;

    if (census != NULL && add_checksums(n, census, "the copy")) {
        return census;
    }
    json_decref(census);
    ls_error_set(err, LS_E_IO, "cannot read the copy: %.400s", n->error);
    return NULL;
}

static bool start_snapshot(struct ls_verify_peer *p, void *ctx)
{
    return ls_ctl_exec(p->reader, "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
}

/* No snapshot has definitions. They count for its seqno if they are equal before it and at the end.
 */
static bool read_snapshot(struct ls_ctl_node *n, json_t *census)
{
    json_auto_t *before = json_deep_copy(census);
    json_auto_t *after = add_checksums(n, census, "the cluster") && ls_ctl_exec(n, "COMMIT")
                             ? read_definitions(n)
                             : NULL;
    bool same = json_equal(before, after);

    if (after != NULL && !same) {
        n->error_number = ER_TABLE_DEF_CHANGED;
        snprintf(n->error, sizeof(n->error), "DDL keeps changing the definitions");
    }
    return same;
}

json_t *ls_census_of_cluster(struct ls_verify *v, struct ls_error *err)
{
    enum ls_verify_alignment alignment;
    int tries = 0;

    do {
        struct ls_verify_peer *p = &v->peers[0];
        json_t *census = read_definitions(p->reader);

        alignment =
            census != NULL ? ls_verify_aligned(v, start_snapshot, NULL, true) : LS_VERIFY_FAILED;
        if (alignment == LS_VERIFY_ALIGNED && read_snapshot(p->reader, census)) {
            return census;
        }
        if (census == NULL || alignment == LS_VERIFY_ALIGNED) {
            ls_verify_failed(v, p, p->reader);
        }
        json_decref(census);
    } while (alignment != LS_VERIFY_BUSY && ++tries < TRIES && ls_verify_may_retry(v) &&
             ls_verify_recover(v));
    ls_error_set(err, LS_E_IO, "%.450s", alignment == LS_VERIFY_BUSY ? v->no_barrier : v->error);
    return NULL;
}
