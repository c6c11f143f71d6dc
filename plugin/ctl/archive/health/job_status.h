/* Tells the cluster how its backups are doing, as the status of jobs (cluster/jobs.h). The rules of
 * plugin/problems/jobs.c read them. Only work on the archive of the option files is posted, and a
 * post that fails changes nothing else. */
#ifndef LS_CTL_ARCHIVE_HEALTH_JOB_STATUS_H
#define LS_CTL_ARCHIVE_HEALTH_JOB_STATUS_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/jobs.h"
#include "plugin/records/barrier.h"

/* All zero: it has read nothing. */
struct ls_obstacles {
    int64_t after; /* the backup's seqno */
    struct ls_history history;
    struct ls_ddl_outcomes endings;
    struct ls_ctl_obstacle found;

    /* The pause of a repair whose rows have not all followed yet. */
    int64_t repair_seqno, repair_heard_us;
    char repair_id[LS_BARRIER_ID_DIGITS + 1];
};

/* Sets these fields, removes those that are null, and keeps the others. Takes the reference. n is
 * connected again if need be. */
bool ls_job_status_update(struct ls_ctl_node *n, const char *job, json_t *fields);
/* How a backup or a test of this archive has ended. problem is NULL after a success. Takes the
 * fields, which may be NULL. */
void ls_job_status_outcome(const char *store, const char *job, const char *problem, json_t *fields);

/* A backup into this archive has all up to that seqno, so no earlier obstacle counts. */
void ls_job_status_clear_obstacle(const char *store, int64_t seqno);

/* The text of a field, cut so that it fits; null for NULL or "". */
json_t *ls_job_status_text(const char *text);
/* The cluster has a schedule, or has taken a backup into this archive of the option files. */
bool ls_job_status_expect_archive(const struct ls_ctl_node *n, const char *store);

/* An archiver's connection for its posts. */
struct ls_archive_poster {
    struct ls_ctl_node *node; /* NULL: it posts nothing */
    int64_t next_us;
    bool warned;
    int64_t awaited, awaited_us; /* a seqno of the server, and when it was there; 0: none */
    struct ls_obstacles obstacles;
    int64_t obstacles_due_us;
};

struct ls_archive_progress {
    int64_t caught_up_s; /* the archive has all that this node had then; 0: unknown */
    int64_t seqno;
    const char *problem; /* may be NULL */
    bool needs_backup;   /* to get past a gap or fork */
};

struct ls_archive_poster ls_archive_poster_open(const char *store);
/* Finds the node's log again, since its directory may have moved. */
void ls_archive_poster_locate(const struct ls_archive_poster *p, struct ls_source *source);
/* Call it as often as convenient. The progress counts only while the archive keeps up with the
 * server's seqno. It also posts what would stop a restore. */
void ls_archive_post(struct ls_archive_poster *p, const struct ls_archive_progress *progress);
void ls_archive_poster_close(struct ls_archive_poster *p);

#endif
