/* Builds a table on another node than the statement's origin. The *builder* is an applier thread
 * that is started for this, and never holds a seqno. The ordinary applier that has the statement's
 * first or second seqno waits for it, and then stores the position and writes the binary log. */
#ifndef LS_PROVIDER_DDL_BUILD_BUILDER_H
#define LS_PROVIDER_DDL_BUILD_BUILDER_H

#include "plugin/provider/ddl/applier.h"

/* An applier's call of the server. */
struct ls_builder_call {
    bool (*present)(struct ls_provider *p, void *recv_ctx, const wsrep_ws_handle_t *handle,
                    uint32_t flags, const wsrep_buf_t *data, const wsrep_trx_meta_t *meta,
                    wsrep_bool_t *exit_loop);
    void *recv_ctx;
    const wsrep_ws_handle_t *handle;
    uint32_t flags;
    wsrep_buf_t data;
    wsrep_trx_meta_t meta;
    wsrep_bool_t *exit_loop;
};

/* These take the place of that call, and return its result: at the first seqno if this node is to
 * build, and at the second if the statement is to be executed. */
bool ls_builder_start(struct ls_provider *p, const struct ls_builder_call *call,
                      const struct ls_remote_toi *t);
bool ls_builder_finish(struct ls_provider *p, const struct ls_builder_call *call,
                       struct ls_remote_toi *t);

/* Each new applier thread calls this first. Returns true if it has been a builder. */
bool ls_builder_serve(struct ls_provider *p, void *recv_ctx, wsrep_bool_t *exit_loop);

/* Takes the statement's GTID and stores its position, without executing it. */
bool ls_builder_present_nothing(struct ls_provider *p, const struct ls_builder_call *c);
/* Stores the position before the statement's. */
void ls_builder_store_earlier_position(struct ls_provider *p, struct ls_builder_call call);

#endif
