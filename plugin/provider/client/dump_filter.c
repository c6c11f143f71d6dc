/* See dump_filter.h. */
#include "plugin/provider/client/dump_filter.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/records/guard_events.h"
#include "plugin/sql/dump_statements.h"
#include "plugin/sql/functions.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

static const char nothing[] = "DO 0";
static atomic_bool is_running;

static void leave_out(char *text, size_t len)
{
    LS_ASSERT(len >= sizeof(nothing));
    memset(text, ' ', len);
    memcpy(text, nothing, sizeof(nothing) - 1);
}

/* Under the lock of its table alone, the server refuses an INSERT into such a table with error
 * 1100, and a cluster cannot lock the sequence for writing. The lock only speeds a load up. */
static bool draws_from_sequence(const struct ls_table_name *n)
{
    struct ls_frm frm;

    return ls_frm_read(n->db, n->table, 0, &frm) && (frm.of_defaults & LS_FN_SEQUENCE) != 0;
}

static void report(const struct ls_table_name *n, const char *text, size_t len)
{
    char warning[256];

    snprintf(warning, sizeof(warning),
             "The cluster keeps its own %.16s%s%.64s, so a dump's statements that would replace it "
             "are left out",
             n->db, n->db[0] != '\0' && n->table[0] != '\0' ? "." : "",
             n->table[0] != '\0' ? n->table : " schema");
    ls_server_warn_client(warning);
    if (ls_statement_of(text, len).verb == LS_VERB_DROP) {
        ls_info("%s (connection %lu)", warning, ls_server_connection_id());
    }
}

void lockstep_guard_query_v1(const char *db, char *text, size_t len)
{
    struct ls_table_name object;

    if (!atomic_load(&is_running)) {
        atomic_store(&is_running, true);
    }
    const bool skips_unique = ls_server_skips_unique_checks();
    const bool skips_foreign = ls_server_skips_foreign_key_checks();
    if ((!skips_unique && !skips_foreign) || !ls_session_is_before_parsing() ||
        !ls_guarded_session_is_client("")) {
        return;
    }
    switch (ls_dump_statement_of(db, text, len, &object)) {
    case LS_DUMP_REPLACES_OWN:
        report(&object, text, len);
        leave_out(text, len);
        break;
    case LS_DUMP_LOCKS_TABLE:
        if (skips_unique && skips_foreign && draws_from_sequence(&object)) {
            leave_out(text, len);
        }
        break;
    case LS_DUMP_OTHER:
        break;
    }
}

bool ls_dump_filter_is_running(void)
{
    return atomic_load(&is_running);
}
