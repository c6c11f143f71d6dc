/* socket.transition: takes a running cluster from plain connections to TLS.
 *
 * A node that restarts with a certificate of its own CA connects plain, and reports its key (rule
 * 52). Once the keys of both ends are on record, the connection is made again, with TLS. The node
 * stops admitting plain connections when it has one with TLS to every expected node: that proves
 * that each of them knows its key, so none is locked out. */
#ifndef LS_ENGINE_TRANSITION_H
#define LS_ENGINE_TRANSITION_H

#include "gcomm/engine/internal.h"

void engine_transition_tick(struct ls_engine *e);

#endif
