/* What an applier does around a TOI statement (rules 22, 29 and 33). */
#ifndef LS_PROVIDER_DDL_APPLIER_H
#define LS_PROVIDER_DDL_APPLIER_H

#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/failure.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "wsrep/api/wsrep_api.h"
#include "wsrep/writeset/writeset.h"

struct ls_provider;

struct ls_remote_toi {
    struct ls_ddl_run run;
    void *rewritten; /* the events that are applied; NULL: the write-set's own */
    bool skipped;
    bool builds;           /* it is skipped, and *data has the statement for build/builder.h */
    bool finishes;         /* it is executed, and a builder may have its table */
    bool again;            /* the recovery source may have executed it before */
    bool reveals;          /* it has changed wsrep_ignore_apply_errors */
    unsigned passed_error; /* the one that the server has passed on; 0: none, or unknown */
    struct ls_error_watch watch;
};

/* Its turn has come. Decides what is applied, and points *data to that. False: nothing is, because
 * the node has left. */
bool ls_remote_toi_decide(struct ls_provider *p, void *recv_ctx, const struct ls_ws_view *view,
                          struct ls_remote_toi *t, wsrep_buf_t *data);
/* Around the apply callback. voted: the server has passed an error to the provider. */
void ls_remote_toi_begin(struct ls_provider *p, struct ls_remote_toi *t);
void ls_remote_toi_end(struct ls_provider *p, struct ls_remote_toi *t, bool voted);

/* Whether this error, which the server may hide, is one for the rule of apply/failure_rule.h. */
bool ls_remote_toi_needs_vote(const struct ls_remote_toi *t, unsigned error);
/* Takes an error that the server has passed on through that rule. */
enum ls_failure_step ls_remote_toi_settle(struct ls_provider *p, struct ls_remote_toi *t,
                                          const wsrep_buf_t *report);

/* The parts of the first three that decide a statement's effect. A restore calls only these, with
 * t->run.events set. flags: the write-set's. text: NULL, or what replaces the statement. */
void ls_remote_toi_reword(struct ls_provider *p, struct ls_remote_toi *t, uint32_t flags,
                          const char *text, wsrep_buf_t *data);
void ls_remote_toi_enter(struct ls_remote_toi *t);
/* Returns the statement's error, as ls_hidden_error_end() does. */
unsigned ls_remote_toi_leave(struct ls_remote_toi *t);

#endif
