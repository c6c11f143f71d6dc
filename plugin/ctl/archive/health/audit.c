/* See audit.h. */
#include "plugin/ctl/archive/health/audit.h"

#include "plugin/ctl/archive/health/inventory.h"
#include "plugin/ctl/archive/store/schedule.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/units.h"

#include <stdio.h>
#include <stdlib.h>

constexpr int FRESH_S = 60; /* in which the archivers reach a new backup */

static bool is_owners(const struct ls_backup *b, const struct ls_policy *policy)
{
    return ls_ctl_json_is(b->record, "cluster_uuid", policy->owner);
}

static const json_t *last_reach(const json_t *description)
{
    const json_t *reaches = json_object_get(description, "reaches");

    return json_array_get(reaches, json_array_size(reaches) - 1);
}

/* A timeline that has both backups leads from the earlier to the later. */
static bool leads_to(const json_t *earlier, const json_t *later)
{
    const json_t *from, *to;
    bool leads = false;
    size_t i, k;

    json_array_foreach(json_object_get(earlier, "reaches"), i, from)
    {
        json_array_foreach(json_object_get(later, "reaches"), k, to)
        {
            leads |=
                json_equal(json_object_get(from, "timeline"), json_object_get(to, "timeline")) &&
                ls_ctl_json_number(from, "seqno", 0) >= ls_ctl_json_number(later, "seqno", 0);
        }
    }
    return leads && !ls_ctl_json_true(earlier, "objects_missing");
}

/* Names what is wrong with the newest backup, or is NULL. */
static const char *find_fault(const struct ls_backup *b, const json_t *description)
{
    const json_t *reach = last_reach(description);

    if (b->damage != NULL || ls_ctl_json_true(description, "objects_missing")) {
        return "is damaged";
    }
    if (reach == NULL) {
        return "is followed by no archived log, so the archive lacks later commits";
    }
    return ls_ctl_json_true(reach, "segment_missing") || ls_ctl_json_true(reach, "damaged")
               ? "is followed by an archived log with a missing or damaged part"
               : NULL;
}

/* From the newest backup back, as far as every moment can be restored. */
static void find_gap(const struct ls_backups *backups, const struct ls_backup *newest,
                     const json_t *described, const struct ls_policy *policy, int64_t now_s,
                     struct ls_audit *out)
{
    int64_t keep_s =
        ls_policy_retention(policy) >= 0 ? ls_policy_retention(policy) : LS_PLAN_KEEP_S;
    const struct ls_backup *oldest = newest, *cut_off = NULL;

    for (size_t i = (size_t)(newest - backups->items); i-- > 0;) {
        const struct ls_backup *b = &backups->items[i];

        if (is_owners(b, policy) && leads_to(json_object_get(described, b->name),
                                             json_object_get(described, oldest->name))) {
            oldest = b;
            cut_off = NULL;
        } else if (cut_off == NULL && (b->damage != NULL || is_owners(b, policy))) {
            cut_off = b;
        }
    }
    if (cut_off != NULL && oldest->finished_s > now_s - keep_s &&
        oldest->order > policy->accepted) {
        snprintf(out->flaw, sizeof(out->flaw),
                 "Some moments between the backups %s and %s cannot be restored: see 'lockstepctl "
                 "backup list'. If no copy can fill the gap, run 'lockstepctl backup setup "
                 "--accept-gaps'",
                 cut_off->name, oldest->name);
    }
}

struct ls_audit ls_audit_judge(const struct ls_backups *backups, const json_t *described,
                               const struct ls_policy *policy, int64_t now_s)
{
    struct ls_audit out = {.reached = -1};

    for (size_t i = backups->count; i-- > 0;) {
        const struct ls_backup *b = &backups->items[i];
        const json_t *description = json_object_get(described, b->name);
        const json_t *reach = last_reach(description);
        const char *fault = find_fault(b, description);

        if (b->damage == NULL &&
            (!is_owners(b, policy) ||
             (reach == NULL && !ls_ctl_json_true(description, "objects_missing") &&
              llabs(now_s - b->finished_s) < FRESH_S))) {
            out.reached = is_owners(b, policy) ? b->pos.seqno : out.reached;
            out.reached_s = is_owners(b, policy) ? b->finished_s : out.reached_s;
            continue;
        }
        if (fault != NULL && out.reached < 0) {
            snprintf(out.flaw, sizeof(out.flaw),
                     "The newest backup, %s, %s. Run 'lockstepctl backup', and check %s", b->name,
                     fault, ls_advice_on_archiver());
        } else if (fault == NULL) {
            find_gap(backups, b, described, policy, now_s, &out);
        }
        if (fault == NULL && out.reached < 0) {
            out.reached = ls_ctl_json_number(reach, "seqno", 0);
            (void)ls_moment_parse(ls_ctl_json_get(reach, "time"), now_s, &out.reached_s, NULL);
        }
        break;
    }
    const struct ls_backup *oldest = ls_policy_find_loss(policy, backups, now_s);
    if (oldest != NULL && out.flaw[0] == '\0') {
        snprintf(out.flaw, sizeof(out.flaw),
                 "The backups before %s are gone, although the retention needs them. Find what "
                 "deletes them, such as a lifecycle rule. If no copy has them, run 'lockstepctl "
                 "backup setup --accept-gaps'",
                 oldest->name);
    }
    return out;
}

enum ls_rc ls_audit_read(const struct ls_archive *a, struct ls_audit *out, struct ls_error *err)
{
    json_auto_t *described = json_object();

    *out = (struct ls_audit){.reached = -1};
    LS_TRY(ls_inventory_describe(a, described, err));
    *out = ls_audit_judge(&a->backups, described, &a->policy, ls_moment_now());
    return LS_OK;
}

/* By time, not by order: nodes whose clocks disagree then each keep to their own schedule, and do
 * not answer every backup of the other with one more. */
const struct ls_backup *ls_routine_latest(const struct ls_backups *backups,
                                          const struct ls_ctl_node *n)
{
    const struct ls_backup *latest = NULL;

    for (size_t i = 0; i < backups->count; i++) {
        const struct ls_backup *b = &backups->items[i];
        int64_t finished_s = ls_ctl_json_number(b->record, "finished", 0);

        if (finished_s > 0 && finished_s <= ls_moment_now() + LS_BACKUP_SKEW_S &&
            ls_ctl_status_is(n, "wsrep_cluster_state_uuid",
                             ls_ctl_json_get(b->record, "cluster_uuid")) &&
            (latest == NULL || b->finished_s >= latest->finished_s)) {
            latest = b;
        }
    }
    return latest;
}
