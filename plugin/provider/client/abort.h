/* The wsrep call by which the server BF-aborts a local transaction (contract 3.6). */
#ifndef LS_PROVIDER_CLIENT_ABORT_H
#define LS_PROVIDER_CLIENT_ABORT_H

#include "wsrep/api/wsrep_api.h"

wsrep_status_t ls_abort_certification(wsrep_t *self, wsrep_seqno_t bf_seqno, wsrep_trx_id_t victim,
                                      wsrep_seqno_t *victim_seqno);

#endif
