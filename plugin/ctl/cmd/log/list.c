/* lockstepctl log and log show: list the committed transactions, and their rows. */
#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/log/range.h"
#include "plugin/ctl/schema/name_case.h"

#include <inttypes.h>

static struct {
    struct ls_ctl_list tables;
    int64_t min_rows;
    bool rows, follow, failed, unconfirmed;
} opt;

struct lister {
    struct ls_ctl_node *node; /* may not be connected */
    struct ls_ctl_list tables;
    struct ls_range range;
    struct ls_schema schema; /* opened with the first rows */
    int64_t listed;
    int64_t failed; /* matching statements that were left out */
};

/* An excerpt lacks the DDL up to now, so that comes from the node's own log. False: that log does
 * not reach back to the transaction, or belongs to another cluster. */
static bool open_schema_for_excerpt(struct lister *l)
{
    LS_AUTO_BY(ls_source_free) struct ls_source own = ls_source_of_node(l->node);
    const struct ls_history *h = &l->range.history;

    if (l->schema.node == NULL &&
        (!ls_ctl_status_is(l->node, "wsrep_cluster_state_uuid", LS_UUID_STR(&h->config.group)) ||
         ls_schema_open(&l->schema, l->node, &own, h->transaction.seqno, NULL) != LS_OK ||
         ls_schema_catch_up(&l->schema, NULL) != LS_OK)) {
        ls_schema_close(&l->schema);
    }
    return l->schema.node != NULL;
}

static enum ls_rc print_rows(struct lister *l, struct ls_error *err)
{
    struct ls_history *h = &l->range.history;
    bool named = l->node->mysql != NULL && l->node->provider == LS_CTL_LOCKSTEP &&
                 l->range.source.mirror == NULL; /* which lacks the DDL up to now */

    if (named && h->files.excerpt) {
        named = open_schema_for_excerpt(l);
    } else if (named && l->schema.node == NULL) {
        LS_TRY(ls_schema_open(&l->schema, l->node, &l->range.source, h->transaction.seqno, err));
    }
    return ls_describe_rows(h, &l->tables, named ? &l->schema : NULL, err);
}

static enum ls_rc print_transaction(struct lister *l, struct ls_error *err)
{
    struct ls_history *h = &l->range.history;
    bool matches;
    json_auto_t *description = NULL;

    LS_TRY(ls_describe_transaction(h, &l->tables, &description, &matches, err));
    matches = matches && ls_ctl_json_number(description, "rows", 0) >= opt.min_rows;
    if (!matches || (h->transaction.fate == LS_FATE_FAILED && !opt.failed && !h->only_discarded)) {
        l->failed += matches;
        return LS_OK;
    }
    l->listed++;
    ls_describe_print(description);
    ls_ctl_print_json(json_incref(description));
    return opt.rows ? print_rows(l, err) : LS_OK;
}

static enum ls_ctl_exit list(int64_t *listed)
{
    struct lister l = {.node = ls_ctl_node_new(NULL)};
    struct ls_error err = {};

    for (size_t i = 0; i < opt.tables.count; i++) {
        const char *hint = ls_tables_hint(opt.tables.items[i]);

        if (hint[0] != '\0') {
            ls_ctl_warn("--table %s is taken literally%s", opt.tables.items[i], hint);
        }
    }
    if (opt.rows || ls_source_choice.from == NULL || ls_source_is_excerpt()) {
        ls_ctl_connect(l.node); /* the files are enough */
    }
    l.tables = ls_name_case_fold(&opt.tables, l.node);
    enum ls_ctl_exit code = ls_range_open(&l.range, l.node, opt.follow);
    l.range.history.files.unconfirmed = opt.unconfirmed;
    while (code == LS_CTL_OK && ls_range_next(&l.range, &code)) {
        code = print_transaction(&l, &err) == LS_OK ? LS_CTL_OK : ls_source_fail(&err);
    }
    if (l.failed > 0) {
        ls_ctl_warn("DDL that failed is left out (%" PRId64
                    "), but may have taken effect in part. --failed lists it",
                    l.failed);
    }
    if (code == LS_CTL_OK && l.listed == 0 && l.node->mysql == NULL &&
        ls_name_case_may_differ(&l.tables)) {
        ls_ctl_warn("If the cluster has lower_case_table_names=1, write --table in lower case");
    }
    *listed = l.listed;
    ls_name_case_free(&l.tables);
    ls_schema_close(&l.schema);
    ls_range_close(&l.range);
    ls_ctl_node_free(l.node);
    return code;
}

static enum ls_ctl_exit run_log(const struct ls_ctl_list *arguments)
{
    int64_t listed;

