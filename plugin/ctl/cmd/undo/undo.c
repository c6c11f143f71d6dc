/* lockstepctl undo: takes back committed row changes in one new transaction. */
#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/cmd/undo/checks.h"
#include "plugin/ctl/cmd/undo/conflicts.h"
#include "plugin/ctl/cmd/undo/reverse.h"
#include "plugin/ctl/schema/name_case.h"

#include <inttypes.h>
#include <mysqld_error.h>

constexpr int64_t CHECK_TIMEOUT_US = 120'000'000;

static struct ls_ctl_list tables;
static const char *conflicts_path;
static bool ignores_cascades;

struct undo {
    struct ls_ctl_node *reader, *writer; /* two connections to one node */
    struct ls_ctl_list tables;
    struct ls_source source;
    struct ls_schema schema;
    struct ls_undo_plan plan;
};

static void print_sessions(const struct ls_undo_plan *p)
{
    int64_t left = p->count;

    ls_ctl_say(LS_CTL_WARN,
               "The range has changes of several sessions. All of them would be taken back:");
    struct ls_ctl_table *t =
        ls_ctl_table_new("NODE|>CONNECTION|>TRANSACTIONS|>FIRST SEQNO|FIRST STATEMENT");
    LS_EACH_JSON (s, p->sessions) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_ctl_json_get(s, "node"));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%" PRId64, ls_ctl_json_number(s, "connection", 0));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%" PRId64, ls_ctl_json_number(s, "transaction_count", 0));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%" PRId64, ls_ctl_json_number(s, "first_seqno", 0));
        ls_ctl_cell(t, LS_CTL_DIM, "%s", ls_ctl_json_get(s, "first_statement"));
        left -= ls_ctl_json_number(s, "transaction_count", 0);
    }
    ls_ctl_table_print(t);
    if (left > 0) {
        ls_ctl_say(LS_CTL_WARN, "and %" PRId64 " transactions of further sessions", left);
    }
    ls_ctl_blank_line();
}

static void print_plan(const struct ls_undo_plan *p)
{
    size_t shown = json_array_size(p->transactions);

    for (size_t i = 0; i < shown; i++) {
        ls_describe_print(json_array_get(p->transactions, i));
    }
    if (p->count > (int64_t)shown) {
        ls_ctl_say(LS_CTL_PLAIN, "and %" PRId64 " more transactions", p->count - (int64_t)shown);
    }
    ls_ctl_blank_line();
    if (json_array_size(p->sessions) > 1) {
        print_sessions(p);
    }
    ls_ctl_say(LS_CTL_BOLD, "One new transaction would:");
    for (size_t i = 0; i < p->table_count; i++) {
        const struct ls_undo_table *t = p->tables[i];

        if (t->taken) {
            ls_ctl_say(LS_CTL_PLAIN,
                       "  in %s.%s: put back %" PRId64 " deleted rows, revert %" PRId64
                       " updated, remove %" PRId64 " inserted",
                       t->db, t->name, t->rows[LS_ROW_DELETE], t->rows[LS_ROW_UPDATE],
                       t->rows[LS_ROW_INSERT]);
        } else if (p->splits) {
            ls_ctl_say(LS_CTL_WARN, "  leave %s.%s as it is", t->db, t->name);
        }
    }
    LS_EACH_JSON (warning, p->warnings) {
        ls_ctl_warn("%s", json_string_value(warning));
    }
}

static enum ls_ctl_exit finish(const struct ls_undo_plan *p, bool done)
{
    ls_ctl_print_json(json_pack(
        "{s:b, s:I, s:O, s:O, s:O, s:O, s:I}", "undone", done, "transaction_count",
        (json_int_t)p->count, "transactions", p->transactions, "refusals", p->refusals, "warnings",
        p->warnings, "sessions", p->sessions, "conflict_count", (json_int_t)p->conflicts.count));
    if (p->conflicts.count > 0 && !ls_undo_is_refused(p)) {
        ls_ctl_warn("Row changes that conflict, and are not taken back: %" PRId64 ". %s lists them",
                    p->conflicts.count, p->conflicts.path);
    }
    LS_EACH_JSON (refusal, p->refusals) {
        ls_ctl_warn("%s", json_string_value(refusal));
    }
    if (!ls_undo_is_refused(p)) {
        return LS_CTL_OK;
    }
    if (p->has_statement || p->count == 0) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed");
    }
    LS_AUTO char *show =
        p->last > p->first ? ls_ctl_format("--rows --seqno %" PRId64 "-%" PRId64, p->first, p->last)
                           : ls_ctl_format("show %" PRId64, p->first);
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "Nothing was changed. 'lockstepctl log %s' prints the rows, and "
                       "'lockstepctl restore' makes a copy of the "
                       "database as it was before",
                       show);
}

