/* The thread that reads definitions and orders their digests. rules/comparisons.h has the rules.
 *
 * Its state has a lock of its own, which is taken inside the provider's. No statement waits for
 * more than that lock. */
#ifndef LS_PROVIDER_DDL_COMPARE_H
#define LS_PROVIDER_DDL_COMPARE_H

#include "plugin/provider/ddl/rules/comparisons.h"

struct ls_entry;
struct ls_provider;

void ls_compare_start(struct ls_provider *p);
void ls_compare_stop(struct ls_provider *p);
/* [D] At each admission. */
void ls_compare_connected(struct ls_provider *p);
/* [D] At each view: tells a joiner the differences, before it chooses its donor. */
void ls_compare_view(struct ls_provider *p);
/* Before the last view, after which the server may close its storage engines. Returns when the
 * thread has left the server; it stays outside until the next admission. */
void ls_compare_halt(struct ls_provider *p);

/* A statement with these events and this note has its turn on this thread, even if it is skipped.
 * Before its seqno passes. */
void ls_compare_statement(struct ls_provider *p, int64_t seqno, const void *events, size_t size,
                          const void *note, size_t note_size);
/* The same for the tables in a note. False: this node does not compare. */
bool ls_compare_noted(struct ls_provider *p, int64_t seqno, const void *note, size_t size);
/* [D] */
void ls_compare_deliver(struct ls_provider *p, const struct ls_entry *e,
                        const struct ls_digest_report *report);
void ls_compare_dismiss(struct ls_provider *p, int64_t upto);

/* fn is called under the lock. */
void ls_compare_each_difference(const struct ls_provider *p, ls_comparison_fn *fn, void *ctx);
/* Whether a definition of this member differs. The provider's `lock` is held. */
bool ls_compare_names(const struct ls_provider *p, const struct ls_member *m);
/* Whether a mismatch or a definition puts this node's database in doubt, so that it is no recovery
 * source. The provider's `lock` is held. */
bool ls_compare_is_in_doubt(const struct ls_provider *p);
/* ls_comparisons_upto(); 0 if this node does not compare. */
int64_t ls_compare_upto(struct ls_provider *p);

#endif
