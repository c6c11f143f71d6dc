/* Admin requests from other threads. */
#ifndef LS_ENGINE_ADMIN_H
#define LS_ENGINE_ADMIN_H

#include "gcomm/engine/internal.h"

void engine_admin_take(struct ls_engine *e);

#endif
