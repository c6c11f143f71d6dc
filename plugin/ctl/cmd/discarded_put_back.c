/* lockstepctl discarded put-back: repeats the row changes of a discarded commit in one new
 * transaction. The server finds a row by its key alone, so each is first locked and compared. */
#include "plugin/binlog/write.h"
#include "plugin/ctl/archive/history/row_match.h"
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/schema/foreign_keys.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>
#include <strings.h>

constexpr int KEY_TEXT_BYTES = 200;

static bool allows_cascades;

struct put_back {
    struct ls_ctl_node *node;
    int64_t seqno;
    int64_t total, done;    /* rows */
    char *refusal;          /* NULL: there is none */
    bool needs_export;      /* it cannot be checked, so only a binary log can repeat it */
    json_t *all_keys;       /* LS_KEYS_ALL; NULL until a row needs them */
    json_t *keys_by_parent; /* what ls_foreign_keys_cascading() has returned, by quoted name */

    /* The table of the row event at hand. */
    char *table; /* its quoted name */
    struct ls_columns columns;
    const json_t *keys; /* that cascade from it; set by read_keys() */
    bool is_sequence, is_versioned;

    struct ls_value before[LS_COLUMNS_MAX], after[LS_COLUMNS_MAX];
    bool compared[LS_COLUMNS_MAX];
};

/* Takes over the text. The result ends the walk over the events. */
static enum ls_rc refuse(struct put_back *b, char *text)
{
    b->refusal = text;
    return LS_E_INVAL;
}

static enum ls_rc refuse_unchecked(struct put_back *b, char *text)
{
    b->needs_export = true;
    return refuse(b, text);
}

static enum ls_rc fail_query(const struct put_back *b, struct ls_error *err)
{
    return ls_error_set(err, LS_E_IO, "%s: %.300s", b->table, b->node->error);
}

static enum ls_rc open_table(struct put_back *b, const struct ls_table_map *map,
                             struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf name = {};

    ls_ctl_buf_sql(&name, "`%s`.`%s`", map->db, map->name);
    if (b->table != NULL && strcmp(b->table, name.text) == 0) {
        return LS_OK;
    }
    free(b->table);
    b->table = ls_ctl_format("%s", name.text);
    ls_columns_free(&b->columns);
    LS_AUTO char *kind =
        ls_ctl_value(b->node,
                     "SELECT CONCAT(TABLE_TYPE, ' in ', IFNULL(ENGINE, 'no engine')) FROM"
                     " information_schema.TABLES WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
                     map->db, map->name);
    if (kind == NULL && b->node->error_number == 0) {
        return refuse(b, ls_ctl_format("%s does not exist", b->table));
    }
    if (kind == NULL || !ls_columns_read(b->node, map->db, map->name, &b->columns)) {
        return fail_query(b, err);
    }
    b->is_sequence = strncmp(kind, "SEQUENCE", strlen("SEQUENCE")) == 0;
    b->is_versioned = strcmp(kind, "SYSTEM VERSIONED in InnoDB") == 0;
    if (!b->is_sequence && !b->is_versioned && strcmp(kind, "BASE TABLE in InnoDB") != 0) {
        return refuse_unchecked(
            b,
            ls_ctl_format("%s is a %s, whose rows a refusal could not take back", b->table, kind));
    }
    return b->columns.count <= map->count /* hash indexes and versioning have hidden ones */
               ? LS_OK
               : refuse_unchecked(b, ls_ctl_format("%s has got other columns since", b->table));
}

/* Reads the next row's images into b->before and b->after. Returns all bytes of that row; none if
 * it cannot be decoded. */
static struct ls_piece next_row(struct put_back *b, struct ls_rows *rows,
                                const struct ls_table_map *map)
{
    const uint8_t *start = rows->rest.pos;
    const bool valid = ls_rows_next_image(rows, map, 0, b->before) &&
                       (rows->kind != LS_ROW_UPDATE || ls_rows_next_image(rows, map, 1, b->after));

    return (struct ls_piece){start, valid ? (size_t)(rows->rest.pos - start) : 0};
}

