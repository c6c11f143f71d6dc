/* Recognises TOI statements that change no replicated data, so that their failure needs no vote;
 * see rule 33 (outcomes of DDL). */
#ifndef LS_PROVIDER_DDL_RULES_UPKEEP_H
#define LS_PROVIDER_DDL_RULES_UPKEEP_H

#include "wsrep/api/wsrep_api.h"

/* Whether it is a FLUSH that loads no privileges, or DDL on the server's log tables alone. */
bool ls_ddl_is_upkeep(wsrep_buf_t events, wsrep_buf_t note);

#endif
