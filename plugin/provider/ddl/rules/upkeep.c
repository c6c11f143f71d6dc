/* Reads the statement's verb, and the names in its note. */
#include "plugin/provider/ddl/rules/upkeep.h"

#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/records/note.h"
#include "plugin/sql/search.h"
#include "plugin/sql/statement.h"

#include <string.h>

static bool flushes_no_privileges(const char *text, size_t len)
{
    return ls_statement_of(text, len).verb == LS_VERB_FLUSH &&
           !ls_words_has(&(struct ls_logged_sql){text, len, ""}, "PRIVILEGES");
}

struct names {
    size_t logs, others;
};

/* A rotation keeps the log table's name at the start of its copies' names. */
static void count_name(void *ctx, const char *schema, const char *table)
{
    struct names *n = ctx;
    const bool is_log =
        strcmp(schema, "mysql") == 0 && (strncmp(table, "slow_log", strlen("slow_log")) == 0 ||
                                         strncmp(table, "general_log", strlen("general_log")) == 0);

    n->logs += is_log;
    n->others += !is_log;
}

bool ls_ddl_is_upkeep(wsrep_buf_t events, wsrep_buf_t note)
{
    struct names n = {};

    return ls_summary_is(events.ptr, events.len, flushes_no_privileges) ||
           (ls_note_each(note.ptr, note.len, count_name, &n) && n.logs > 0 && n.others == 0);
}
