/* See audited_parser.h. A statement that a stored program prepares is known by its name alone, and
 * may be DML, whose ROW_COUNT() a query would reset. So its settings are never read. */
#include "plugin/provider/mariadb/server/session/audited_parser.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/parser_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/sql/assignments.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/head.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>

constexpr size_t NOTES_KEPT = 32; /* the settings of an older statement count as unknown */

struct note {
    struct ls_parser_key key;
    struct ls_parser_settings settings;
    bool is_current; /* the session has set none of them since */
};

/* Only the thread of its connection uses one. */
struct client {
    struct client *next;
    unsigned long connection_id;
    struct note notes[NOTES_KEPT]; /* a ring */
    uint64_t names[NOTES_KEPT];    /* another, of those that were prepared since the last SET */
    size_t note_count, name_count;
    struct ls_parser_key unread; /* of a text that was just prepared; its length is 0 if none was */
    bool prepares_again;         /* the server does so by itself, in the first sql_mode */
    bool has_change;             /* of the statement that is being executed */
    struct ls_parser_change change;
    enum { UTF8_INITIAL, UTF8_UNKNOWN, UTF8_MB3, UTF8_MB4 } utf8;
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct client *clients;
static atomic_bool has_clients;

/* ---- the clients ---- */

/* Returns the link to its entry, or the end of the list. The lock is held. */
static struct client **find_link(unsigned long connection_id)
{
    struct client **at = &clients;

    while (*at != NULL && (*at)->connection_id != connection_id) {
        at = &(*at)->next;
    }
    return at;
}

static struct client *own_client(bool adds)
{
    if (!adds && !atomic_load(&has_clients)) {
        return NULL;
    }
    const unsigned long id = ls_server_connection_id();
    ls_mutex_lock(&lock);
    struct client **at = find_link(id);
    if (*at == NULL && adds) {
        *at = ls_alloc(sizeof(**at));
        (*at)->connection_id = id;
        atomic_store(&has_clients, true);
    }
    struct client *c = *at;
    ls_mutex_unlock(&lock);
    return c;
}

void ls_audited_parser_forget(unsigned long connection_id)
{
    if (!atomic_load(&has_clients)) {
        return;
    }
    ls_mutex_lock(&lock);
    struct client **at = find_link(connection_id), *c = *at;
    if (c != NULL) {
        *at = c->next;
        free(c);
    }
    atomic_store(&has_clients, clients != NULL);
    ls_mutex_unlock(&lock);
}

/* ---- the statements ---- */

/* Returns the latest one. */
static struct note find_note(const struct client *c, const struct ls_sql_text *text)
{
    for (size_t i = 1; i <= c->note_count && i <= NOTES_KEPT; i++) {
        const struct note *n = &c->notes[(c->note_count - i) % NOTES_KEPT];

        if (ls_parser_key_fits(n->key, text)) {
            return *n;
        }
    }
    return (struct note){};
}

/* Hashes the name behind PREPARE or EXECUTE, whose case the server ignores. */
static uint64_t name_behind(const struct ls_lexer *verb)
{
    const struct ls_lexer next = ls_lexer_peek(verb), name = ls_lexer_bare(&next);
    uint64_t hash = 0;

    for (size_t i = 0; i < name.size; i++) {
        hash = ls_hash64_seeded(&(char){(char)(name.at[i] | ' ')}, 1, hash);
    }
    return hash;
}

static bool has_current_name(const struct client *c, uint64_t name)
{
    for (size_t i = 0; i < c->name_count && i < NOTES_KEPT; i++) {
        if (c->names[i] == name) {
            return true;
        }
    }
    return false;
}

static struct ls_parser_settings query(void)
{
    const struct ls_parser_settings s = ls_parser_session_query();

