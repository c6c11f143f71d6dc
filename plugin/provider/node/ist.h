/* Logs the progress of an IST. */
#ifndef LS_PROVIDER_NODE_IST_H
#define LS_PROVIDER_NODE_IST_H

#include "sst/transport/meter.h"

#include <stdint.h>

struct ls_provider;

void ls_ist_begin(struct ls_provider *p, int64_t position, int64_t last);
/* `lock` is held. True if an IST was in flight. */
bool ls_ist_end(struct ls_provider *p);
/* The progress; its phase is LS_METER_OFF if no IST is in flight. */
void ls_ist_get(struct ls_provider *p, struct ls_meter *out);
/* About once a second. */
void ls_ist_log_progress(struct ls_provider *p);

#endif
