/* See policy.h. Two nodes may write the policy at once, and one write is then lost. That loses only
 * a node's proposal, which it repeats, and for which the hold waits. */
#include "plugin/ctl/archive/store/policy.h"

#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/schedule.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <string.h>
#include <sys/param.h>

#define VERSION 1
#define OBJECT "policy"
#define FILE_NAME "policy.json"
constexpr int64_t DAY_S = 86'400;
#define GRACE_S (7 * DAY_S) /* for the other nodes' upgrade */

/* The whole days that the backups cover, also if this clock is behind. */
static int64_t find_span(const struct ls_backups *backups, int64_t now_s)
{
    int64_t first_s = now_s, last_s = now_s;

    for (size_t i = 0; i < backups->count; i++) {
        const struct ls_backup *b = &backups->items[i];
        int64_t time_s = b->record != NULL ? b->finished_s : now_s;

        first_s = time_s < first_s ? time_s : first_s;
        last_s = MAX(last_s, time_s);
    }
    return (last_s - first_s + DAY_S - 1) / DAY_S * DAY_S;
}

struct ls_policy ls_policy_derive(const struct ls_backups *backups, int64_t now_s)
{
    const struct ls_backup *newest = ls_catalog_newest(backups);
    struct ls_policy p = {.proposals = json_object()};

    if (newest != NULL) {
        ls_text_copy(p.owner, sizeof(p.owner), ls_ctl_json_get(newest->record, "cluster_uuid"));
        p.held_s = find_span(backups, now_s) + GRACE_S;
    }
    return p;
}

void ls_policy_free(struct ls_policy *p)
{
    json_decref(p->proposals);
    json_decref(p->stored);
    *p = (struct ls_policy){};
}

int64_t ls_policy_retention(const struct ls_policy *p)
{
    return p->keep_s > 0 ? MAX(p->keep_s, p->held_s)
           : p->set_up   ? MAX(LS_PLAN_KEEP_S, p->held_s)
                         : -1;
}

/* A node's first proposal after a choice may come from a file that is older than that choice. */
void ls_policy_propose(struct ls_policy *p, const char *node, int64_t proposed_s)
{
    int64_t known_s = ls_ctl_json_number(p->proposals, node, -1);

    if (known_s != proposed_s && (known_s >= 0 || !p->chosen)) {
        p->keep_s = MAX(p->keep_s, proposed_s);
    }
    json_object_set_new(p->proposals, node, json_integer(proposed_s));
}

void ls_policy_settle(struct ls_policy *p, const json_t *nodes)
{
    bool all_proposed = p->keep_s > 0 && json_array_size(nodes) > 0;

    for (size_t i = 0; all_proposed && i < json_array_size(nodes); i++) {
        all_proposed =
            json_object_get(p->proposals, json_string_value(json_array_get(nodes, i))) != NULL;
    }
    p->held_s = all_proposed ? 0 : p->held_s;
}

void ls_policy_set_up(struct ls_policy *p, int64_t chosen_s, const struct ls_backups *backups,
                      int64_t now_s)
{
    p->set_up = true;
    if (chosen_s >= 0) {
        p->keep_s = chosen_s;
        p->chosen = true;
        p->held_s = 0;
    } else if (p->keep_s == 0 && p->held_s == 0) {
        p->keep_s = MAX(LS_PLAN_KEEP_S, find_span(backups, now_s));
    } else if (p->keep_s == 0) {
        p->held_s = MAX(p->held_s, find_span(backups, now_s));
    }
}

static const struct ls_backup *find_oldest(const struct ls_backups *backups, size_t item)
{
    while (item < backups->count && backups->items[item].record == NULL) {
        item++;
    }
    return item < backups->count ? &backups->items[item] : NULL;
}

