/* Reads what was ordered at a seqno back from the write-set log, for reports. */
#ifndef LS_PROVIDER_NODE_ORDERED_H
#define LS_PROVIDER_NODE_ORDERED_H

#include "gcomm/core/config.h"
#include "gcomm/log/log.h"
#include "wsrep/writeset/writeset.h"

struct ls_provider;

struct ls_ordered {
    struct ls_entry entry;
    bool is_writeset; /* and `view` has it; otherwise it is a view, or malformed */
    struct ls_ws_view view;
    struct ls_log_pin *pin;
};

/* False: the log does not have it. Otherwise call ls_ordered_close() soon. */
bool ls_ordered_open(struct ls_provider *p, int64_t seqno, struct ls_ordered *out);
void ls_ordered_close(struct ls_provider *p, struct ls_ordered *o);
/* The name of the node that wrote it, or its UUID if that is no member any more. Takes `lock`. */
void ls_ordered_origin(struct ls_provider *p, const struct ls_ordered *o, char out[LS_NAME_SIZE]);

#endif
