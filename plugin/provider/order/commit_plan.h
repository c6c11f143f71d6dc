/* Decides how a transaction commits and what its OK waits for. It takes no lock and does not call
 * the server. docs/reference/single-sync.md has the same as a table. The reasons are in rule 46
 * (the binary log at a recovery), rule 57 (early commit), rule 59 (commits under a cluster manager)
 * and rule 61 (single sync). */
#ifndef LS_PROVIDER_ORDER_COMMIT_PLAN_H
#define LS_PROVIDER_ORDER_COMMIT_PLAN_H

/* The node's settings. They can change between any two commits. */
struct ls_commit_settings {
    bool managed;         /* cluster.managed */
    bool syncs_log;       /* log.sync=majority */
    bool log_beside_data; /* the write-set log is on the file system of the data */
    bool commit_early;    /* commit.early */
    bool innodb_syncs;    /* innodb_flush_log_at_trx_commit is 1 or 3 */
    bool can_skip_sync;   /* ls_unsynced_commit_is_possible() */
    bool has_binlog;      /* log_bin */
    bool binlog_hooked;   /* the provider can tag Xids, and keep commits out of the binary log */
    bool offsets_xids;    /* no unreplicated transaction's Xid can be taken for a seqno */
    bool syncs_binlog;    /* sync_binlog=1 */
};

struct ls_commit_traits {
    bool is_remote;      /* an applier commits it */
    bool has_client;     /* a client waits for it, and its OK can be held back */
    bool is_fragment;    /* of a stream, including the last */
    bool is_statement;   /* a TOI statement */
    bool creates_table;  /* a local CREATE TABLE ... SELECT */
    bool needs_sync;     /* its rows are not known to be safe to apply twice */
    bool beside_reader;  /* a wsrep_sync_wait read may be running on this node */
    bool is_unprepared;  /* InnoDB's prepare was left out */
    bool hides_unlogged; /* it has sql_log_bin=0, and may have no event that says so */
    bool is_logged;      /* the binary log has it from before a crash */
};

struct ls_commit_facts {
    struct ls_commit_settings node;
    struct ls_commit_traits commit;
};

/* What the OK waits for after the commit. A quorum's logs always come first. */
enum ls_commit_wait {
    LS_WAIT_QUORUM,             /* nothing: the server has made every sync that is needed */
    LS_WAIT_ALL_LOGS_OR_INNODB, /* the other logs, or InnoDB's sync if one of them is late */
    LS_WAIT_INNODB,             /* a sync of InnoDB that the provider makes */
};

/* How a start finds the commits that the binary log has and InnoDB has lost. */
enum ls_binlog_lead {
    LS_LEAD_NONE,     /* there are none: the server's recovery commits what the binary log has */
    LS_LEAD_TAGGED,   /* by their tagged Xids */
    LS_LEAD_UNTAGGED, /* by their Xids, which are seqnos unless InnoDB has prepared the commit */
};

struct ls_commit_plan {
    /* These follow from the settings alone. */
    bool syncs_once;           /* the logs' sync replaces InnoDB's, and its prepare is left out */
    enum ls_commit_wait least; /* what every local commit waits for */

    bool commits_early; /* it may commit before a quorum has synced it */
    bool skips_innodb_sync;
    enum ls_binlog_lead lead;
    bool tags_xid;
    enum ls_commit_wait ok_after; /* on an applier: before it counts as applied */
    bool awaits_appliers;         /* unless the wait ends in InnoDB's sync */
};

/* Returns the plan for one commit, and asserts that the plan is safe. */
struct ls_commit_plan ls_commit_plan(const struct ls_commit_facts *facts);

#endif
