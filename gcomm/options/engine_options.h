/* Derives the options of the replication engine and its core from the user's. */
#ifndef LS_OPTIONS_ENGINE_OPTIONS_H
#define LS_OPTIONS_ENGINE_OPTIONS_H

#include "gcomm/engine/engine.h"
#include "gcomm/options/provider_options.h"

/* The evs.* time-outs are upper bounds for the core's own failure detection (rule 13). */
void ls_settings_fill_params(const struct ls_provider_settings *s, struct ls_core_params *params);
struct ls_retention ls_settings_retention(const struct ls_provider_settings *s);

/* Fills the fields that follow from options, and zeroes the rest (names, callbacks). The strings
 * point into the settings. */
void ls_settings_fill_engine(const struct ls_provider_settings *s, struct ls_engine_options *o);

/* Waits for a primary component (rule 18); the replication engine logs which nodes are missing. The
 * wait has a time limit only if the user has set pc.wait_prim_timeout, if Pacemaker waits for this
 * start, or if this node was never a member and is refused at one of its addresses. With
 * pc.wait_prim=no it returns LS_OK at once. ended() is called several times a second: true ends the
 * wait with LS_E_CLOSED. */
enum ls_rc ls_settings_wait_primary(const struct ls_provider_settings *s, struct ls_engine *e,
                                    bool (*ended)(void *ctx), void *ctx, struct ls_error *err);

#endif
