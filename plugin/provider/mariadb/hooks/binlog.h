/* Lets a server with log_bin commit without a sync of InnoDB's redo log (rule 46).
 *
 * Transactions are prepared in any order. After a crash the server commits each prepared one whose
 * Xid it finds in the binary log, and takes the highest as its position, even if the redo log ends
 * before an earlier one was prepared. That recovery can run without the provider, as under
 * galera_recovery. So a replicated transaction is either not prepared, or the adapter writes
 * another Xid than InnoDB has. Every recovery then rolls it back, and the write-set log brings it
 * again. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_BINLOG_H
#define LS_PROVIDER_MARIADB_HOOKS_BINLOG_H

#include <stdint.h>

enum ls_binlog_way {
    LS_BINLOG_UNTAGGED,
    LS_BINLOG_TAGGED,
    LS_BINLOG_OMITTED,       /* the binary log has it already */
    LS_BINLOG_UNLESS_LOGGED, /* omitted if the binary log has reached its GTID, or else tagged */
};

struct ls_binlog_gtid {
    uint32_t domain;
    uint64_t number;
};

/* For hooks.c. Without log_bin it only verifies the place. */
bool ls_hook_binlog_commit(void);
/* Makes the Xid of each later unreplicated transaction its query id plus LS_BINLOG_OFFSET, in the
 * storage engines and in the binary log. Returns false if this server does not allow that. The hook
 * on InnoDB's prepare calls it, after ls_hook_binlog_commit(). */
bool ls_binlog_offset_xids(void);
/* Whether ls_binlog_offset_xids() has succeeded. */
bool ls_binlog_offsets_xids(void);
/* Adds that offset to this thread's Xid, if it is due. Call it before any part of the transaction
 * or statement is prepared. */
void ls_binlog_before_prepare(void);

struct ls_binlog_calls {
    /* The server leaves the commit order before it writes a commit. If that write fails, it rolls
     * the transaction back and tells the provider nothing. This comes before that rollback. */
    void (*failed)(void *ctx, int64_t seqno);
    /* An unreplicated commit has its offset in the binary log only, so the server's recovery would
     * roll it back. The storage engines must be synced. */
    void (*must_sync)(void *ctx);
    /* A replicated commit has been written, and has not been answered yet. */
    void (*written)(void *ctx);
    /* gtid_strict_mode has been turned off, because it would refuse this GTID. */
    void (*relaxed)(void *ctx, struct ls_binlog_gtid gtid);
    void *ctx;
};
/* Has the hook make these calls from now on. Call it once, when the hooks are installed. Returns
 * false if the server has no binary log or lacks what is needed; the functions up to
 * ls_binlog_begin_group() must not be called then. */
bool ls_binlog_watch(const struct ls_binlog_calls *calls);

/* Returns the number of the domain's last GTID, which outlasts every purge; 0: it has none. */
uint64_t ls_binlog_last_gtid(uint32_t domain);
/* Returns the number of the domain's last GTID if that has this server's server_id, and else 0. */
uint64_t ls_binlog_last_own_gtid(uint32_t domain);
/* Whether unreplicated writes take their GTIDs from this domain too, unless their session has its
 * own. */
bool ls_binlog_shares_domain(uint32_t domain);
/* Whether gtid_strict_mode is on. */
bool ls_binlog_is_strict(void);
/* Turns gtid_strict_mode off for a write-set with this GTID. The other nodes commit it, so this one
 * must. A commit needs no such call. */
void ls_binlog_admit(struct ls_binlog_gtid gtid);

/* How the commit for which this thread has just entered the commit order is written. */
void ls_binlog_commit_as(int64_t seqno, enum ls_binlog_way way);
/* That commit has an error which the provider knows of, so `failed` is not called for it. */
void ls_binlog_commit_has_error(void);
/* SET sql_log_bin=0 for the connection of this thread, until ls_binlog_resume(). */
void ls_binlog_omit(void);
/* Prepares the logging of a commit without an Xid, which the server writes after this thread has
 * left the commit order. If the binary log has reached its GTID, the commit is omitted where
 * `may_be_logged` is set, and otherwise gtid_strict_mode is turned off for it. */
void ls_binlog_commit_leaves(int64_t seqno, bool may_be_logged);
/* Has the connection of this thread log all that follows under one GTID, as an applier does. The
 * events must end that state before the commit (ls_ctas_grouped()). */
void ls_binlog_begin_group(void);

/* Undoes ls_binlog_omit(), if that has taken effect. */
void ls_binlog_resume(void);
/* Whether this thread's connection logs its commits: false only if it has sql_log_bin=0 and the
 * server has a binary log. */
bool ls_binlog_session_logs(void);
/* Before an applier gets a fragment. The server clears gtid_seq_no when it logs a commit, so that
 * stays set after one that it has not logged. It would then store the fragment with an event in the
 * binary log that has no valid checksum. Does nothing without the hook. */
void ls_binlog_forget_gtid(void);
/* Returns a client's session to the node's own GTID domain after a TOI statement has failed. The
 * server does that only when it logs one. The session's next unreplicated event would otherwise get
 * the statement's GTID, behind later ones. Does nothing without the hook. */
void ls_binlog_drop_gtid(void);
/* A server that bootstraps continues the GTIDs that its binary log has in wsrep_gtid_domain_id.
 * While this thread hides that domain, it finds none and continues those of InnoDB's position, as
 * every other starting server does. The second call does nothing without the first. */
void ls_binlog_hide_domain(void);
void ls_binlog_show_domain(void);

#endif
