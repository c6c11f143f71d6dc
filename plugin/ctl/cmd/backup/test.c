/* lockstepctl backup test: restores to the cluster's present seqno, and compares the two. */
#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/rebuild/rebuild.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/cmd/backup/backup.h"
#include "plugin/ctl/compare/align.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/peers.h"
#include "plugin/problems/units.h"
#include "plugin/sql/lexer.h"
#include "wsrep/base/error.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 1'000'000;

static int64_t wait_us = 60000000, max_pause_us = 1000000;

/* ---- the census ----
 * What `backup test` compares: the definitions of all databases, tables, views, triggers, routines
 * and events, and a checksum of each InnoDB table. A census is a JSON object. Its keys, such as
 * "table `shop`.`orders`", lead to objects with `definition`, and for such a table `rows` and
 * `hash`. */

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
    LS_AUTO_BUF struct ls_ctl_buf rest = {};

    if (text == NULL || strstr(text, " DIRECTORY") == NULL) {
        return definition;
    }
    for (struct ls_lexer s = ls_lexer_of(text); s.size > 0;) {
        ls_lexer_seek(&s, "DATA DIRECTORY = ?|INDEX DIRECTORY = ?");
        const char *to = s.at;

        ls_ctl_buf_bytes(&rest, text,
                         (size_t)(to - text) - (s.size > 0 && to > text && to[-1] == ' '));
        for (int tokens = 0; tokens < 4; tokens++) {
            text = s.at + s.size;
            ls_lexer_next(&s);
        }
    }
    ls_ctl_buf_add(&rest, "%s", text);
    json_decref(definition);
    return ls_ctl_json_text(rest.text);
}

static json_t *read_definitions(struct ls_ctl_node *n)
{
    json_auto_t *objects = list_objects(n);
    json_auto_t *census = objects != NULL ? json_object() : NULL;

    for (size_t i = 0; census != NULL && i < json_array_size(objects); i++) {
        json_t *row = json_array_get(objects, i);
        struct ls_verify_object o = {ls_ctl_json_get(row, "kind"), ls_ctl_json_get(row, "db"),
                                     ls_ctl_json_get(row, "name")};
        LS_AUTO_BUF struct ls_ctl_buf key = {};

        ls_ctl_buf_sql(&key, "%s `%s`", o.kind, o.db);
        if (o.name[0] != '\0') {
            ls_ctl_buf_sql(&key, ".`%s`", o.name);
        }
        json_object_set(census, key.text, row);
        if (json_object_set_new(row, "definition",
                                without_directories(ls_verify_definition(n, &o))) != 0) {
            return NULL;
        }
    }
    return json_incref(census);
}

