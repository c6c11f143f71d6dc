/* One run of lockstepctl alter: its connections, the names of its objects, and how it ends. Every
 * function of this folder that returns false has recorded the reason here. */
#ifndef LS_CTL_CMD_ALTER_RUN_H
#define LS_CTL_CMD_ALTER_RUN_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cmd/alter/change.h"

#define LS_ALTER_NAME_SIZE 65
#define LS_ALTER_PREFIX_SIZE 44

enum ls_alter_end {
    LS_ALTER_GOING,
    LS_ALTER_REFUSED,    /* before anything was changed */
    LS_ALTER_IMPOSSIBLE, /* the change cannot succeed; a copy is removed */
    LS_ALTER_CUT_OFF,    /* the node is gone or has no quorum; a later run resumes */
    LS_ALTER_STOPPED,    /* by a signal; a later run resumes */
    LS_ALTER_REPLACED,   /* another run has taken over */
};

/* The objects of one copy. Their names contain its id, so that a statement of a run that was
 * replaced cannot reach the objects of a later copy. */
struct ls_alter_names {
    char stem[LS_ALTER_PREFIX_SIZE + 8]; /* what all of them begin with */
    char shadow[LS_ALTER_NAME_SIZE], old[LS_ALTER_NAME_SIZE];
};

struct ls_alter_run {
    struct ls_ctl_cluster cluster;
    struct ls_ctl_node *node; /* the first one, which runs all statements */
    unsigned long session;    /* its connection id */
    char node_uuid[40];       /* and its wsrep_gcomm_uuid */
    char *db, *table;
    struct ls_ctl_buf quoted; /* `db`.`table` */
    struct ls_alter_change change;

    char prefix[LS_ALTER_PREFIX_SIZE]; /* of every object that belongs to this table */
    char job[LS_ALTER_NAME_SIZE];
    struct ls_alter_names names;

    enum ls_alter_end end;
    struct ls_ctl_buf why;
};

/* Prepares the session and the names. */
bool ls_alter_begin(struct ls_alter_run *r);
bool ls_alter_prepare_session(struct ls_alter_run *r);
/* Takes back the settings that only a copy needs, until the session is prepared again. */
bool ls_alter_use_plain_session(struct ls_alter_run *r);
void ls_alter_run_free(struct ls_alter_run *r);
void ls_alter_name_copy(struct ls_alter_run *r, uint32_t id);

/* Records why the run ends, unless that is known already. Returns false. */
bool ls_alter_stop(struct ls_alter_run *r, enum ls_alter_end end, const char *fmt, ...)
    LS_CTL_PRINTF(3, 4);
#define REFUSE(r, ...) ls_alter_stop(r, LS_ALTER_REFUSED, __VA_ARGS__)
/* The same for the node's last error. `what` completes "cannot ...". */
bool ls_alter_failed(struct ls_alter_run *r, const char *what);
bool ls_alter_failed_on(struct ls_alter_run *r, const struct ls_ctl_node *n, const char *what);
/* False if a signal has arrived. */
bool ls_alter_sleep(struct ls_alter_run *r, int64_t us);
/* The time to leave between two statements on triggers. Under Galera, a node
 * may let such a statement fail on a table whose triggers an aborted writer was parsing. Writers
 * parse them right after each of these statements. */
int64_t ls_alter_trigger_pause_us(const struct ls_alter_run *r);

/* The last error was a conflict or a lock: the statement did nothing and may succeed at once. */
bool ls_alter_conflicted(const struct ls_ctl_node *n);
/* The node has no quorum, or does not know whether the statement took effect. */
bool ls_alter_undecided(const struct ls_ctl_node *n);

/* Statements that are safe to repeat, formatted as by ls_ctl_buf_sql(). They are repeated after
 * either kind of error, for a limited time. */
bool ls_alter_exec(struct ls_alter_run *r, const char *what, const char *fmt, ...)
    LS_CTL_PRINTF(3, 4);
json_t *ls_alter_rows(struct ls_alter_run *r, const char *what, const char *fmt, ...)
    LS_CTL_PRINTF(3, 4);
/* The column `n` of the first row; 0 without a row. */
bool ls_alter_number(struct ls_alter_run *r, int64_t *out, const char *what, const char *fmt, ...)
    LS_CTL_PRINTF(4, 5);
/* Keeps the next statements on this node. False: the node's error says why, as a missing privilege.
 */
bool ls_alter_stop_replicating(struct ls_alter_run *r);
/* Ends that, or else the connection. */
bool ls_alter_replicate_again(struct ls_alter_run *r, const char *what);
/* Waits until the node has applied everything that was committed before. */
bool ls_alter_catch_up(struct ls_alter_run *r);

#endif
