/* lockstepctl log export: writes transactions as a binary log. */
#include "plugin/binlog/sequence_row.h"
#include "plugin/binlog/write.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/log/range.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <zlib.h>

constexpr size_t FLUSH_BYTES = 1 << 20;
#define UTF8MB4 45 /* the number of utf8mb4_general_ci */
#define NAME_SIZE (4 * UINT8_MAX + sizeof("``.``"))

static bool unconfirmed;

struct exporter {
    const char *path;
    int fd;
    uint64_t written;
    struct ls_ctl_buf waiting;
    const struct ls_transaction *transaction;
    uint32_t server_id;
    bool begun;             /* the transaction has its GTID event */
    struct ls_ctl_buf drop; /* an event that ends its temporary table, if it has one */
    /* Waits for a table map. mariadb-binlog would show one without rows in the next transaction. */
    struct ls_ctl_buf annotation;
    int64_t count, first, last;
};

static enum ls_rc flush(struct exporter *x, struct ls_error *err)
{
    enum ls_rc rc =
        ls_file_write_at(x->fd, x->waiting.text, x->waiting.size, x->written, x->path, err);

    x->written += x->waiting.size;
    x->waiting.size = 0;
    return rc;
}

/* Gives the event its end position and a checksum. */
static void put(struct exporter *x, const uint8_t *event, size_t size)
{
    size_t start = x->waiting.size;

    ls_ctl_buf_bytes(&x->waiting, event, size);
    uint8_t *copy = (uint8_t *)x->waiting.text + start;
    ls_event_set(copy, LS_EVENT_SIZE_AT, (uint32_t)(size + LS_EVENT_CHECKSUM_SIZE));
    ls_event_set(copy, LS_EVENT_END_AT,
                 (uint32_t)(x->written + x->waiting.size + LS_EVENT_CHECKSUM_SIZE));
    uint32_t checksum = (uint32_t)crc32_z(0, copy, size);
    ls_ctl_buf_bytes(&x->waiting, &checksum, sizeof(checksum));
}

/* With the session of the statement that creates the table. */
static void note_temporary_table(struct exporter *x, const struct ls_change *c)
{
    size_t size;
    const char *name = ls_changes_temporary_table(x->transaction, c, &size);

    if (name != NULL) {
        ls_ctl_buf_bytes(&x->drop, c->event.bytes, c->event.size - c->text_size);
        ls_ctl_buf_add(&x->drop, "DROP TEMPORARY TABLE %.*s", (int)size, name);
    }
}

/* Writes a reservation of a sequence's values as a SETVAL(), in place of its table map, because a
 * BINLOG statement refuses the partial row. Returns false for any other change. */
static bool put_reservation(struct exporter *x, const struct ls_change *c)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    uint8_t event[LS_EVENT_MADE_MAX + 3 * NAME_SIZE];
    struct ls_sequence_row row;
    char name[NAME_SIZE];
    int64_t value;

    if (c->map == NULL || !ls_sequence_row_read(&c->map_event, &c->event, &row, &value)) {
        return false;
    }
    char *dot = ls_sql_quote(name, row.schema.data, row.schema.len);
    *dot = '.';
    *ls_sql_quote(dot + 1, row.name.data, row.name.len) = '\0';
    ls_ctl_buf_add(&text, "DO SETVAL(%s, %" PRId64 ", 0, %" PRIu64 ")", name, value, row.round);
    /* A server with unsigned sequences gets both readings, and ignores the one that does not fit.
     * Its IF() only consumes what an older server needs. The name could end a comment. */
    if (value < 0) {
        ls_ctl_buf_add(&text,
                       ", SETVAL(%s, /*M!110500 %" PRIu64 ", 0, %" PRIu64 "), IF( */ %" PRId64
                       ", 0, %" PRIu64 ")",
                       name, row.value, row.round, value, row.round);
    }
    const struct ls_query_plan plan = {.text = text.text,
                                       .time_zone = "+00:00",
                                       .time_s = row.time_s,
                                       .server_id = row.server_id,
                                       .connection = UTF8MB4,
                                       .server = UTF8MB4};
    x->waiting.size -= c->map_event.size + LS_EVENT_CHECKSUM_SIZE;
    put(x, event, ls_event_make_query(&plan, event, sizeof(event)));
    return true;
}

static enum ls_rc put_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct exporter *x = ctx;
    const struct ls_transaction *t = x->transaction;
    uint8_t gtid[LS_EVENT_MADE_MAX];

    if (!x->begun) {
        x->begun = true;
        x->server_id = ls_event_get(c->event.bytes, LS_EVENT_SERVER_AT);
        put(x, gtid,
            ls_event_make_gtid((uint32_t)t->time_s, x->server_id, (uint64_t)t->seqno,
                               (t->flags & LS_WS_ISOLATION) != 0, t->has_statement, gtid));
    }
    if (c->event.type == LS_EVENT_TABLE_MAP && x->annotation.size > 0) {
        put(x, (const uint8_t *)x->annotation.text, x->annotation.size);
    }
    x->annotation.size = 0;
    if (c->event.type == LS_EVENT_ANNOTATE) {
        ls_ctl_buf_bytes(&x->annotation, c->event.bytes, c->event.size);
    } else if (!put_reservation(x, c)) {
        put(x, c->event.bytes, c->event.size);
    }
    note_temporary_table(x, c);
    return x->waiting.size >= FLUSH_BYTES && c->event.type != LS_EVENT_TABLE_MAP ? flush(x, err)
                                                                                 : LS_OK;
}

static enum ls_rc put_transaction(struct exporter *x, struct ls_history *h, struct ls_error *err)
{
    const struct ls_transaction *t = x->transaction = &h->transaction;
    uint8_t xid[LS_EVENT_MADE_MAX];