    if (opt.unconfirmed && opt.follow) {
        return ls_ctl_fail(LS_CTL_USAGE, "--unconfirmed cannot be combined with --follow");
    }
    enum ls_ctl_exit code = list(&listed);
    if (code == LS_CTL_OK && listed == 0) {
        ls_ctl_say(LS_CTL_PLAIN, "No transaction matches.");
    }
    return code;
}

static enum ls_ctl_exit run_show(const struct ls_ctl_list *arguments)
{
    int64_t listed;

    ls_range_choice.seqnos = arguments->items[0];
    opt.rows = opt.failed = true;
    enum ls_ctl_exit code = list(&listed);
    if (code == LS_CTL_OK && listed == 0) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "Seqno %s commits no transaction%s. Views, fragments and write-sets "
                           "that failed certification take seqnos too, and after an outage the "
                           "cluster may skip some",
                           arguments->items[0], opt.tables.count > 0 ? " on these tables" : "");
    }
    return code;
}

#define TABLE_OPTION                                                                               \
    {"table", "DB.TABLE", "Only this table; also `TABLE` or `DB.*`.", .list = &opt.tables}

static const struct ls_ctl_option log_options[] = {
    LS_RANGE_OPTIONS,
    TABLE_OPTION,
    {"min-rows", "N", "Only transactions that change so many rows.", .number = &opt.min_rows},
    {"rows", NULL, "Print the rows too, as `log show` does.", .flag = &opt.rows},
    {"failed", NULL,
     "Also list DDL that failed. It can have taken effect in part, as a `DROP TABLE` of several "
     "tables does.",
     .flag = &opt.failed},
    {"unconfirmed", NULL,
     "Also list the write-sets that a stopped node had not certified yet, and DDL whose result its "
     "log lacks. They are marked as uncertain. After a power cut, their clients may have got OK.",
     .flag = &opt.unconfirmed},
    {"follow", NULL, "Wait for new transactions.", .flag = &opt.follow, .letter = 'f'},
    LS_SOURCE_OPTIONS,
    LS_BUCKET_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_log_command = {
    .name = "log",
    .summary = "List the committed transactions in the write-set log",
    .description =
        "The command prints each transaction's seqno, time, origin, tables, numbers of rows and "
        "statements. Run it as root or as the server's user. It reads the files of a running or "
        "stopped node, or an archive, and takes no lock. A streaming transaction appears once, at "
        "its commit.\n\n"
        "    lockstepctl log --since \"30 minutes ago\" --table shop.orders\n\n"
        "To hide passwords, the command cuts a statement at the first quote after a word such as "
        "`IDENTIFIED` or `PASSWORD`. It still shows the `WHERE` of an `UPDATE`.\n\n" LS_MOMENT_HELP
        "\n\n"
        "`--json` prints one line for each transaction, with `seqno`, `time`, `unix_time`, "
        "`cluster_uuid`, `node`, `ddl`, `failed`, `uncertain`, `rows`, `tables` (`schema`, "
        "`table`, `inserted`, `updated`, `deleted`), `statement_count` and the first 100 "
        "`statements`. With `--follow`, that is a feed of changes which lags by about a second. "
        "You can resume it on any node with `--seqno N-`, which fails if that node's log does not "
        "reach back to N.\n\n"
        "The command exits with 1 if the log ends before the last seqno that you have asked for, "
        "or does not yet say whether a DDL statement has succeeded.",
    .options = log_options,
    .flags = LS_CTL_CONNECTS,
    .run = run_log,
};

static const struct ls_ctl_option show_options[] = {
    TABLE_OPTION, LS_SOURCE_OPTIONS, LS_BUCKET_OPTIONS, {0}};

const struct ls_ctl_command ls_ctl_log_show_command = {
    .name = "log show",
    .arguments = "SEQNO",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Print a transaction's rows before and after",
    .description =
        "The log has no column names, so the command asks the server for them. If it reaches no "
        "server, or if the table was altered since, it numbers the columns instead. It then does "
        "not know their exact types: it follows a negative integer with its unsigned value, and "
        "shows the stored bytes of a text, `INET4`, `INET6` or `UUID`.\n\n"
        "A `TIMESTAMP` is shown in UTC, and a `SET` as its number. Text that is neither ASCII nor "
        "Unicode is shown in hexadecimal.\n\n"
        "`--json` prints the transaction's line as `log` does. One line for each row follows, with "
        "`seqno`, `change`, `schema`, `table`, `before` and `after`. A value is null, an integer, "
        "a string or `{\"hex\": ...}`. The command exits with 1 if nothing was committed at that "
        "seqno.",
    .options = show_options,
    .flags = LS_CTL_CONNECTS,
    .run = run_show,
};