/* The hold does not count, since a node of release 0.3.0 prunes by its own retention. */
const struct ls_backup *ls_policy_find_loss(const struct ls_policy *p,
                                            const struct ls_backups *backups, int64_t now_s)
{
    const struct ls_backup *b = find_oldest(backups, 0);

    return b != NULL && p->first != 0 && b->order > p->first && p->keep_s > 0 &&
                   b->finished_s > now_s - p->keep_s
               ? b
               : NULL;
}

void ls_policy_begin_at(struct ls_policy *p, const struct ls_backups *backups, size_t item)
{
    const struct ls_backup *b = find_oldest(backups, item);

    p->first = b != NULL ? MAX(p->first, b->order) : p->first;
}

enum ls_rc ls_policy_admit(const struct ls_policy *p, const char *store, const char *cluster,
                           struct ls_error *err)
{
    if (p->owner[0] == '\0' || cluster[0] == '\0' || strcmp(p->owner, cluster) == 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_EXISTS,
                        "%s belongs to another cluster, %s. If this one replaces it, run "
                        "'lockstepctl backup --take-over'. If this is a copy, run 'lockstepctl "
                        "backup setup --off', or give it an archive of its own",
                        store, p->owner);
}

/* ---- in the archive ---- */

static bool is_valid(const json_t *stored)
{
    struct ls_uuid owner;

    return ls_ctl_json_number(stored, "version", 0) == VERSION &&
           ls_uuid_parse(ls_ctl_json_get(stored, "owner"), &owner) &&
           ls_ctl_json_number(stored, "keep_for", -1) >= 0 &&
           ls_ctl_json_number(stored, "held_for", -1) >= 0 &&
           json_is_object(json_object_get(stored, "nodes"));
}

/* What is derived keeps all that the archive has, so it can replace a damaged one. */
enum ls_rc ls_policy_read(const char *store, struct ls_bucket *bucket,
                          const struct ls_backups *backups, struct ls_policy *out,
                          struct ls_error *err)
{
    json_auto_t *stored = NULL;
    enum ls_rc rc = bucket != NULL ? ls_bucket_get_json(bucket, OBJECT, &stored, err)
                                   : ls_store_read_json(store, FILE_NAME, &stored, err);

    *out = (struct ls_policy){};
    LS_TRY(rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT ? LS_OK : rc);
    if (!is_valid(stored)) {
        bool newer = ls_ctl_json_number(stored, "version", 0) > VERSION;

        if (newer || backups == NULL) {
            return ls_error_set(err, newer ? LS_E_VERSION : LS_E_NOTFOUND,
                                "%s has no policy that this release can read", store);
        }
        *out = ls_policy_derive(backups, ls_moment_now());
        return LS_OK;
    }
    *out = (struct ls_policy){.keep_s = ls_ctl_json_number(stored, "keep_for", 0),
                              .chosen = ls_ctl_json_true(stored, "chosen"),
                              .set_up = ls_ctl_json_true(stored, "set_up"),
                              .held_s = ls_ctl_json_number(stored, "held_for", 0),
                              .proposals = json_deep_copy(json_object_get(stored, "nodes")),
                              .accepted = ls_ctl_json_number(stored, "gaps_accepted", 0),
                              .first = ls_ctl_json_number(stored, "first", 0),
                              .stored = json_incref(stored)};
    ls_text_copy(out->owner, sizeof(out->owner), ls_ctl_json_get(stored, "owner"));
    return LS_OK;
}

static enum ls_rc write_file(const char *store, const json_t *value, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/" FILE_NAME, store);
    LS_AUTO char *model = ls_ctl_format("%s/backups", store);
    enum ls_rc rc = ls_store_write_json(store, FILE_NAME, value, err);

    (void)ls_folder_give(path, model, NULL); /* for the archiver; NFS may forbid it */
    return rc;
}

