/* Commits that a vote has discarded although their clients may have seen them succeed. Each node
 * that delivers the result saves the transaction in a file, and reports it until an operator
 * dismisses it.
 *
 * The client has certainly not seen a success if the process that wrote the write-set reports an
 * error of its own, as after a failed replay. That report can follow the result, so a commit is
 * only suspect until its origin has answered or is gone. A later process of that node does not
 * count: it may fail to re-apply what the former one had acknowledged. */
#ifndef LS_PROVIDER_APPLY_DISCARDED_H
#define LS_PROVIDER_APPLY_DISCARDED_H

#include "plugin/provider/apply/discarded_list.h"

struct ls_entry;
struct ls_provider;
struct ls_result;

/* Reads the list in dir, and starts the thread that saves. */
void ls_discarded_start(struct ls_provider *p, const char *dir);
/* Saves what is due first. */
void ls_discarded_stop(struct ls_provider *p);

/* [D] For each LS_ENTRY_VOTE. */
void ls_discarded_note_answer(struct ls_provider *p, const struct ls_entry *e,
                              const struct ls_result *r);
/* [D] For the result that decides a vote, if it is an error. No applier may know it yet, because
 * the log could release the write-set then. */
void ls_discarded_note_result(struct ls_provider *p, const struct ls_entry *e, int64_t seqno);
/* Ends the reports on that cluster's commits up to the seqno. Their files stay. Any thread. */
void ls_discarded_dismiss(struct ls_provider *p, const struct ls_gtid *upto);

/* Calls fn for each commit of this cluster that is reported, the oldest first, under a lock. path
 * is "" while the rows are not saved. */
typedef void ls_discarded_fn(void *ctx, const struct ls_discarded_record *r, const char *path);
void ls_discarded_each(struct ls_provider *p, ls_discarded_fn *fn, void *ctx);

#endif
