/* Exchanges reports with the other members. */
#ifndef LS_ENGINE_REPORTS_H
#define LS_ENGINE_REPORTS_H

#include "gcomm/engine/internal.h"

void engine_reports_send_soon(struct ls_engine *e);
void engine_reports_tick(struct ls_engine *e);
/* Members or connections have changed: the next tick publishes that. */
void engine_reports_changed(struct ls_engine *e);
void engine_reports_received(struct ls_engine *e, struct engine_peer *p, const struct ls_report *r);

#endif