enum ls_rc ls_policy_write(const char *store, struct ls_bucket *bucket, struct ls_policy *p,
                           struct ls_error *err)
{
    json_t *value = json_pack("{s:i, s:s, s:I, s:b, s:b, s:I, s:o, s:I, s:I}", "version", VERSION,
                              "owner", p->owner, "keep_for", (json_int_t)p->keep_s, "chosen",
                              p->chosen, "set_up", p->set_up, "held_for", (json_int_t)p->held_s,
                              "nodes", json_deep_copy(p->proposals), "gaps_accepted",
                              (json_int_t)p->accepted, "first", (json_int_t)p->first);
    enum ls_rc rc = json_equal(value, p->stored) ? LS_OK
                    : bucket != NULL             ? ls_bucket_put_json(bucket, OBJECT, value, err)
                                                 : write_file(store, value, err);

    json_decref(rc == LS_OK ? p->stored : value);
    p->stored = rc == LS_OK ? value : p->stored;
    return rc;
}

/* *used: release 0.3.0 has set it up, or it has backups. */
static enum ls_rc list_backups(struct ls_archive *a, bool *used, struct ls_error *err)
{
    if (a->bucket != NULL) {
        LS_TRY(ls_catalog_list(a->bucket, &a->backups, err));
        *used = a->backups.count > 0;
        return *used ? LS_OK : ls_catalog_is_used(a->bucket, used, err);
    }
    LS_AUTO char *dir = ls_ctl_format("%s/backups", a->store);
    bool is_dir = false;

    *used = ls_file_is_dir(dir, &is_dir, NULL) != LS_E_NOTFOUND;
    return *used ? ls_backups_list(a->store, true, &a->backups, err) : LS_OK;
}

enum ls_rc ls_archive_open(struct ls_archive *a, const char *store, int64_t retry_us,
                           struct ls_error *err)
{
    const char *path = ls_store_path(store);
    bool used = false, is_dir = false;

    *a = (struct ls_archive){.store = store};
    enum ls_rc rc = ls_bucket_is_url(store) ? ls_bucket_open(store, &a->bucket, err) : LS_OK;
    if (rc == LS_OK && a->bucket != NULL && retry_us >= 0) {
        ls_bucket_limit_retries(a->bucket, retry_us);
    }
    if (rc == LS_OK && path != NULL && ls_file_is_dir(path, &is_dir, NULL) == LS_E_NOTFOUND) {
        a->policy = ls_policy_derive(&a->backups, 0);
    } else if (rc == LS_OK && (rc = list_backups(a, &used, err)) == LS_OK) {
        rc = ls_policy_read(store, a->bucket, &a->backups, &a->policy, err);
    }
    a->blank = rc == LS_OK && !used && a->policy.stored == NULL;
    return rc;
}

void ls_archive_close(struct ls_archive *a)
{
    ls_policy_free(&a->policy);
    ls_backups_free(&a->backups);
    ls_bucket_close(a->bucket);
    *a = (struct ls_archive){};
}

enum ls_rc ls_archive_admit(const struct ls_archive *a, const struct ls_ctl_node *n, bool may_begin,
                            struct ls_error *err)
{
    if (a->blank && !may_begin) {
        return ls_error_set(err, LS_E_NOTFOUND,
                            "there is no archive in %s. Mount its disk, or correct its name. If it "
                            "is to be a new one, run 'lockstepctl backup setup --new-archive'",
                            a->store);
    }
    return ls_policy_admit(&a->policy, a->store, ls_ctl_status(n, "wsrep_cluster_state_uuid"), err);
}

enum ls_rc ls_archive_take_ownership(struct ls_archive *a, const struct ls_ctl_node *n,
                                     struct ls_error *err)
{
    ls_text_copy(a->policy.owner, sizeof(a->policy.owner),
                 ls_ctl_status(n, "wsrep_cluster_state_uuid"));
    if (ls_policy_find_loss(&a->policy, &a->backups, ls_moment_now()) == NULL) {
        ls_policy_begin_at(&a->policy, &a->backups, 0);
    }
    return ls_policy_write(a->store, a->bucket, &a->policy, err);
}
