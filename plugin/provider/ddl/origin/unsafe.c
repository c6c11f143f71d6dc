/* A table that cannot be read counts as having rows, but only at the last look. */
#include "plugin/provider/ddl/origin/unsafe.h"

#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/mariadb/unsafe.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"

#include <stdio.h>

#define REFUSED "Refused, and no node has changed. "

bool ls_unsafe_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       const wsrep_buf_t *events, bool *again)
{
    char reason[LS_UNSAFE_REASON_SIZE], text[LS_UNSAFE_REASON_SIZE + sizeof(REFUSED)];
    const enum ls_unsafety result = ls_unsafe_examine(keys, count, events, reason);

    if (again != NULL) {
        *again = result == LS_SAFE_NOW || result == LS_MAYBE_UNSAFE;
    }
    if (result <= LS_SAFE_NOW || (again != NULL && *again)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    const bool reports = p->settings.ddl_reports_unsafe;
    ls_mutex_unlock(&p->lock);
    if (!reports) {
        snprintf(text, sizeof(text), REFUSED "%s", reason);
        return ls_server_fail_statement(text);
    }
    ls_warn(
        "Executing an unsafe statement of connection %lu, because of ddl.unsafe=report. Compare "
        "the nodes with lockstepctl verify. %s",
        ls_server_connection_id(), reason);
    snprintf(text, sizeof(text), "The nodes may differ now. %s", reason);
    ls_server_warn_client(text);
    return false;
}
