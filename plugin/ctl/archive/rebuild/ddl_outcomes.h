/* Holds a restore to how each statement has ended in the cluster (rules 26 and 33). Where the log
 * cannot prove that, only the user can decide. */
#ifndef LS_CTL_ARCHIVE_REBUILD_DDL_OUTCOMES_H
#define LS_CTL_ARCHIVE_REBUILD_DDL_OUTCOMES_H

#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/records/feed.h"

/* The user's decisions: seqnos and ranges, as typed. */
struct ls_rulings {
    struct ls_ctl_list skipped, accepted;
};

bool ls_rulings_skip(const struct ls_rulings *r, const struct ls_transaction *t);
/* Of any transaction, and not only of DDL. */
bool ls_rulings_accept(const struct ls_rulings *r, const struct ls_transaction *t);

/* The statements that later entries may call into question. All zero: none. */
struct ls_ddl_outcomes {
    struct ls_open_ending *items;
    size_t count;
};

/* Before the replay: takes each transaction, and then checks them all. */
enum ls_rc ls_ddl_outcomes_take(struct ls_ddl_outcomes *all, const struct ls_rulings *r,
                                const struct ls_transaction *t, struct ls_error *err);
enum ls_rc ls_ddl_outcomes_check(const struct ls_ddl_outcomes *all, struct ls_history *h,
                                 struct ls_error *err);
/* The highest seqno that this check would ask the user about; 0: none. */
int64_t ls_ddl_outcomes_last_doubt(const struct ls_ddl_outcomes *all, const struct ls_fates *fates);
void ls_ddl_outcomes_free(struct ls_ddl_outcomes *all);

/* Whether a TOI statement has failed for its client or by a vote, and the user has not accepted it.
 */
bool ls_ddl_outcomes_must_fail(const struct ls_rulings *r, const struct ls_transaction *t);
/* Returns an error that says why the statement's result may differ from the cluster's, and asks the
 * user to decide. If the user has accepted the statement, it only prints a warning. */
enum ls_rc ls_ddl_outcomes_doubt(const struct ls_rulings *r, const struct ls_transaction *t,
                                 const char *why, struct ls_error *err);
/* Compares the server's answer to a TOI statement with its outcome in the cluster. *failed_alike
 * counts the statements that fail as they did there, of which only the first few are named. */
enum ls_rc ls_ddl_outcomes_compare(const struct ls_rulings *r, const struct ls_transaction *t,
                                   const char *excerpt, const struct ls_feed_answer *a,
                                   size_t *failed_alike, struct ls_error *err);
/* Prints that count if some of those statements were not named. Call it after the replay. */
void ls_ddl_outcomes_sum_up(size_t failed_alike);
/* Before a statement is executed on n: checks that its table is as the cluster's nodes had it. */
enum ls_rc ls_ddl_outcomes_check_premise(const struct ls_rulings *r, const struct ls_transaction *t,
                                         struct ls_ctl_node *n, struct ls_error *err);

/* ---- user variables ---- */

/* Finds statements whose result the log lacks. Under binlog_format=STATEMENT, a server without
 * log_bin replicates no user variable, so only the origin has stored the right rows. */

/* An error if h->transaction may read such a variable, and the user has not accepted that. Unless n
 * is NULL, the triggers and routines that it can reach on that server count too. */
enum ls_rc ls_variables_check(struct ls_history *h, const struct ls_rulings *rulings,
                              struct ls_ctl_node *n, struct ls_error *err);

#endif
