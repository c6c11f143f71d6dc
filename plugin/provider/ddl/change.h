/* A schema change that lockstepctl alter makes on each node by itself, between two records of the
 * log (rule 39). plugin/records/change_rule.h has the records and their rules; this file orders and
 * applies them. ddl/origin/table_fence.h keeps statements off the tables meanwhile. */
#ifndef LS_PROVIDER_DDL_CHANGE_H
#define LS_PROVIDER_DDL_CHANGE_H

#include "wsrep/writeset/writeset.h"

#define LS_CHANGE_TEXT_SIZE 1024

struct ls_change_turn;
struct ls_provider;

/* After the start position is known. */
void ls_change_init(struct ls_provider *p);
/* Refuses a start with an open change that this release cannot end. format: that of the log. */
enum ls_rc ls_change_check_start(const struct ls_provider *p, unsigned format,
                                 struct ls_error *err);
void ls_change_destroy(struct ls_provider *p);
/* An SST has replaced the database. No donor gives one during a change. */
void ls_change_forget(struct ls_provider *p);
/* This node joins with a database at `position`. foreign: neither a donor nor an earlier process of
 * this node is known to have brought it there, so it may be a backup from the middle of a
 * change. */
void ls_change_admitted(struct ls_provider *p, int64_t position, bool foreign);
/* This node bootstraps, so its tables count. */
void ls_change_bootstrapped(struct ls_provider *p);
/* For this node's report: a seqno at which no change was open; 0: it knows none. */
int64_t ls_change_idle_seqno(struct ls_provider *p);

/* The option ddl.change: a text of ls_change_parse(), "renew,SEQNO" for an OPEN record, or
 * "start,SEQNO,NAMES" before this node's own statement, with the near tables of change_guard.h.
 * LS_OK: the record is sent. It can still fail certification, or be lost with the primary
 * component; wsrep_schema_change shows what has come of it. */
enum ls_rc ls_change_request(struct ls_provider *p, const char *text, struct ls_error *err);

/* An applier, when all earlier seqnos are applied. again: the last process may have applied it.
 * True: the server has had this seqno (change_statement.h). */
bool ls_change_apply(struct ls_provider *p, const struct ls_change_turn *turn, bool again);

/* Whether these row events open a table that the open change names. */
bool ls_change_names_events(struct ls_provider *p, const void *data, size_t size);

/* A timer: ends a change without its command, and repeats an open one for a node that has joined.
 * True: this node has just learned that its database is not from the middle of one. */
bool ls_change_watch(struct ls_provider *p);

/* The value of wsrep_schema_change; empty if a change could be opened and none is. */
void ls_change_describe(struct ls_provider *p, char out[LS_CHANGE_TEXT_SIZE]);

#endif
