/* A check for each guarantee of docs/internals/mariadb-adapter.md. Each begins with three Synced
 * nodes and the empty database d. */
#ifndef LS_CTL_CMD_TEST_SERVER_CHECKS_H
#define LS_CTL_CMD_TEST_SERVER_CHECKS_H

#include "plugin/ctl/cmd/test_server/steps.h"

struct ls_lab_check {
    const char *name;     /* of its guarantee, as in plugin/records/patching.h */
    const char *promise;  /* what holds */
    const char *settings; /* further lines for the nodes' option files */
    bool needs_scripts;   /* of an SST by mariabackup */
    bool ends_cluster;
    bool is_unpatched; /* its nodes run as with server.patches=no */
    void (*run)(struct ls_lab *l);
};

/* In an order that needs few new clusters. One without a name ends the table. */
extern const struct ls_lab_check ls_lab_checks[];

/* Makes the database d anew, in which the sessions of a check begin. */
void ls_lab_renew_database(struct ls_lab *l);
/* Runs the check, on a new cluster if it needs one, and leaves its verdict in l. */
void ls_lab_run_check(struct ls_lab *l, const struct ls_lab_check *c);

/* Returns node 1's lockstep_server_notes and lockstep_server_missing as one list, for free(). */
char *ls_lab_missing(struct ls_lab *l);
/* Returns what the server lacks by that list for one guarantee's set of patches, for free(). NULL:
 * nothing. */
char *ls_lab_missing_for(const char *list, const char *guarantee);

/* Each ls_lab_check_NAME() tests the guarantee of that name on the running cluster, and leaves its
 * verdict in `l`. */
void ls_lab_check_unpatched(struct ls_lab *l);
/* Checks what must hold whichever patches the nodes have: keys, DDL, writes on each node, and a
 * crash of all. */
void ls_lab_check_basics(struct ls_lab *l);

/* checks_rows.c */
void ls_lab_check_rollback(struct ls_lab *l);
void ls_lab_check_answers(struct ls_lab *l);
void ls_lab_check_keys(struct ls_lab *l);
void ls_lab_check_row_search(struct ls_lab *l);
void ls_lab_check_deadlock(struct ls_lab *l);
void ls_lab_check_lock_retry(struct ls_lab *l);
void ls_lab_check_streams(struct ls_lab *l);
void ls_lab_check_waits(struct ls_lab *l);
void ls_lab_check_local_writes(struct ls_lab *l);

/* checks_ddl.c */
void ls_lab_check_refused_ddl(struct ls_lab *l);
void ls_lab_check_replace(struct ls_lab *l);
void ls_lab_check_equal_ddl(struct ls_lab *l);
void ls_lab_check_kill(struct ls_lab *l);
void ls_lab_check_digests(struct ls_lab *l);
void ls_lab_check_purge(struct ls_lab *l);
void ls_lab_check_triggers(struct ls_lab *l);
void ls_lab_check_build_ahead(struct ls_lab *l);

/* checks_transparent.c */
void ls_lab_check_locks(struct ls_lab *l);
void ls_lab_check_locking_reads(struct ls_lab *l);
void ls_lab_check_ids(struct ls_lab *l);
void ls_lab_check_tables(struct ls_lab *l);
void ls_lab_check_events(struct ls_lab *l);
void ls_lab_check_sequences(struct ls_lab *l);

/* checks_faults.c */
/* Kills all nodes, and waits until they have formed their cluster again. */
void ls_lab_crash_all(struct ls_lab *l);
void ls_lab_check_read_only(struct ls_lab *l);
void ls_lab_check_recovery(struct ls_lab *l);
void ls_lab_check_backup(struct ls_lab *l);
void ls_lab_check_early_refusal(struct ls_lab *l);
void ls_lab_check_durability(struct ls_lab *l);
void ls_lab_check_binlog(struct ls_lab *l);
void ls_lab_check_single_sync(struct ls_lab *l);
void ls_lab_check_gtid(struct ls_lab *l);
void ls_lab_check_redo(struct ls_lab *l);

#endif