static bool add_checksums(struct ls_ctl_node *n, json_t *census, const char *whose)
{
    int64_t done = 0;
    const char *key;
    bool read = true;
    json_t *o;

    json_object_foreach(census, key, o)
    {
        struct ls_ctl_layout layout = {};
        struct ls_ctl_sum sum = {};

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

/* Of the one node of v, as it is at v->seqno. Clients may write meanwhile. */
static enum ls_rc census_of_cluster(struct ls_verify *v, json_t **out, struct ls_error *err)
{
    enum ls_verify_alignment alignment;
    int tries = 0;

    do {
        struct ls_verify_peer *p = &v->peers[0];
        json_auto_t *census = read_definitions(p->reader);

        alignment =
            census != NULL ? ls_verify_aligned(v, start_snapshot, NULL, true) : LS_VERIFY_FAILED;
        if (alignment == LS_VERIFY_ALIGNED && read_snapshot(p->reader, census)) {
            *out = json_incref(census);
            return LS_OK;
        }
        if (census == NULL || alignment == LS_VERIFY_ALIGNED) {
            ls_verify_failed(v, p, p->reader);
        }
    } while (alignment != LS_VERIFY_BUSY && ++tries < TRIES && ls_verify_may_retry(v) &&
             ls_verify_recover(v));
    return ls_error_set(err, LS_E_IO, "%.450s",
                        alignment == LS_VERIFY_BUSY ? v->no_barrier : v->error);
}

/* ---- the test ---- */

struct trial {
    struct ls_rebuild rebuild;
    char *uuid;             /* of the cluster */
    json_t *cluster, *copy; /* censuses */
};

static enum ls_rc check_node(struct ls_ctl_node *n, struct ls_error *err)
{
    static const char *const privileges[] = {"SELECT", "SHOW VIEW", "TRIGGER", "EVENT"};

    for (size_t i = 0; i < sizeof(privileges) / sizeof(privileges[0]); i++) {
        if (!ls_ctl_has_privilege(n, privileges[i], NULL)) {
            return ls_error_set(err, LS_E_IO, "the account needs %s ON *.*", privileges[i]);
        }
    }
    return ls_ctl_status(n, "wsrep_schema_change")[0] != '{'
               ? LS_OK
               : ls_error_set(err, LS_E_BUSY, "a 'lockstepctl alter' is in flight. Test after it");
}

static enum ls_rc read_cluster(struct trial *t, struct ls_error *err)
{
    LS_AUTO_BY(ls_verify_close) struct ls_verify v = {.alone = true, .max_pause_us = max_pause_us};

    if (max_pause_us == 0) {
        snprintf(v.no_barrier, sizeof(v.no_barrier), "clients are writing, and --max-pause is 0");
    }
    ls_verify_open(&v);
    LS_TRY(ls_verify_goes_on(&v) ? check_node(v.peers[0].reader, err)
                                 : ls_error_set(err, LS_E_IO, "there is no node to compare with"));
    t->uuid = ls_ctl_format("%s", ls_ctl_status(v.peers[0].reader, "wsrep_cluster_state_uuid"));
    ls_ctl_step("Taking checksums of the cluster");
    LS_TRY(census_of_cluster(&v, &t->cluster, err));
    t->rebuild.goal.seqno = v.seqno;
    return LS_OK;
}

static enum ls_rc await_route(struct ls_rebuild *r, struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + wait_us;
    enum ls_rc rc;
    bool last;

    do {
        last = ls_clock_us() >= deadline_us;
        rc = ls_rebuild_refresh(r, err);
        r->goal.timeline = ls_timeline_newest(r->goal.store);
        rc = rc != LS_OK ? rc : ls_rebuild_plan(r, err);
    } while (rc == LS_E_NOTFOUND && !last && ls_ctl_sleep(POLL_US));
    if (rc == LS_E_NOTFOUND &&
        ls_timeline_reported_end(r->goal.store, r->goal.timeline) < r->goal.seqno) {
        return ls_error_set(err, rc,
                            "the archive does not reach the cluster's seqno %" PRId64 ". Check %s",
                            r->goal.seqno, ls_advice_on_archiver());
    }
    return rc;
}

static enum ls_rc read_copy(struct trial *t, struct ls_error *err)
{
    struct ls_rebuild *r = &t->rebuild;

    ls_ctl_step("Checking the backup, and the archive up to seqno %" PRId64, r->goal.seqno);
    LS_TRY(await_route(r, err));
    if (!ls_ctl_json_is(r->route.backup->record, "cluster_uuid", t->uuid)) {
        return ls_error_set(err, LS_E_INVAL, "backup %s is of another cluster",
                            r->route.backup->name);
    }
    LS_TRY(ls_rebuild_run(r, NULL, err));
    ls_ctl_step("Taking checksums of the copy");
    struct ls_ctl_node *n = r->server.node;
    t->copy = ls_ctl_chunks_session(n) ? read_definitions(n) : NULL;
    return t->copy != NULL && add_checksums(n, t->copy, "the copy")
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "cannot read the copy: %.400s", n->error);
}

static void note_difference(json_t *differences, const char *key, const json_t *cluster,
                            const json_t *copy)
{
    const char *problem =
        copy == NULL      ? "is missing in the restore"
        : cluster == NULL ? "is only in the restore"
        : json_equal(json_object_get(cluster, "definition"), json_object_get(copy, "definition"))
            ? "has other rows"
            : "has another definition";

    ls_ctl_say(LS_CTL_BAD, "The %s %s.", key, problem);
    json_array_append_new(differences, json_pack("{s:s, s:s, s:O?, s:O?}", "object", key, "problem",
                                                 problem, "cluster", cluster, "restore", copy));
}

static enum ls_ctl_exit compare(const struct trial *t, json_t **out, struct ls_error *err)
{
    const struct ls_rebuild *r = &t->rebuild;
    json_t *differences = json_array(), *result = ls_rebuild_json(r), *o;
    json_int_t tables = 0, rows = 0;
    const char *key;

    json_object_foreach(t->cluster, key, o)
    {
        tables += json_object_get(o, "rows") != NULL;
        rows += ls_ctl_json_number(o, "rows", 0);
        if (!json_equal(o, json_object_get(t->copy, key))) {
            note_difference(differences, key, o, json_object_get(t->copy, key));
        }
    }
    json_object_foreach(t->copy, key, o)
    {
        if (json_object_get(t->cluster, key) == NULL) {
            note_difference(differences, key, NULL, o);
        }
    }
    bool equal = json_array_size(differences) == 0 && json_array_size(r->unreadable) == 0;
    bool passed = equal && !r->suspect && !r->fell_back;
    ls_ctl_say(equal ? LS_CTL_GOOD : LS_CTL_BAD,
               "Backup %s with %" PRId64
               " transactions of the archive %s the cluster at seqno %" PRId64
               " (%lld tables, %lld rows).",
               r->route.backup->name, r->route.count, equal ? "equals" : "differs from",
               r->route.seqno, tables, rows);
    if (!passed) {
        ls_ctl_say(LS_CTL_BAD, "The test has failed. %s",
                   equal ? "Take a new backup: see the warnings above."
                         : "Run 'lockstepctl verify', and take a new backup.");
    }
    json_object_update_new(result, json_pack("{s:b, s:I, s:I, s:o}", "passed", passed, "tables",
                                             tables, "rows", rows, "differences", differences));
    *out = result;
    (void)ls_error_set(err, LS_E_CORRUPT, "%s",
                       equal ? "the newest backup is damaged"
                             : "the restored copy differs from the cluster");
    return passed ? LS_CTL_OK : LS_CTL_PROBLEM;
}

enum ls_ctl_exit ls_trial_run(const struct ls_ctl_list *arguments, json_t **result)
{
    struct ls_error err = {};
    struct trial t = {};
    enum ls_ctl_exit code;

    *result = NULL;
    if (ls_rebuild_open(&t.rebuild, arguments) != LS_CTL_OK) {
        code = LS_CTL_USAGE;
    } else if (read_cluster(&t, &err) != LS_OK) {
        code = ls_ctl_fail(LS_CTL_FAILED, "Cannot take checksums of the cluster: %s", err.text);
    } else if (read_copy(&t, &err) != LS_OK) {
        code = ls_ctl_fail(LS_CTL_PROBLEM, "The test has failed: %s", err.text);
    } else {
        code = compare(&t, result, &err);
    }
    if ((code == LS_CTL_OK || code == LS_CTL_PROBLEM) && !ls_ctl_interrupted() &&
        ls_rebuild_choice.backup == NULL) {
        ls_job_status_outcome(t.rebuild.store, LS_JOB_TEST, code == LS_CTL_OK ? NULL : err.text,
                              NULL);
    }
    ls_rebuild_close(&t.rebuild);
    json_decref(t.cluster);
    json_decref(t.copy);
    free(t.uuid);
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    json_t *result;

    ls_ctl_show_steps();
    enum ls_ctl_exit code = ls_trial_run(arguments, &result);
    if (result != NULL) {
        ls_ctl_print_json(result);
    }
    return code;
}

static const struct ls_ctl_option options[] = {
    {"wait", "TIME", "How long the archive may take to reach that seqno. Default: 60s.",
     .duration_us = &wait_us},
    {"max-pause", "TIME", "The longest pause of commits for the snapshot. Default: 1s.",
     .duration_us = &max_pause_us},
    LS_REBUILD_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_backup_test_command = {
    .name = "backup test",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Prove that a backup and the archive restore the cluster",
    .description =
        "The command reads one node's definitions, and the checksums of its InnoDB tables, at a "
        "known seqno. It then makes a temporary restore to that seqno, and compares the two. It "
        "leaves the system databases out. " LS_STORE_HELP "\n\n"
        "The command exits with 1 if the two differ, if the restore fails, or if the newest backup "
        "is damaged. The JSON has `passed`, `backup`, `seqno`, `transactions`, `tables`, `rows` "
        "and `differences` (`object`, `problem`, `cluster`, `restore`).",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