    if (s.is_known) {
        own_client(true)->utf8 = s.of[LS_PARSER_OLD_MODE] != 0 ? UTF8_MB4 : UTF8_MB3;
    }
    return s;
}

static void note_assignments(const struct ls_sql_text *text, unsigned scopes)
{
    const unsigned set = ls_parser_settings_set_by(text, scopes);
    const bool sets_utf8 = (set & 1U << LS_PARSER_OLD_MODE) != 0;
    struct client *c = set != 0 ? own_client(sets_utf8) : NULL;

    if (c == NULL) {
        return;
    }
    for (size_t i = 0; i < NOTES_KEPT; i++) {
        c->notes[i].is_current = false;
    }
    c->name_count = 0;
    c->utf8 = sets_utf8 ? UTF8_UNKNOWN : c->utf8;
}

/* ---- the events ---- */

/* A SET STATEMENT for EXECUTE or CALL acts before its own end, also later in the text. */
void ls_audited_parser_begin(const struct ls_sql_text *text)
{
    const struct ls_lexer verb = ls_statement_parse(text).at_verb;

    note_assignments(text, LS_SET_PROGRAM);
    if (ls_charsets_need_mark(text)) {
        (void)query();
    }
    struct client *c = own_client(false);
    if (c != NULL) {
        c->has_change = ls_lexer_is(&verb, "EXECUTE") && !ls_lexer_is(&verb, "EXECUTE IMMEDIATE") &&
                        !has_current_name(c, name_behind(&verb));
        c->change = (struct ls_parser_change){};
    }
}

/* A query here would add an answer to that of the binary protocol. */
void ls_audited_parser_prepare(const struct ls_sql_text *text)
{
    struct client *c = ls_parser_is_ddl(text) ? own_client(true) : NULL;

    if (c != NULL && !c->prepares_again) {
        c->unread = ls_parser_key_of(text);
    }
}

/* Only EXECUTE IMMEDIATE has no end between the two events. The query has events of its own. */
void ls_audited_parser_execute(const struct ls_sql_text *text)
{
    const bool is_ddl = ls_parser_is_ddl(text);
    struct client *c = own_client(is_ddl);

    if (c == NULL) {
        return;
    }
    const bool may_differ = is_ddl && c->unread.len == 0;
    const struct note n = is_ddl ? find_note(c, text) : (struct note){};
    struct ls_parser_settings now = {};

    c->unread.len = 0;
    if (may_differ || ls_charsets_need_mark(text)) {
        now = query();
    }
    c->change = (struct ls_parser_change){n.settings, now};
    c->has_change = may_differ && (!n.is_current || (n.settings.is_known && now.is_known));
}

void ls_audited_parser_end(const struct ls_sql_text *text, bool has_failed)
{
    const struct ls_statement st = ls_statement_parse(text);
    const bool prepares = ls_lexer_is(&st.at_verb, "PREPARE") && !has_failed;
    struct client *c = own_client(prepares);

    if (c != NULL) {
        const struct ls_parser_key key = c->unread;

        c->has_change = false;
        c->unread.len = 0;
        if (key.len > 0 && !has_failed) {
            const bool has_own = prepares && st.settings.size > 0;
            const struct note n = {key, has_own ? (struct ls_parser_settings){} : query(), true};

            c->notes[c->note_count++ % NOTES_KEPT] = n;
        } else if (prepares) {
            c->names[c->name_count++ % NOTES_KEPT] = name_behind(&st.at_verb);
        }
        c->prepares_again = has_failed && ls_session_error() == LS_ER_NEED_REPREPARE;
    }
    note_assignments(text, LS_SET_SESSION | LS_SET_PROGRAM);
}

/* ---- the answers ---- */

bool ls_audited_parser_find(struct ls_parser_change *out)
{
    const struct client *c = own_client(false);

    if (c != NULL && c->has_change) {
        *out = c->change;
    }
    return c != NULL && c->has_change;
}

bool ls_audited_parser_takes_utf8_for_mb4(bool *is_mb4)
{
    const struct client *c = own_client(false);

    if (c != NULL && c->utf8 != UTF8_INITIAL) {
        *is_mb4 = c->utf8 == UTF8_MB4;
        return c->utf8 != UTF8_UNKNOWN;
    }
    *is_mb4 = ls_parser_session_may_begin_with(true);
    return !*is_mb4 || !ls_parser_session_may_begin_with(false);
}
