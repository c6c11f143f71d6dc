/* The members as this node sees them, and which of that is out of date. */
#ifndef LS_PROVIDER_STATS_MEMBERS_H
#define LS_PROVIDER_STATS_MEMBERS_H

#include "plugin/provider/stats/rows.h"

#include "gcomm/engine/engine.h"
#include "gcomm/engine/outsiders.h"
#include "gcomm/wire/report.h"

#include <jansson.h>

struct ls_provider;

/* One consistent reading. */
struct ls_members {
    char left_because[400];
    struct ls_engine_stats stats;
    struct ls_member_reports reports;
    struct ls_outsiders outsiders;
    struct ls_config config;
    struct ls_member self; /* as in config; if it is not there, only id, name and incoming */
    int64_t ordered, applied;
    int64_t now_us;
    bool inconsistent;
    bool is_stopping; /* the server has called disconnect */
    bool stale;       /* this node cannot know the current membership */
};

/* For free(); NULL: no memory. */
struct ls_members *ls_members_read(struct ls_provider *p);

bool ls_members_reaches(const struct ls_members *all, const struct ls_member *m);
/* Whether the member's state and role are only the last known ones. */
bool ls_members_is_stale(const struct ls_members *all, const struct ls_member *m);
/* This node's lag (rule 51). -1: it is no replica, or does not know. */
int64_t ls_members_lag_us(const struct ls_members *all);
int64_t ls_members_lag_seqnos(const struct ls_members *all);

/* A row for each member, and one for this node if it is none. */
void ls_members_add_rows(const struct ls_members *all, struct ls_status_rows *rows);
/* A row for each node that the cluster expects and that is no member. */
void ls_members_add_missing_rows(const struct ls_members *all, struct ls_status_rows *rows);
void ls_members_add_outsider_rows(const struct ls_members *all, struct ls_status_rows *rows);

/* ---- the table of transfers ---- */

/* The status variable lockstep_transfer_table. */

/* This node's SST or IST; JSON null if there is none. */
json_t *ls_transfer_table(struct ls_provider *p);
/* This node's, for its report to the other nodes. */
struct ls_report_transfer ls_transfer_report(struct ls_provider *p);

#endif
