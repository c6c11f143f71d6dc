/* See logged_tables.h. */
#include "plugin/ctl/archive/history/logged_tables.h"

#include "plugin/ctl/archive/log/changes.h"
#include "plugin/sql/ddl_effect.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <stdlib.h>

constexpr int64_t SYNC_TIMEOUT_US = 60'000'000;

enum ls_rc ls_schema_open(struct ls_schema *s, struct ls_ctl_node *n,
                          const struct ls_source *source, int64_t seqno, struct ls_error *err)
{
    *s = (struct ls_schema){.node = n, .tables = json_object()};

    LS_TRY(ls_history_open(&s->history, source->dir, source->key_file, err));
    return ls_history_seek(&s->history, seqno - 1, err);
}

void ls_schema_close(struct ls_schema *s)
{
    for (size_t i = 0; i < s->count; i++) {
        free((void *)(uintptr_t)s->statements[i].sql.text);
        free((void *)(uintptr_t)s->statements[i].sql.db);
    }
    free(s->statements);
    json_decref(s->tables);
    ls_columns_free(&s->last);
    ls_history_close(&s->history);
    *s = (struct ls_schema){};
}

static enum ls_rc collect(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct ls_schema *s = ctx;
    struct ls_ctl_buf text = {};

    if (c->event.type == LS_EVENT_QUERY) {
        ls_ctl_buf_bytes(&text, c->text, c->text_size);
        s->statements = ls_resize_array(s->statements, s->count + 1, sizeof(*s->statements));
        s->statements[s->count++] = (struct ls_later_statement){
            s->history.transaction.seqno, {text.text, text.size, ls_ctl_format("%s", c->db)}};
    }
    return LS_OK;
}

/* Waits until the server has applied what the cluster has committed, and gives its position. A node
 * that a takeover has left behind applies nothing more, and is where its own commits are read. */
static enum ls_rc read_position(struct ls_ctl_node *n, int64_t *seqno, struct ls_error *err)
{
    int64_t timeout_us = n->timeout_us;

    n->timeout_us = SYNC_TIMEOUT_US;
    bool synced = ls_ctl_exec(n, "%s",
                              ls_ctl_status_is(n, "lockstep_superseded", "ON")
                                  ? "SET SESSION wsrep_dirty_reads = ON"
                                  : "SET STATEMENT wsrep_sync_wait = 15 FOR SELECT 1") &&
                  ls_ctl_refresh(n);
    n->timeout_us = timeout_us;
    *seqno = ls_ctl_status_number(n, "wsrep_last_committed", -1);
    return synced && *seqno >= 0 ? LS_OK
                                 : ls_error_set(err, LS_E_IO, "%s: %.300s", n->name, n->error);
}

/* Waits only once for each certification result or for a log that ends early, and not again for
 * each row that is printed. */
static enum ls_rc read_next(struct ls_schema *s, struct ls_error *err)
{
    const enum ls_rc rc =
        s->stuck ? ls_history_next(&s->history, err) : ls_history_next_patiently(&s->history, err);

    s->stuck = rc == LS_E_BUSY || (rc == LS_E_NOTFOUND && s->history.seqno < s->history.upto);
    return rc;
}

enum ls_rc ls_schema_catch_up(struct ls_schema *s, struct ls_error *err)
{
    struct ls_history *h = &s->history;
    enum ls_rc rc = read_position(s->node, &h->upto, err);

    while (rc == LS_OK && (rc = read_next(s, err)) == LS_OK) {
        rc = h->transaction.has_statement ? ls_changes_each(h, collect, s, err) : LS_OK;
    }
    if (rc != LS_E_NOTFOUND) {
        return rc;
    }
    if (!ls_ctl_status_is(s->node, "wsrep_cluster_state_uuid", LS_UUID_STR(&h->config.group))) {
        return ls_error_set(err, LS_E_INVAL, "%s is in another cluster than the log in %s",
                            s->node->name, h->files.dir);
    }
    if (h->seqno < h->upto) {
        return ls_error_set(err, LS_E_TIMEOUT,
                            "the log in %s has final outcomes only up to seqno %" PRId64
                            ", and %s is at %" PRId64,
                            h->files.dir, h->seqno, s->node->name, h->upto);
    }
    return LS_OK;
}