/* Counts the rows, and finds the reasons to refuse that need no row of the server. */
static enum ls_rc check_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct put_back *b = ctx;

    if (c->event.type == LS_EVENT_QUERY) {
        return refuse_unchecked(b,
                                ls_ctl_format("it is a statement, which has no rows to compare"));
    }
    if (c->map == NULL) {
        return LS_OK;
    }
    LS_TRY(open_table(b, c->map, err));
    if (b->is_sequence) {
        return LS_OK;
    }
    for (uint32_t i = 0; c->rows.kind != LS_ROW_INSERT && i < b->columns.count; i++) {
        if (!b->columns.at[i].generated && !ls_rows_have_column(&c->rows, i)) {
            return refuse_unchecked(b, ls_ctl_format("it has only some columns of the rows of %s, "
                                                     "because binlog_row_image was not FULL",
                                                     b->table));
        }
    }
    for (struct ls_rows rows = c->rows; ls_reader_left(&rows.rest) > 0; b->total++) {
        if (next_row(b, &rows, c->map).len == 0) {
            return refuse_unchecked(b, ls_ctl_format("the rows of %s cannot be decoded", b->table));
        }
    }
    return LS_OK;
}

/* Refuses the row in b->before for this reason, and names it by the condition on its key. */
static enum ls_rc refuse_row(struct put_back *b, const struct ls_table_map *map, const char *reason)
{
    static const char head[] = " OR (1 AND ";
    LS_AUTO_BUF struct ls_ctl_buf key = {};

    memset(b->compared, false, sizeof(b->compared));
    ls_row_match_add(&key, &b->columns, map, b->before, b->compared);
    const bool has_key = key.size > strlen(head);
    return refuse(b, ls_ctl_format("a row of %s%s%.*s %s", b->table, has_key ? " (" : "",
                                   KEY_TEXT_BYTES, has_key ? key.text + strlen(head) : "", reason));
}

/* Locks the row that b->before describes. Refuses for this reason if it has other values, is gone,
 * or fails the condition, in which it is called `parent`. */
static enum ls_rc lock_row(struct put_back *b, const struct ls_table_map *map,
                           const char *condition, const char *reason, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf where = {};

    memset(b->compared, true, sizeof(b->compared));
    ls_row_match_add(&where, &b->columns, map, b->before, b->compared);
    LS_AUTO char *found = ls_ctl_value(b->node,
                                       "SET STATEMENT time_zone = '+00:00' FOR SELECT 1 FROM "
                                       "`%s`.`%s` parent WHERE (0%s)%s LIMIT 1 FOR UPDATE",
                                       map->db, map->name, where.text, condition);
    return found != NULL                ? LS_OK
           : b->node->error_number != 0 ? fail_query(b, err)
                                        : refuse_row(b, map, reason);
}

/* Whether the UPDATE at hand may change the column. A generated one can be absent from the log. */
static bool may_change(const struct put_back *b, const char *column)
{
    for (size_t i = 0; i < b->columns.count; i++) {
        if (strcasecmp(b->columns.at[i].name, column) == 0) {
            return b->after[i].state == LS_VALUE_ABSENT ||
                   !ls_values_equal(&b->before[i], &b->after[i]);
        }
    }
    return true;
}

/* Whether the row change at hand may be a deletion. The log has that of a versioned row as an
 * UPDATE of its period alone. */
static bool may_delete(const struct put_back *b, enum ls_row_kind kind)
{
    for (size_t i = 0; kind == LS_ROW_UPDATE && i < b->columns.count; i++) {
        if (!b->columns.at[i].generated && b->after[i].state != LS_VALUE_ABSENT &&
            !ls_values_equal(&b->before[i], &b->after[i])) {
            return false;
        }
    }
    return kind == LS_ROW_DELETE || b->is_versioned;
}

/* Whether the row change at hand may set off the key whose columns are the rows of b->keys from
 * `first` to before `end`. */