static enum ls_ctl_exit fail(const struct ls_error *err)
{
    return err->code == LS_E_INTERRUPTED
               ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. Nothing was changed")
               : ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", err->text);
}

static enum ls_ctl_exit commit(struct undo *u)
{
    struct ls_ctl_node *n = u->writer;

    /* The savepoint is gone if the server has rolled back in between, whatever it has reported. */
    if (!ls_ctl_exec(n, "RELEASE SAVEPOINT whole")) {
        ls_undo_refuse(&u->plan, "The transaction was rolled back: %s", n->error);
        return finish(&u->plan, false);
    }
    if (ls_ctl_exec(n, "COMMIT")) {
        ls_ctl_say(LS_CTL_GOOD, "Undone%s.",
                   u->plan.conflicts.count > 0 ? ", except for the conflicts" : "");
        return finish(&u->plan, true);
    }
    if (n->error_number == ER_LOCK_DEADLOCK) {
        ls_undo_refuse(&u->plan,
                       "Another transaction has just changed the same rows" LS_UNDO_DEADLOCK_HINT);
        return finish(&u->plan, false);
    }
    return ls_ctl_fail(LS_CTL_FAILED,
                       "The commit has failed: %s. Either all rows were taken back or none; "
                       "'lockstepctl log' shows which. It is safe to run the undo again",
                       n->error);
}

/* DDL is checked again while the rows are locked. Any later DDL or change of a row conflicts with
 * the commit. Closing the connection rolls back. */
static enum ls_ctl_exit execute(struct undo *u)
{
    struct ls_error err = {};

    if (ls_undo_duplicates_count(&u->plan, &u->source, &u->schema, &err) != LS_OK) {
        return fail(&err);
    }
    if (!ls_send_begin(u->writer)) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", u->writer->error);
    }
    if (ls_undo_conflicts_open(&u->plan, &err) != LS_OK) {
        return fail(&err);
    }
    enum ls_rc rc = ls_undo_reverse(&u->plan, u->writer, u->reader, &err);
    if (rc == LS_OK && !ls_undo_is_refused(&u->plan)) {
        rc = ls_undo_check_ddl(&u->plan, &u->schema, &err);
    }
    ls_undo_conflicts_close(&u->plan, rc != LS_OK || ls_undo_is_refused(&u->plan));
    if (rc != LS_OK) {
        return fail(&err);
    }
    if (!ls_undo_is_refused(&u->plan) && !ls_ctl_common.dry_run) {
        return commit(u);
    }
    ls_ctl_exec(u->writer, "ROLLBACK");
    if (!ls_undo_is_refused(&u->plan)) {
        ls_ctl_say(LS_CTL_GOOD, "The rows can be taken back. Dry run: nothing was changed.");
    }
    return finish(&u->plan, false);
}

/* Galera's usual sizes keep minutes of a large change. */
static void explain_short_log(const struct ls_ctl_node *n)
{
    if (ls_source_choice.from == NULL &&
        ls_ctl_status_is(n, "lockstep_log_sized_by", "gcache.size")) {
        ls_ctl_warn("gcache.size limits the log of %s to %s. Without that option it keeps a day of "
                    "writes, within a fifth of the free disk",
                    n->name,
                    ls_ctl_bytes(ls_ctl_status_number(n, "lockstep_log_limit_bytes", 0)).text);
    }
}

static enum ls_ctl_exit undo(struct undo *u)
{
    struct ls_undo_plan *p = &u->plan;
    struct ls_error err = {};
    enum ls_ctl_exit code;

