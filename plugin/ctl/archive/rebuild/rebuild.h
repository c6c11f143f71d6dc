/* Rebuilds the database as it was at a point, in a server of its own. `restore` makes a cluster of
 * it, `restore --table` copies from it, and `backup test` compares it. */
#ifndef LS_CTL_ARCHIVE_REBUILD_REBUILD_H
#define LS_CTL_ARCHIVE_REBUILD_REBUILD_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/rebuild/route.h"
#include "plugin/ctl/archive/rebuild/scratch_server.h"

/* No node starts a cluster from a directory that has this file. */
#define LS_REBUILD_UNFINISHED "sst_in_progress"

/* The options that these commands share. */
struct ls_rebuild_choice {
    const char *backup, *scratch;
    struct ls_ctl_list server_options;
    struct ls_rulings rulings;
};
extern struct ls_rebuild_choice ls_rebuild_choice;

/* clang-format off */
#define LS_REBUILD_OPTIONS                                                                         \
    {"backup", "NAME", "Start from this backup. Default: the newest undamaged one before the point to restore.",  \
     .text = &ls_rebuild_choice.backup},                                                           \
    {"skip", "RANGE",                                                                              \
     "Leave out the DDL at these seqnos: `N`, `FIRST-LAST` or `FIRST-`.",         \
     .list = &ls_rebuild_choice.rulings.skipped},                                                  \
    {"accept", "RANGE",                                                                            \
     "Go on whether the statements at these seqnos succeed or fail, although the log does not confirm that result.", .list = &ls_rebuild_choice.rulings.accepted},                             \
    {"server-option", "OPTION",                                                                    \
     "An option for the replaying server, such as `innodb-buffer-pool-size=8G`, which overrides the backup's.", .list = &ls_rebuild_choice.server_options}, \
    {"scratch", "DIR",                                                                             \
     "Where the database and a bucket's log are copied temporarily. Default: `$TMPDIR` or `/var/tmp`.",                                                                   \
     .text = &ls_rebuild_choice.scratch},                                                          \
    LS_SOURCE_KEY_OPTION, LS_BUCKET_OPTIONS
/* clang-format on */

struct ls_rebuild {
    struct ls_restore_goal goal; /* the caller sets the point; at first it is the latest */
    struct ls_route route;
    /* Not NULL: it may refuse the route, as early in the plan as that is known. */
    enum ls_rc (*check_route)(const struct ls_rebuild *r, struct ls_error *err);
    bool suspect;       /* the route's backup may have lost commits */
    bool fell_back;     /* a newer backup was passed over */
    bool incomplete;    /* the latest point lacks commits, or may */
    json_t *unreadable; /* names of tables */
    struct ls_scratch server;

    struct ls_backups backups;
    struct ls_source source;
    char *store, *temporary; /* the first as the user names it; goal.store is its directory */
    bool refreshed;
    struct ls_ancestry ancestry;
    int64_t committed; /* the cluster is known to have had this seqno */
    bool waits;        /* for the archiver, if the point is recent */
};

/* Takes the options and the command's DIR, and prints what is wrong. Close it in any case. */
enum ls_ctl_exit ls_rebuild_open(struct ls_rebuild *r, const struct ls_ctl_list *arguments);
/* Kills the server, and removes a temporary directory. */
void ls_rebuild_close(struct ls_rebuild *r);

/* Makes the plans keep to the history of the local node, or of n, which may be NULL, or else to the
 * last one of the archive. Set the goal first. */
enum ls_rc ls_rebuild_bind(struct ls_rebuild *r, const struct ls_ctl_node *n, struct ls_error *err);
/* Learns what a bucket has now. The first plan does so by itself. */
enum ls_rc ls_rebuild_refresh(struct ls_rebuild *r, struct ls_error *err);
/* Finds the route, and reads all that it needs; a backup in a bucket only with --dry-run.
 * LS_E_NOTFOUND: the archive lacks the point. */
enum ls_rc ls_rebuild_plan(struct ls_rebuild *r, struct ls_error *err);
void ls_rebuild_print_plan(const struct ls_rebuild *r, const char *target);
/* The fields that the commands' JSON shares. */
json_t *ls_rebuild_json(const struct ls_rebuild *r);

/* Fills the directory, or with NULL a temporary one. Then r->server.node is in a new session. */
enum ls_rc ls_rebuild_run(struct ls_rebuild *r, const char *datadir, struct ls_error *err);
/* Removes the files that tie a data directory to a node. tells: it names the tables that have
 * moved. */
enum ls_rc ls_rebuild_untie(const char *datadir, bool tells, struct ls_error *err);

#endif
