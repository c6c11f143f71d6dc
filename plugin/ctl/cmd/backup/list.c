/* lockstepctl backup list. */
#include "plugin/ctl/archive/health/inventory.h"
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/problems/jobs.h"

#include <inttypes.h>

static bool thorough;

/* Returns whether the backup is whole, and an unbroken log continues it. */
static bool add_row(struct ls_ctl_table *table, const json_t *backup)
{
    const json_t *reaches = json_object_get(backup, "reaches"), *reach;
    LS_AUTO_BUF struct ls_ctl_buf to = {};
    bool sound = false, suspect = ls_ctl_json_true(backup, "suspect");
    bool lacks = ls_ctl_json_true(backup, "objects_missing");
    int64_t bytes = ls_ctl_json_number(backup, "bytes", 0);
    size_t i;

    json_array_foreach(reaches, i, reach)
    {
        bool damaged = ls_ctl_json_true(reach, "damaged");

        sound = !damaged && !ls_ctl_json_true(reach, "segment_missing");
        ls_ctl_buf_add(&to, "%s%s (seqno %" PRId64 ", timeline %" PRId64 ")%s", i > 0 ? "; " : "",
                       ls_ctl_json_get(reach, "time"), ls_ctl_json_number(reach, "seqno", 0),
                       ls_ctl_json_number(reach, "timeline", 0),
                       sound     ? ""
                       : damaged ? ", then the log is damaged"
                                 : ", then a segment is missing");
    }
    sound = sound && !suspect && !lacks;
    ls_ctl_cell(table, LS_CTL_PLAIN, "%s%s", ls_ctl_json_get(backup, "name"),
                ls_ctl_json_get(backup, "base")[0] != '\0' ? " (incremental)" : "");
    ls_ctl_cell(table, LS_CTL_PLAIN, "%s",
                ls_ctl_bytes(ls_ctl_json_number(backup, "stored", bytes)).text);
    ls_ctl_cell(table, LS_CTL_PLAIN, "%s (seqno %" PRId64 ")", ls_ctl_json_get(backup, "time"),
                ls_ctl_json_number(backup, "seqno", 0));
    ls_ctl_cell(table, sound ? LS_CTL_PLAIN : LS_CTL_BAD, "%s%s",
                to.size > 0 ? to.text : "no archived log continues it",
                suspect ? "; it may have lost commits"
                : lacks ? "; objects of it are missing or damaged"
                        : "");
    return sound;
}

static enum ls_ctl_exit list(struct ls_inventory *v)
{
    json_auto_t *all = json_array();
    struct ls_error err = {};
    json_auto_t *described = json_object();
    bool sound = false;

    if (ls_inventory_open(v, &err) != LS_OK ||
        ls_inventory_describe_all(v, described, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the archive: %s", err.text);
    }
    struct ls_ctl_table *table = ls_ctl_table_new("BACKUP|>SIZE|RESTORES FROM|TO");
    for (void *at = json_object_iter(described); at != NULL;
         at = json_object_iter_next(described, at)) {
        sound = add_row(table, json_object_iter_value(at));
        json_array_append(all, json_object_iter_value(at));
    }
    ls_ctl_table_print(table);
    if (v->stock.first_surveyed > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "Only --thorough checks the objects of the backups before %s.",
                   v->backups.items[v->stock.first_surveyed].name);
    }
    LS_AUTO_BY(ls_policy_free) struct ls_policy policy = {};
    (void)ls_policy_read(v->store, v->bucket, &v->backups, &policy, &err);
    int64_t keep_s = ls_policy_retention(&policy);
    if (keep_s >= 0) {
        ls_ctl_say(LS_CTL_PLAIN, "The archive belongs to the cluster %s, and keeps %s.",
                   policy.owner, ls_job_span(keep_s).text);
    }
    ls_ctl_print_json(json_pack("{s:O, s:s, s:o}", "backups", all, "owner", policy.owner,
                                "keep_for", keep_s >= 0 ? json_integer(keep_s) : json_null()));
    return sound && !v->newest_is_damaged ? LS_CTL_OK : LS_CTL_PROBLEM;
}

static enum ls_ctl_exit run_list(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *store = NULL;

    LS_TRY(ls_store_choose(arguments, &store));
    return ls_inventory_run(&(struct ls_inventory){.brief = !thorough}, store, list);
}

static const struct ls_ctl_option list_options[] = {
    {"thorough", NULL, "In a bucket, look for every object, ignoring the index.",
     .flag = &thorough},
    LS_SOURCE_KEY_OPTION,
    LS_BUCKET_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_backup_list_command = {
    .name = "backup list",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Show from when to when a restore is possible",
    .description =
        "The command lists each backup, and says how far the archived log continues it. It reads "
        "only a little of the archive. To check every byte, run `restore --dry-run`. " LS_STORE_HELP
        "\n\n"
        "The command exits with 1 unless the newest backup is complete, and the log continues it "
        "without a gap.\n\n"
        "The JSON has `owner` (a cluster state UUID), `keep_for` (seconds, or null) and `backups`. "
        "Each backup has `name`, `node`, `bytes`, `stored`, `base`, `objects_missing`, "
        "`objects_checked`, `seqno`, `time`, `suspect` (it may have lost commits) and `reaches` "
        "(`timeline`, `seqno`, `time`, `segment_missing`, `damaged`).",
    .options = list_options,
    .run = run_list,
};