    if (ls_source_is_bucket()) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "undo needs the log up to this moment, which a bucket lacks. "
                           "Use 'lockstepctl restore --table'");
    }
    if (!ls_ctl_connect(u->reader)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", u->reader->name, u->reader->error);
    }
    if (u->reader->provider != LS_CTL_LOCKSTEP || !ls_ctl_is_synced(u->reader)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s is not a Synced Lockstep node. Use another node",
                           u->reader->name);
    }
    u->reader->timeout_us = CHECK_TIMEOUT_US;
    u->tables = ls_name_case_fold(&tables, u->reader);
    u->source = ls_source_find(u->reader);
    if (ls_undo_plan_read(p, &u->source, &err) != LS_OK ||
        (!ls_undo_is_refused(p) &&
         (ls_schema_open(&u->schema, u->reader, &u->source, p->first, &err) != LS_OK ||
          ls_undo_check(p, &u->schema, &err) != LS_OK))) {
        if (err.code == LS_E_CLOSED) {
            explain_short_log(u->reader);
        }
        return fail(&err);
    }
    if (ls_undo_is_refused(p)) {
        return finish(p, false);
    }
    print_plan(p);
    if (!ls_ctl_common.dry_run && !ls_ctl_confirm(&code, "Take this back on all nodes?")) {
        return code;
    }
    return execute(u);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct undo u = {.plan = {.patterns = &u.tables,
                              .ignores_cascades = ignores_cascades,
                              .conflicts.path = conflicts_path}};

    if (!ls_seqnos_parse(arguments->items[0], &u.plan.first, &u.plan.last) ||
        u.plan.last == INT64_MAX) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "'%s' is not a seqno or a range of seqnos. Write N or FIRST-LAST",
                           arguments->items[0]);
    }
    if (u.plan.first != u.plan.last && tables.count == 0) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "A range needs --table, since it has other clients' transactions too");
    }
    u.reader = ls_ctl_node_new(NULL);
    u.writer = ls_ctl_node_new(NULL);
    enum ls_ctl_exit code = undo(&u);
    ls_ctl_node_free(u.writer);
    ls_undo_plan_free(&u.plan);
    ls_name_case_free(&u.tables);
    ls_schema_close(&u.schema);
    ls_source_free(&u.source);
    ls_ctl_node_free(u.reader);
    return code;
}

static const struct ls_ctl_option options[] = {
    {"table", "DB.TABLE", "Only the rows of this table; also `TABLE` or `DB.*`.", .list = &tables},
    {"skip-conflicts", "FILE",
     "Undo all but the rows that conflict, and list those in this new file, as `log show --json` "
     "does, with a `reason`.",
     .text = &conflicts_path},
    {"ignore-cascades", NULL,
     "Go on, although rows that a foreign key has deleted or set to `NULL` do not come back.",
     .flag = &ignores_cascades},
    LS_SOURCE_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_undo_command = {
    .name = "undo",
    .arguments = "SEQNO | FIRST-LAST",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Take back a committed transaction on the running cluster",
    .description =
        "The command reverses the row changes of one transaction. With a range of seqnos, it "
        "reverses all changes of that range to the tables that you name. It does so in one new "
        "transaction. In an updated row, it reverts only the columns that had changed.\n\n"
        "    lockstepctl undo 4711\n"
        "    lockstepctl undo 4711-4790 --table shop.orders\n\n"
        "Run it as root on a node. The account needs `BINLOG REPLAY`, `PROCESS`, and the "
        "privileges to read and write the tables. The command fires no trigger, but takes back the "
        "rows that triggers have written. It does not set sequences or `AUTO_INCREMENT` counters "
        "back. `--dry-run` does all the work and takes the same locks, and then rolls back.\n\n"
        "The command refuses in these cases:\n\n"
        "- A row conflicts: it is no longer as the transaction left it, a key rejects its old "
        "values, or its undo would cascade to other rows.\n"
        "- Later DDL may have changed the table's columns, added a `CHECK`, or emptied the table.\n"
        "- A foreign key with `CASCADE` or `SET NULL` may have changed other rows.\n"
        "- `--table` matches nothing, or would take back only a part of a transaction on tables "
        "with triggers.\n"
        "- A table is system-versioned, or is not InnoDB.\n"
        "- `binlog_row_image` was not `FULL`.\n"
        "- A `STORED` generated column may depend on the time zone.\n"
        "- The seqno is that of DDL, such as `DROP` or `TRUNCATE`. Use `restore` for that.\n\n"
        "The JSON has `undone`, `transaction_count`, the first ten `transactions`, the first "
        "twenty `sessions`, `conflict_count`, `warnings` and `refusals`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