static bool may_cascade(const struct put_back *b, const struct ls_change *c, size_t first,
                        size_t end)
{
    const json_t *key = json_array_get(b->keys, first);
    const int64_t rule = ls_ctl_json_number(key, "rule", LS_KEY_ON_DELETE | LS_KEY_ON_UPDATE);
    bool updates = false;

    for (size_t i = first; c->rows.kind == LS_ROW_UPDATE && i < end; i++) {
        updates |= may_change(b, ls_ctl_json_get(json_array_get(b->keys, i), "col"));
    }
    return ((rule & LS_KEY_ON_UPDATE) != 0 && updates) ||
           ((rule & LS_KEY_ON_DELETE) != 0 && may_delete(b, c->rows.kind));
}

static bool read_keys(struct put_back *b, const struct ls_change *c)
{
    if (b->all_keys == NULL) {
        b->all_keys = ls_foreign_keys_read(b->node, LS_KEYS_ALL, NULL, NULL);
    }
    if (b->keys_by_parent == NULL) {
        b->keys_by_parent = json_object();
    }
    if (b->all_keys != NULL && json_object_get(b->keys_by_parent, b->table) == NULL) {
        json_object_set_new_nocheck(
            b->keys_by_parent, b->table,
            ls_foreign_keys_cascading(b->node, b->all_keys, c->map->db, c->map->name));
    }
    b->keys = json_object_get(b->keys_by_parent, b->table);
    return b->keys != NULL;
}

/* Refuses if a foreign key would pass the change of the locked row on to a child. The log lacks the
 * rows that a cascade has changed, so any child may be newer than the commit. */
static enum ls_rc check_children(struct put_back *b, const struct ls_change *c,
                                 struct ls_error *err)
{
    if (allows_cascades || (c->rows.flags & LS_ROWS_NO_FOREIGN_KEY_CHECKS) != 0) {
        return LS_OK;
    }
    if (!read_keys(b, c)) {
        return ls_error_set(err, LS_E_IO, "cannot read the foreign keys: %.300s", b->node->error);
    }
    for (size_t first = 0, end; first < json_array_size(b->keys); first = end) {
        const json_t *key = json_array_get(b->keys, first);

        end = first + (size_t)ls_ctl_json_number(key, "size", 1);
        if (may_cascade(b, c, first, end)) {
            LS_AUTO_BUF struct ls_ctl_buf childless = {};
            LS_AUTO char *reason = ls_ctl_format(
                "has children in %s.%s, which a foreign key would delete or change. The log cannot "
                "show whether they were written since. Look at them, and pass --cascade if they "
                "are to follow their parent",
                ls_foreign_key_db(key, LS_KEY_CHILD), ls_foreign_key_table(key, LS_KEY_CHILD));

            ls_foreign_key_add_childless(&childless, b->keys, first, end);
            LS_TRY(lock_row(b, c->map, childless.text, reason, err));
        }
    }
    return LS_OK;
}

/* Sends these rows of the event as a statement of their own. */
static enum ls_rc send_rows(struct put_back *b, const struct ls_change *c, struct ls_piece rows,
                            struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf events = {};
    const uint16_t flags = c->rows.flags | LS_ROWS_STATEMENT_END;
    const uint32_t server = (uint32_t)ls_ctl_json_number(b->node->variables, "server_id", 1);

    ls_ctl_buf_bytes(&events, c->map_event.bytes, c->map_event.size);
    ls_ctl_buf_bytes(&events, c->event.bytes, c->rows.head);
    ls_ctl_buf_bytes(&events, rows.data, rows.len);
    uint8_t *map = (uint8_t *)events.text, *event = map + c->map_event.size;
    ls_event_set(map, LS_EVENT_SERVER_AT, server);
    ls_event_set(map, LS_EVENT_SIZE_AT, (uint32_t)c->map_event.size);
    ls_event_set(event, LS_EVENT_SERVER_AT, server);
    ls_event_set(event, LS_EVENT_SIZE_AT, (uint32_t)(c->rows.head + rows.len));
    memcpy(event + LS_ROWS_FLAGS_AT, &flags, sizeof(flags));
    if (ls_send_events(b->node, &events)) {
        return LS_OK;
    }
    const unsigned error = b->node->error_number;
    return error == ER_DUP_ENTRY || error == ER_ROW_IS_REFERENCED_2 ||
                   error == ER_NO_REFERENCED_ROW_2 || error == ER_LOCK_DEADLOCK
               ? refuse(b, ls_ctl_format("%s rejects a row: %s", b->table, b->node->error))
               : fail_query(b, err);
}

