/* The wsrep calls pause, resume, desync and resync. */
#ifndef LS_PROVIDER_CLIENT_PAUSE_H
#define LS_PROVIDER_CLIENT_PAUSE_H

#include "wsrep/api/wsrep_api.h"

wsrep_seqno_t ls_pause_begin(wsrep_t *self);
wsrep_status_t ls_pause_resume(wsrep_t *self);
wsrep_status_t ls_pause_desync(wsrep_t *self);
wsrep_status_t ls_pause_resync(wsrep_t *self);

#endif
