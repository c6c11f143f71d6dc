/* Whose an archive is, and how long it keeps backups. The archive stores both, in `policy` or
 * `policy.json`, so that all nodes follow one rule. */
#ifndef LS_CTL_ARCHIVE_STORE_POLICY_H
#define LS_CTL_ARCHIVE_STORE_POLICY_H

#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cluster/node.h"

struct ls_policy {
    char owner[LS_UUID_STR_SIZE]; /* a cluster state UUID; "": the archive has none yet */
    int64_t keep_s;               /* 0: no retention was named */
    bool chosen;                  /* keep_s is from the option of `backup setup` */
    bool set_up;                  /* `backup setup` has run, so something is pruned in any case */
    /* Not 0: the retention was in the nodes' option files, and some have not proposed theirs. Until
     * then at least this is kept, which covers all that the archive had. */
    int64_t held_s;
    json_t *proposals; /* for each node's name, the seconds that its option file last proposed */
    int64_t accepted;  /* gaps before the backup of this order are no problem */
    int64_t first;     /* the order of the oldest backup that no prune has removed; 0: unknown */
    json_t *stored; /* as it is in the archive; NULL: it is not, and is derived from the backups */
};

/* ---- the rules, which read and write nothing ---- */

/* That of an archive which stores none. */
struct ls_policy ls_policy_derive(const struct ls_backups *backups, int64_t now_s);
void ls_policy_free(struct ls_policy *p);
/* In seconds; -1: nothing expires. */
int64_t ls_policy_retention(const struct ls_policy *p);
/* Records a node's backup-keep-for, 0 for none. That can only lengthen the retention. */
void ls_policy_propose(struct ls_policy *p, const char *node, int64_t proposed_s);
/* Ends the hold once every data node has made a proposal. `nodes` is an array of their names. */
void ls_policy_settle(struct ls_policy *p, const json_t *nodes);
/* For `backup setup`. chosen_s is its option, or -1. */
void ls_policy_set_up(struct ls_policy *p, int64_t chosen_s, const struct ls_backups *backups,
                      int64_t now_s);
/* The oldest backup, if older ones are gone without a prune and the retention needs them. */
const struct ls_backup *ls_policy_find_loss(const struct ls_policy *p,
                                            const struct ls_backups *backups, int64_t now_s);
/* Notes that the backups before this item have expired. */
void ls_policy_begin_at(struct ls_policy *p, const struct ls_backups *backups, size_t item);
/* LS_E_EXISTS, with advice, unless that cluster may write. "" is a cluster that is unknown. */
enum ls_rc ls_policy_admit(const struct ls_policy *p, const char *store, const char *cluster,
                           struct ls_error *err);

/* ---- in the archive; bucket is NULL for a plain directory ---- */

/* A missing or damaged one is derived from the backups; if those are NULL, it is LS_E_NOTFOUND.
 * Free it in any case. */
enum ls_rc ls_policy_read(const char *store, struct ls_bucket *bucket,
                          const struct ls_backups *backups, struct ls_policy *out,
                          struct ls_error *err);
/* Unless it is unchanged. */
enum ls_rc ls_policy_write(const char *store, struct ls_bucket *bucket, struct ls_policy *p,
                           struct ls_error *err);

/* What the commands that write know of an archive of any kind. */
struct ls_archive {
    const char *store;
    struct ls_bucket *bucket;
    struct ls_backups backups;
    struct ls_policy policy;
    bool blank; /* nothing shows that it is an archive: it is new, not mounted or misspelt */
};

/* retry_us: as ls_bucket_limit_retries(); -1: as configured. Close it in any case. */
enum ls_rc ls_archive_open(struct ls_archive *a, const char *store, int64_t retry_us,
                           struct ls_error *err);
void ls_archive_close(struct ls_archive *a);
/* Whether n's cluster may write there. LS_E_EXISTS: it is another cluster's. LS_E_NOTFOUND: it is
 * blank, and may_begin is false. */
enum ls_rc ls_archive_admit(const struct ls_archive *a, const struct ls_ctl_node *n, bool may_begin,
                            struct ls_error *err);
/* Makes n's cluster the owner, and stores the policy. */
enum ls_rc ls_archive_take_ownership(struct ls_archive *a, const struct ls_ctl_node *n,
                                     struct ls_error *err);

#endif