    if (t->fate == LS_FATE_FAILED && !h->only_discarded) {
        ls_ctl_warn("Seqno %" PRId64 " is left out: it is DDL that failed, but may have taken "
                    "effect in part. See 'lockstepctl log show %" PRId64 "'",
                    t->seqno, t->seqno);
        return LS_OK;
    }
    if (t->orphaned) {
        return ls_error_set(
            err, LS_E_PROTO,
            "the log does not say whether the 'lockstepctl alter' that ends at seqno %" PRId64
            " has changed its table. End before that seqno, or begin after it",
            t->seqno);
    }
    if (t->unconfirmed && (t->flags & LS_WS_ISOLATION) != 0) {
        ls_ctl_warn("Seqno %" PRId64
                    " is DDL whose outcome the log lacks. It is exported, and may fail in a replay",
                    t->seqno);
    }
    x->begun = false;
    x->annotation.size = 0;
    enum ls_rc rc = ls_changes_check_replayable(t, err);
    rc = rc != LS_OK ? rc : ls_changes_each(h, put_change, x, err);
    if (x->drop.size > 0) {
        put(x, (const uint8_t *)x->drop.text, x->drop.size);
        x->drop.size = 0;
    }
    if (x->begun && (t->flags & LS_WS_ISOLATION) == 0) {
        put(x, xid, ls_event_make_xid((uint32_t)t->time_s, x->server_id, (uint64_t)t->seqno, xid));
    }
    if (x->begun) {
        x->first = x->count++ == 0 ? t->seqno : x->first;
        x->last = t->seqno;
    }
    return rc;
}

static enum ls_ctl_exit write_file(struct exporter *x, struct ls_range *range)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    uint8_t format[LS_EVENT_MADE_MAX];
    struct ls_error err = {};
    enum ls_rc rc = LS_OK;

    ls_ctl_buf_bytes(&x->waiting, LS_BINLOG_MAGIC, strlen(LS_BINLOG_MAGIC));
    put(x, format, ls_event_make_format(true, format));
    while (rc == LS_OK && ls_range_next(range, &code)) {
        rc = put_transaction(x, &range->history, &err);
        ls_ctl_progress((int64_t)x->written, 0, "bytes", "Exporting");
    }
    ls_ctl_progress_end();
    rc = rc != LS_OK ? rc : flush(x, &err);
    rc = rc != LS_OK ? rc : ls_file_sync_data(x->fd, x->path, &err);
    return rc == LS_OK ? code : ls_ctl_fail(LS_CTL_FAILED, "Cannot export: %s", err.text);
}

static enum ls_ctl_exit export_to(struct ls_range *range, const char *path)
{
    struct exporter x = {.path = path};
    struct ls_error err = {};

    if (ls_folder_create_file(path, &x.fd, &err) != LS_OK) {
        return ls_ctl_fail(err.code == LS_E_EXISTS ? LS_CTL_REFUSED : LS_CTL_FAILED,
                           "Cannot export: %s", err.text);
    }
    enum ls_ctl_exit code = write_file(&x, range);
    ls_file_close(x.fd);
    ls_ctl_buf_free(&x.waiting);
    ls_ctl_buf_free(&x.drop);
    ls_ctl_buf_free(&x.annotation);
    if (code != LS_CTL_OK) {
        (void)ls_file_unlink(path, NULL);
        return code;
    }
    ls_ctl_say(LS_CTL_PLAIN, "Wrote %" PRId64 " transactions to %s (%s).", x.count, path,
               ls_ctl_bytes((int64_t)x.written).text);
    ls_ctl_print_json(json_pack("{s:I, s:I, s:I, s:I}", "transactions", (json_int_t)x.count,
                                "first_seqno", (json_int_t)x.first, "last_seqno",
                                (json_int_t)x.last, "bytes", (json_int_t)x.written));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_ctl_node *n = ls_ctl_node_new(NULL);
    LS_AUTO_BY(ls_range_close) struct ls_range range = {};

    if (ls_source_choice.from == NULL || ls_source_is_excerpt()) {
        ls_ctl_connect(n); /* only to ask where the log and its keys are */
    }
    enum ls_ctl_exit code = ls_range_open(&range, n, false);
    ls_ctl_node_free(n);
    range.history.files.unconfirmed = unconfirmed;
    return code != LS_CTL_OK ? code : export_to(&range, arguments->items[0]);
}

static const struct ls_ctl_option options[] = {
    {"unconfirmed", NULL, "As for `log`.", .flag = &unconfirmed},
    LS_RANGE_OPTIONS,
    LS_SOURCE_OPTIONS,
    LS_BUCKET_OPTIONS,
    {0}};

const struct ls_ctl_command ls_ctl_log_export_command = {
    .name = "log export",
    .arguments = "FILE",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Write transactions as a binary log for mariadb-binlog",
    .description = "The command writes the transactions that `log` would list into a new file. "
                   "Each GTID has the seqno as its sequence number, and the same seqnos give the "
                   "same file on every node. The file has rows and passwords in clear text, so "
                   "only its owner may read it. After an error, the command removes the file.\n\n"
                   "DDL that has failed is left out, with a warning. A log from below cluster "
                   "format 4 lacks the errors that `wsrep_ignore_apply_errors` has hidden. Such a "
                   "statement is exported, and fails when you replay the file.\n\n"
                   "A node with `wsrep_gtid_mode=ON` refuses the GTIDs of any binary log, with "
                   "error 1231 for `server_id`. To replay the file there, pass the output of "
                   "mariadb-binlog through `grep -aEv '^/.M?!100001 SET @@session'`.\n\n"
                   "The JSON has `transactions`, `first_seqno`, `last_seqno` and `bytes`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
