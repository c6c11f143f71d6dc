/* Proves that a position of an archive is part of a node's own history. A seqno names nothing, as
 * it is used again after a forced bootstrap, a takeover or a restore. A chain hash covers all
 * entries before it, so two logs that share a position share all that precedes it. */
#ifndef LS_CTL_ARCHIVE_HISTORY_ANCESTRY_H
#define LS_CTL_ARCHIVE_HISTORY_ANCESTRY_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/store/policy.h"

struct ls_ancestry {
    char cluster[LS_UUID_STR_SIZE]; /* "": unknown */
    bool has_log;                   /* else the rest is not valid */
    struct ls_log_files files;
    struct ls_log_pos first, last; /* of the log, when it was opened */
};

/* LS_E_NOTFOUND: the directory has no log. Close it in any case. */
enum ls_rc ls_ancestry_open(struct ls_ancestry *own, const char *log_dir, const char *key_file,
                            struct ls_error *err);
void ls_ancestry_close(struct ls_ancestry *own);
/* ls_policy_admit() for the cluster of that log, which is unknown if it cannot be read. */
enum ls_rc ls_ancestry_admit(const struct ls_source *log, const struct ls_policy *p,
                             const char *store, struct ls_error *err);

/* The timelines of a plain directory, or with `bucket` of that. */
struct ls_timelines {
    const char *dir, *key_file;
    struct ls_bucket *bucket;
    int newest;
    const struct ls_mirror *mirror; /* may be NULL; what it has listed is not listed again */
};

enum ls_kinship {
    LS_KIN_OWN,      /* it leads to the node's log, or continues it */
    LS_KIN_OTHER,    /* the node's log has another entry there */
    LS_KIN_UNPROVEN, /* no log joins the two */
};

/* pos is of this timeline; with 0, of a backup that no timeline need have. */
enum ls_rc ls_ancestry_relate(const struct ls_ancestry *own, const struct ls_timelines *archive,
                              int timeline, const struct ls_log_pos *pos, enum ls_kinship *out,
                              struct ls_error *err);

/* Whether the archive's log has forked from that of n, which is local. Unless grown_to is NULL, it
 * is set to the archive's seqno if that rises after a fork. */
bool ls_ancestry_has_forked(const struct ls_archive *a, const struct ls_ctl_node *n,
                            int64_t *grown_to);
/* Whether n's log has the newest backup and the newest timeline lacks it, so that an archiver will
 * begin a timeline with it. Call it after a fork. */
bool ls_ancestry_has_new_base(const struct ls_archive *a, const struct ls_ctl_node *n);
/* Returns LS_E_EXISTS if the archive's log has forked from n's and still grows, as when n runs on a
 * copy of another cluster's disks. After a fork it watches for some seconds. */
enum ls_rc ls_ancestry_check_rival(const struct ls_archive *a, const struct ls_ctl_node *n,
                                   struct ls_error *err);

#endif
