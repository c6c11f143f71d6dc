/* The backups of an archive, and how far its log continues each. */
#ifndef LS_CTL_ARCHIVE_HEALTH_INVENTORY_H
#define LS_CTL_ARCHIVE_HEALTH_INVENTORY_H

#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/archive/store/bucket_listing.h"
#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/archive/store/retention.h"

struct ls_inventory_timeline {
    int number;
    int64_t reported;
    struct ls_history history;
    size_t first_needed; /* of its parts */
    struct {             /* the last that was read; most backups lead to the same */
        size_t parts;
        int64_t seqno, time_s;
        bool damaged;
    } end;
};

struct ls_inventory {
    const char *store;
    struct ls_backups backups;
    struct ls_inventory_timeline *timelines;
    size_t count;
    bool newest_is_damaged;
    struct ls_bucket *bucket; /* not NULL: the stock stands for the timelines */
    struct ls_bucket_listing stock;
    bool brief; /* the stock is not thorough */
    bool quiet;
    struct ls_retention rule; /* these two: for a prune */
    struct ls_prune_plan plan;
    json_t *result;
};

/* Runs a command on the archive, and frees v. */
enum ls_ctl_exit ls_inventory_run(struct ls_inventory *v, const char *store,
                                  enum ls_ctl_exit (*command)(struct ls_inventory *v));
/* For that command: lists the backups, and opens the log. */
enum ls_rc ls_inventory_open(struct ls_inventory *v, struct ls_error *err);
/* Turns LS_E_CORRUPT into a warning and LS_OK. */
enum ls_rc ls_inventory_pass_damage(const struct ls_inventory_timeline *t, enum ls_rc rc,
                                    const struct ls_error *err);

/* Adds to that object what `backup list` shows, by each backup's name and in their order. */
enum ls_rc ls_inventory_describe_all(struct ls_inventory *v, json_t *all, struct ls_error *err);
/* The same without warnings, and with few requests. */
enum ls_rc ls_inventory_describe(const struct ls_archive *a, json_t *all, struct ls_error *err);

#endif
