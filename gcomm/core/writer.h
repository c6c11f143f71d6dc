/* Exchanges the nodes' standings, and lets the leader appoint the writer (rule 63). */
#ifndef LS_CORE_WRITER_H
#define LS_CORE_WRITER_H

#include "gcomm/core/internal.h"

void core_writer_tick(struct ls_core *c);
void core_writer_on_standing(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* fresh: it is another process than before. */
void core_writer_peer_up(struct ls_core *c, struct peer *p, bool fresh);
void core_writer_get_moves(const struct ls_core *c, struct ls_writer_moves *out);
/* Leader: names another writer in `next` if the rule says so. */
bool core_writer_appoint(struct ls_core *c, struct ls_config *next);

#endif
