/* lockstepctl verify. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/compare/compare.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/known_differences.h"
#include "plugin/ctl/compare/report.h"

static int64_t chunk_rows = 10000;
static int64_t max_pause_us = 1000000;
static int64_t timeout_us = 60000000;

static const struct ls_ctl_option options[] = {
    {"chunk-rows", "N", "Rows that one query checksums. Default: 10000.", .number = &chunk_rows},
    {"max-pause", "TIME",
     "The longest pause of commits. With 0 there is none, so the command may be unable to compare "
     "rows that are being written. Default: 1s.",
     .duration_us = &max_pause_us},
    {"timeout", "TIME",
     "The time limit for each query, or 0 for none. A table without a usable key is read in one "
     "query. Default: 60s.",
     .duration_us = &timeout_us},
    {0}};

static bool is_covered(void *ctx, const json_t *object)
{
    const struct ls_verify_targets *targets = ctx;

    return targets->count > 0
               ? ls_verify_targets_have(targets, object)
               : (!ls_ctl_json_is(object, "db", "mysql") && !ls_ctl_json_is(object, "db", "sys")) ||
                     ls_verify_has_configuration(ls_ctl_json_get(object, "db"),
                                                 ls_ctl_json_get(object, "name"));
}

static enum ls_ctl_exit verify(struct ls_verify_targets *targets)
{
    LS_AUTO_BY(ls_verify_close)
    struct ls_verify v = {.chunk_rows = chunk_rows,
                          .max_pause_us = max_pause_us,
                          .timeout_us = timeout_us,
                          .leased = true};

    ls_verify_open(&v);
    struct ls_verify_scope scope = {ls_verify_known_serial(&v), is_covered, targets, false};
    ls_verify_compare(&v, targets);
    ls_verify_known_update(&v, &scope);
    return ls_verify_report_end(&v);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_verify_targets_free) struct ls_verify_targets targets = {};

    if (chunk_rows == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "--chunk-rows must be at least 1");
    }
    enum ls_ctl_exit code = ls_verify_targets_parse(arguments, &targets);
    return code == LS_CTL_OK ? verify(&targets) : code;
}

const struct ls_ctl_command ls_ctl_verify_command = {
    .name = "verify",
    .arguments = "[DB[.TABLE]...]",
    .max_arguments = SIZE_MAX,
    .summary = "Compare the schemas and rows of all nodes while writes go on",
    .description =
        "The command compares databases, tables, views, triggers, routines and events. If rows "
        "differ, it names their keys or a range of keys. Without arguments it compares all "
        "databases but `mysql` and `sys`, and also the time zones and the shared settings. It "
        "changes no data, and also works with Galera.\n\n"
        "It reports a difference only if it finds it in snapshots that all nodes have taken at the "
        "same seqno. To take those on a busy cluster, it briefly pauses all commits.\n\n"
        "The account needs `SELECT`, `SHOW VIEW`, `TRIGGER` and `EVENT`. For the pause it needs "
        "`RELOAD`, and `DROP` on the database `lockstepctl`, which need not exist. If it has "
        "`PROCESS`, the command cancels its own query when other statements wait for a table. If "
        "it has `SUPER`, the command also updates the differences that `status` shows.\n\n"
        "The command exits with 1 if the nodes differ. Otherwise it exits with 3 if it could not "
        "compare a node or an object.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