/* A row may come twice in an event, so each is written before the next is compared. A sequence
 * would go back to numbers that were used since, and stays as it is. */
static enum ls_rc repeat_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct put_back *b = ctx;

    if (c->map == NULL) {
        return LS_OK;
    }
    LS_TRY(open_table(b, c->map, err));
    for (struct ls_rows rows = c->rows; !b->is_sequence && ls_reader_left(&rows.rest) > 0;) {
        const struct ls_piece row = next_row(b, &rows, c->map);

        if (ls_ctl_interrupted()) {
            return ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        }
        if (rows.kind != LS_ROW_INSERT) {
            LS_TRY(lock_row(b, c->map, "",
                            "was changed or deleted since. Give it the values that 'lockstepctl "
                            "log show' prints as before, or repeat what is still right with your "
                            "own SQL",
                            err));
            LS_TRY(check_children(b, c, err));
            LS_TRY(send_rows(b, c, row, err));
        }
        ls_ctl_progress(++b->done, b->total, "rows", "Putting back");
    }
    return c->rows.kind == LS_ROW_INSERT && !b->is_sequence
               ? send_rows(b, c, (struct ls_piece){c->rows.rest.pos, ls_reader_left(&c->rows.rest)},
                           err)
               : LS_OK;
}

static void print_export(const struct put_back *b)
{
    LS_AUTO_BUF struct ls_ctl_buf options = {};

    if (!ls_source_is_excerpt()) {
        ls_ctl_buf_add(&options, " --discarded --seqno %" PRId64, b->seqno);
    }
    if (ls_source_choice.from != NULL) {
        ls_ctl_buf_add(&options, " --from ");
        ls_ctl_buf_shell(&options, ls_source_choice.from);
    }
    ls_ctl_say(LS_CTL_PLAIN, "These commands repeat it without any check, and overwrite later "
                             "changes of the same rows:");
    ls_ctl_say(LS_CTL_PLAIN, "    lockstepctl log export%s discarded-%" PRId64 ".binlog",
               options.text, b->seqno);
    ls_ctl_say(LS_CTL_PLAIN,
               "    mariadb-binlog discarded-%" PRId64 ".binlog | grep -aEv '^/.M?!100001 SET "
               "@@session' | mariadb --binary-mode",
               b->seqno);
}

static void print_json(const struct put_back *b, bool is_back)
{
    ls_ctl_print_json(json_pack("{s:b, s:I, s:o}", "put_back", is_back, "rows",
                                (json_int_t)b->total, "refusal",
                                b->refusal != NULL ? ls_ctl_json_text(b->refusal) : json_null()));
}

/* Closing the connection rolls back. */
static enum ls_ctl_exit give_up(const struct put_back *b, const struct ls_error *err)
{
    if (b->refusal == NULL) {
        return ls_ctl_fail(err->code == LS_E_INTERRUPTED ? LS_CTL_STOPPED : LS_CTL_FAILED,
                           "Nothing was changed: %s", err->text);
    }
    print_json(b, false);
    if (b->needs_export) {
        print_export(b);
    }
    return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed. Seqno %" PRId64 " is refused: %s",
                       b->seqno, b->refusal);
}

static enum ls_ctl_exit commit(struct put_back *b)
{
    struct ls_ctl_node *n = b->node;

    if (ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_GOOD, "The rows can be put back. Dry run: nothing was changed.");
        print_json(b, false);
        return LS_CTL_OK;
    }
    const bool is_whole = ls_ctl_exec(n, "RELEASE SAVEPOINT whole");
    if (is_whole && ls_ctl_exec(n, "COMMIT")) {
        ls_ctl_say(LS_CTL_GOOD, "Seqno %" PRId64 " is back.", b->seqno);
        print_json(b, true);
        return LS_CTL_OK;
    }
    if (!is_whole || n->error_number == ER_LOCK_DEADLOCK) {
        (void)refuse(b, ls_ctl_format("it was rolled back (%s). Repeat the command", n->error));
        return give_up(b, &(struct ls_error){});
    }
    return ls_ctl_fail(LS_CTL_FAILED,
                       "The commit has failed: %s. Either all rows are back or none; "
                       "'lockstepctl log' shows which",
                       n->error);
}

