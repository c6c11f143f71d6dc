/* Lists the kinds of statement that the server rolls back whole. */
#include "plugin/provider/ddl/rules/atomic.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/sql/search.h"
#include "plugin/sql/statement.h"

/* Work on partitions or a tablespace can stop halfway, and a sequence keeps what was drawn. */
static bool is_atomic(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);
    const struct ls_logged_sql sql = {text, len, ""};

    if (st.or_replace || st.temporary || ls_statement_names_sequence(text, len)) {
        return false;
    }
    if (st.target == LS_ON_TABLE && st.verb == LS_VERB_ALTER) {
        return !ls_words_has(&sql, "PARTITION") && !ls_words_has(&sql, "TABLESPACE");
    }
    return st.target == LS_ON_INDEX ||
           (st.target == LS_ON_TABLE && st.verb == LS_VERB_CREATE && !ls_words_has(&sql, "SELECT"));
}

bool ls_ddl_is_atomic(wsrep_buf_t events)
{
    return ls_summary_is(events.ptr, events.len, is_atomic) &&
           !ls_rewrite_has_prelude(events.ptr, events.len);
}
