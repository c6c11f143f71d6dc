/* Reports the commits that a vote has discarded although their clients may have seen them succeed.
 * Each node that delivers the result saves the transaction in a file, and reports it until an
 * operator dismisses it.
 *
 * The client has certainly not seen a success if the process that wrote the write-set reports an
 * error of its own, as after a failed replay. That report can follow the result, so a commit is
 * only a *suspect* until its origin has answered or is gone. A later process of that node does not
 * count: it may fail to re-apply what the former one had acknowledged. */
#ifndef LS_PROVIDER_APPLY_DISCARDED_H
#define LS_PROVIDER_APPLY_DISCARDED_H

#include "plugin/provider/apply/discarded_list.h"

struct ls_entry;
struct ls_provider;
struct ls_record;

/* Reads the list in dir, and starts the thread that saves. */
void ls_discarded_start(struct ls_provider *p, const char *dir);
/* Lets the thread save what is due, ends it, and frees the list. */
void ls_discarded_stop(struct ls_provider *p);

/* Notes a node's own outcome of a write-set, if this record has one. The origin's error clears a
 * suspect. The delivery thread calls it for each record. */
void ls_discarded_note_answer(struct ls_provider *p, const struct ls_entry *e,
                              const struct ls_record *r);
/* Makes the commit with this seqno a suspect. The delivery thread calls it for the result that
 * decides a vote, if that is an error. No applier may know the result yet, because the log could
 * release the write-set then. */
void ls_discarded_note_result(struct ls_provider *p, const struct ls_entry *e, int64_t seqno);
/* Ends the reports on that cluster's commits up to the seqno. Their files stay. Any thread may call
 * it. */
void ls_discarded_dismiss(struct ls_provider *p, const struct ls_gtid *upto);

/* `path` is that of the saved rows, or "" while they are not saved. */
typedef void ls_discarded_fn(void *ctx, const struct ls_discarded_record *r, const char *path);
/* Calls fn for each commit of this cluster that is reported, the oldest first, under a lock. */
void ls_discarded_each(struct ls_provider *p, ls_discarded_fn *fn, void *ctx);

#endif