/* The file of a discarded commit has no vote, so the commit counts as committed there. */
static enum ls_rc find_commit(struct put_back *b, struct ls_history *h, struct ls_error *err)
{
    struct ls_source source = ls_source_find(b->node);
    enum ls_rc rc = ls_history_open(h, source.dir, source.key_file, err);

    ls_source_free(&source);
    h->upto = b->seqno;
    h->only_discarded = !ls_source_is_excerpt();
    rc = rc != LS_OK || !h->only_discarded ? rc : ls_history_seek(h, b->seqno - 1, err);
    rc = rc != LS_OK ? rc : ls_history_next(h, err);
    const bool is_absent =
        rc == LS_OK ? h->transaction.seqno != b->seqno : rc == LS_E_NOTFOUND && h->files.count > 0;
    if (!is_absent) {
        return rc;
    }
    return refuse(b, ls_ctl_format("the log has no such discarded commit. Pass the file that "
                                   "'lockstepctl discarded' names with --from"));
}

static enum ls_ctl_exit put_back(struct put_back *b)
{
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};
    struct ls_ctl_node *n = b->node;
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err = {};
    const char *name, *needed;

    if (!ls_ctl_connect(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
    }
    if (!ls_ctl_is_synced(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s is not Synced. Use another node", n->name);
    }
    if (ls_send_next_unfit(n, &(size_t){}, &name, &needed)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s is not %s on %s. Change it, or use another node",
                           name, needed, n->name);
    }
    if (find_commit(b, &h, &err) != LS_OK || ls_changes_each(&h, check_change, b, &err) != LS_OK) {
        return give_up(b, &err);
    }
    if (!ls_ctl_common.dry_run &&
        !ls_ctl_confirm(&code,
                        "Put back %" PRId64 " row changes of seqno %" PRId64 " on all nodes?",
                        b->total, b->seqno)) {
        return code;
    }
    if (!ls_send_begin(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", n->error);
    }
    const enum ls_rc rc = ls_changes_each(&h, repeat_change, b, &err);
    ls_ctl_progress_end();
    return rc == LS_OK ? commit(b) : give_up(b, &err);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO struct put_back *b = ls_alloc(sizeof(*b));
    int64_t last = 0;

    if (!ls_seqnos_parse(arguments->items[0], &b->seqno, &last) || b->seqno != last) {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' is no seqno", arguments->items[0]);
    }
    if (ls_source_is_bucket()) {
        return ls_ctl_fail(LS_CTL_USAGE, "--from takes a file or a directory here, not a bucket");
    }
    b->node = ls_ctl_node_new(NULL);
    const enum ls_ctl_exit code = put_back(b);
    ls_ctl_node_free(b->node);
    ls_columns_free(&b->columns);
    free(b->table);
    json_decref(b->all_keys);
    json_decref(b->keys_by_parent);
    free(b->refusal);
    return code;
}

static const struct ls_ctl_option options[] = {
    {"cascade", NULL,
     "Let foreign keys delete or change the children of the commit's rows, also newer ones.",
     .flag = &allows_cascades},
    LS_SOURCE_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_discarded_put_back_command = {
    .name = "discarded put-back",
    .arguments = "SEQNO",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Repeat the row changes of a discarded commit",
    .description =
        "The command makes the changes in one new transaction. Run it as root on a node, and give "
        "`--from` the file that `discarded` names. The rules for privileges, triggers, sequences "
        "and `--dry-run` are those of `undo`.\n\n"
        "It refuses in these cases:\n\n"
        "- A row that it must update or delete has changed since.\n"
        "- A unique key or a foreign key rejects a row.\n"
        "- `CASCADE` or `SET NULL` would change a child row, and you have not given `--cascade`. "
        "The log does not show which children the original commit had changed.\n"
        "- It cannot check the commit. That is so for DDL, for a table outside InnoDB, for a table "
        "that has more columns now, and for a `binlog_row_image` other than `FULL`. It then prints "
        "the commands that repeat the commit without checks.\n\n"
        "The JSON has `put_back`, `rows` and `refusal`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
