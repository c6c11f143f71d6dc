/* The server reports neither the end of a statement nor that of its connection. But a later
 * statement mostly gets the memory of an earlier one, and so its place here. */
#include "plugin/provider/mariadb/server/session/prepared.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/parser_session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

constexpr size_t NOTES_KEPT = 16'384; /* above the default of max_prepared_stmt_count */

struct note {
    const void *parsed;
    unsigned long connection_id;
    struct ls_parser_key key; /* a stored program's statement can get that memory too */
    struct ls_parser_settings settings;
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct note *notes; /* a ring */
static size_t added;

/* The lock is held. */
static struct note *find(const void *parsed)
{
    for (size_t i = 0; i < added && i < NOTES_KEPT; i++) {
        if (notes[i].parsed == parsed) {
            return &notes[i];
        }
    }
    return NULL;
}

void ls_prepared_note(const void *parsed)
{
    if (parsed == NULL || !ls_statement_session_is_known()) {
        return;
    }
    const struct ls_sql_text text = ls_statement_session_text();
    if (!ls_parser_is_ddl(&text)) {
        return;
    }
    const struct note note = {parsed, ls_server_connection_id(), ls_parser_key_of(&text),
                              ls_parser_session_read()};
    ls_mutex_lock(&lock);
    notes = notes != NULL ? notes : ls_alloc_array(NOTES_KEPT, sizeof(*notes));
    struct note *place = find(parsed);
    *(place != NULL ? place : &notes[added++ % NOTES_KEPT]) = note;
    ls_mutex_unlock(&lock);
}

bool ls_prepared_find(const void *parsed, struct ls_parser_change *out)
{
    if (parsed == NULL || !ls_statement_session_is_known()) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();

    ls_mutex_lock(&lock);
    const struct note *found = find(parsed);
    const struct note note = found != NULL ? *found : (struct note){};
    ls_mutex_unlock(&lock);
    if (found == NULL || note.connection_id != ls_server_connection_id() ||
        !ls_parser_key_fits(note.key, &text)) {
        return false;
    }
    *out = (struct ls_parser_change){note.settings, ls_parser_session_read()};
    return true;
}
