/* Notices that a data directory is a copy of another node's (rule 16). */
#ifndef LS_ENGINE_COPIED_H
#define LS_ENGINE_COPIED_H

#include "gcomm/engine/engine.h"

/* Records in the identity where it is used now. True: it is another node's, which is logged, and
 * this node must take a new member id. clean: the database was shut down cleanly. */
bool engine_copied_check(struct ls_engine *e, bool clean);

#endif
