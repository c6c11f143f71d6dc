/* Opens and closes the identity file and the write-set log, and creates the core (rule 16). */
#ifndef LS_ENGINE_RECOVERY_H
#define LS_ENGINE_RECOVERY_H

#include "gcomm/engine/internal.h"

enum ls_rc engine_recovery_open(struct ls_engine *e, const struct ls_engine_state *state,
                                struct ls_error *err);
void engine_recovery_close(struct ls_engine *e, bool clean);
void engine_recovery_prepare_bootstrap(struct ls_engine *e);
enum ls_rc engine_recovery_create_core(struct ls_engine *e, struct ls_error *err);
/* Writes its reason to the error log, if it has one. */
void engine_recovery_log_plan(const struct ls_start_plan *plan);
bool engine_recovery_write_identity(struct ls_engine *e);

#endif