/* During a fenced change, a node can have the new columns before the log has the change's end. */
static enum ls_rc check_not_fenced(const struct ls_ctl_node *n, const char *db, const char *table,
                                   struct ls_error *err)
{
    json_auto_t *change = ls_ctl_status_json(n, "wsrep_schema_change");
    bool fenced = ls_ctl_json_is(change, "method", "fenced") &&
                  ls_ctl_json_is(change, "schema", db) && ls_ctl_json_is(change, "table", table);

    return fenced ? ls_error_set(err, LS_E_VERSION, "%s.%s is being altered by 'lockstepctl alter'",
                                 db, table)
                  : LS_OK;
}

/* An object with the columns, and the positions `from` and `to` between which they were read. */
static enum ls_rc read_table(struct ls_schema *s, const char *db, const char *table, json_t **out,
                             struct ls_error *err)
{
    int64_t from;

    LS_TRY(read_position(s->node, &from, err));
    json_auto_t *columns = ls_ctl_rows(s->node, LS_COLUMNS_QUERY, db, table);
    if (columns == NULL) {
        return ls_error_set(err, LS_E_IO, "%s: %.300s", s->node->name, s->node->error);
    }
    LS_TRY(ls_schema_catch_up(s, err));
    LS_TRY(check_not_fenced(s->node, db, table, err));
    *out = json_pack("{s:O, s:I, s:I}", "columns", columns, "from", (json_int_t)from, "to",
                     (json_int_t)s->history.upto);
    return LS_OK;
}

/* The statement that lies between this seqno and the reading of the definition; or NULL. */
static const struct ls_later_statement *find_between(const struct ls_schema *s, const json_t *known,
                                                     int64_t seqno, const char *db,
                                                     const char *table)
{
    int64_t from = ls_ctl_json_number(known, "from", 0), to = ls_ctl_json_number(known, "to", 0);

    for (size_t i = 0; i < s->count; i++) {
        const struct ls_later_statement *c = &s->statements[i];

        if (c->seqno > (seqno < from ? seqno : from) &&
            ls_ddl_may_change_columns(&c->sql, db, table)) {
            return c->seqno <= (seqno > to ? seqno : to) ? c : NULL;
        }
    }
    return NULL;
}

enum ls_rc ls_schema_columns(struct ls_schema *s, int64_t seqno, const char *db, const char *table,
                             struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf key = {};

    LS_TRY(seqno > s->history.seqno ? ls_schema_catch_up(s, err) : LS_OK);
    ls_ctl_buf_sql(&key, "`%s`.`%s`", db, table);
    json_t *known = json_object_get(s->tables, key.text);
    if (known == NULL || (seqno > ls_ctl_json_number(known, "from", 0) &&
                          find_between(s, known, seqno, db, table) != NULL)) {
        LS_TRY(read_table(s, db, table, &known, err));
        json_object_set_new_nocheck(s->tables, key.text, known);
    }
    const struct ls_later_statement *change = find_between(s, known, seqno, db, table);
    if (change != NULL) {
        LS_AUTO_BUF struct ls_ctl_buf text = {};

        ls_words_add_excerpt(&text, &change->sql, 120);
        return ls_error_set(err, LS_E_VERSION,
                            "%s.%s may have been altered since, at seqno %" PRId64 ": %s", db,
                            table, change->seqno, text.text);
    }
    if (json_array_size(json_object_get(known, "columns")) == 0) {
        return ls_error_set(err, LS_E_VERSION, "%s has no table %s.%s that this account may read",
                            s->node->name, db, table);
    }
    if (s->last.rows != json_object_get(known, "columns")) {
        ls_columns_free(&s->last);
        ls_columns_take(json_incref(json_object_get(known, "columns")), &s->last);
    }
    return LS_OK;
}
