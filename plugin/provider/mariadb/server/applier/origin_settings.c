/* Compares a record with the applier's session, and names what differs. Where that session cannot
 * be read, it names every variable. */
#include "plugin/provider/mariadb/server/applier/origin_settings.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/settings.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/formula_tables.h"
#include "plugin/provider/mariadb/server/session/formula_settings.h"
#include "plugin/provider/mariadb/server/session/parser_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "certification/traits/traits.h"
#include "plugin/binlog/write.h"
#include "plugin/server/constants.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/command.h"
#include "plugin/sql/head.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/thread.h"
#include "wsrep/writeset/writeset.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- unknown variables ---- */

/* Keeps a variable that Lockstep does not know from failing an applier. This server may lack it, as
 * after UNINSTALL SONAME, or may refuse the origin's value.
 *
 * Tries each assignment in a session of the provider first. */

constexpr size_t VERDICTS = 16;
constexpr size_t NAME_SIZE = 256;

/* The latest trials of the server's own variables, which each transaction may name again. */
static ls_mutex lock = LS_MUTEX_STATIC;
static struct verdict {
    char *list;
    unsigned error;
} verdicts[VERDICTS];
static size_t verdict_count;

static void append_known(struct ls_edit *text, const char *more)
{
    ls_edit_append(text, more, strlen(more));
}

static bool recall(const char *list, unsigned *error)
{
    bool is_found = false;

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < VERDICTS && !is_found; i++) {
        is_found = verdicts[i].list != NULL && strcmp(verdicts[i].list, list) == 0;
        *error = verdicts[i].error;
    }
    ls_mutex_unlock(&lock);
    return is_found;
}

static void remember(const char *list, unsigned error)
{
    ls_mutex_lock(&lock);
    struct verdict *v = &verdicts[verdict_count++ % VERDICTS];
    free(v->list);
    *v = (struct verdict){ls_strdup(list), error};
    ls_mutex_unlock(&lock);
}

static bool is_unknown(const struct ls_variables *all, const struct ls_variable_values *values,
                       size_t i)
{
    return values->of[i] != NULL && !ls_settings_is_known(all->list[i].name);
}

static bool has_run(unsigned error)
{
    return error != LS_ER_NOT_SUPPORTED_YET && error != LS_ER_UNKNOWN_ERROR &&
           !ls_local_sql_has_met_lock(error);
}

/* Tries the unknown variables at these places of the list. A refusal of a single one is logged. */
static bool are_taken(const struct ls_variables *all, const struct ls_variable_values *values,
                      size_t first, size_t count)
{
    const bool is_lasting = all == ls_variables_list();
    struct ls_edit list = {}, query = {};
    unsigned error = 0;

    for (size_t i = first; i < first + count; i++) {
        if (is_unknown(all, values, i)) {
            (void)ls_settings_append(&list, &all->list[i], values->of[i]);
        }
    }
    if (list.len > 0 && !(is_lasting && recall(list.text, &error))) {
        append_known(&query, "SET STATEMENT ");
        append_known(&query, list.text);
        append_known(&query, " FOR DO 0");
        error = ls_local_sql_ask(query.text, LS_PATIENT, NULL, NULL);
        if (is_lasting && has_run(error)) {
            remember(list.text, error);
        }
        if (error != 0 && count == 1) { /* the value may be a secret */
            ls_warn("This server refuses another node's value of %s (error %u), and applies that "
                    "node's write with its own. If the variable can change a result, give all "
                    "nodes the same value, and run lockstepctl verify",
                    all->list[first].name, error);
        }
    }
    free(list.text);
    free(query.text);
    return error == 0;
}

/* Removes the values that this server does not take, and logs each. */
static void drop_refused_variables(const struct ls_variables *all,
                                   struct ls_variable_values *values)
{
    size_t unknown = 0;

    for (size_t i = 0; i < values->count; i++) {
        unknown += is_unknown(all, values, i);
    }
    if (unknown == 0 || (unknown > 1 && are_taken(all, values, 0, values->count))) {
        return;
    }
    for (size_t i = 0; i < values->count; i++) {
        if (!are_taken(all, values, i, 1)) {
            ls_variable_values_set(values, i, NULL);
        }
    }
}

static bool is_absent(const struct ls_lexer *at)
{
    struct ls_edit query = {};
    char name[NAME_SIZE];

    if (!ls_lexer_is_name(at) || ls_lexer_unquote(at, name, sizeof(name)) >= sizeof(name)) {
        return false;
    }
    for (char *c = name; *c != '\0'; c++) {
        *c = (char)tolower((unsigned char)*c);
    }
    if (ls_variables_list()->count == 0 || ls_variables_find(ls_variables_list(), name) != NULL) {
        return false;
    }
    append_known(&query, "SELECT @@SESSION.");
    ls_settings_append_name(&query, name);
    const unsigned error = ls_local_sql_ask(query.text, LS_PATIENT, NULL, NULL);
    free(query.text);
    return error == LS_ER_UNKNOWN_SYSTEM_VARIABLE;
}

/* Returns a copy of a statement, for free(), whose SET STATEMENT names no variable that this server
 * lacks. NULL: it names none.
 *
 * An assignment gives way to one that every applier has anyway. */
static char *drop_absent_variables(const struct ls_sql_text *text, size_t *len)
{
    struct ls_lexer s = ls_statement_parse(text).settings;
    struct ls_edit copy = {.upto = text->at};

    for (bool has_more = ls_lexer_skip(&s, "SET ?"); has_more; has_more = ls_lexer_skip(&s, ",")) {
        const struct ls_lexer name = s;

        if (ls_lexer_seek_outer(&s, ",|FOR") && is_absent(&name)) {
            ls_edit_replace(&copy, name.at, (size_t)(s.at - name.at), "max_statement_time=0 ");
        }
    }
    return ls_edit_finish(&copy, text->at + text->len, len);
}

/* ---- the origin's settings ---- */

static void append(struct ls_edit *text, const char *more)
{
    ls_edit_append(text, more, strlen(more));
}

static bool is_equal(const char *own, const char *wanted)
{
    return own != NULL && strcmp(own, wanted) == 0;
}

enum session {
    SESSION_UNKNOWN,  /* another connection, or one that an earlier record has changed */
    SESSION_READABLE, /* this thread's */
    SESSION_WORTH_A_QUERY,
};

struct comparison {
    struct ls_piece record;
    enum session known;
    struct ls_lexer own; /* the SET STATEMENT that the text has already */
};

/* Returns the values that the session lacks, and that this server takes. */
static struct ls_variable_values find_differences(const struct ls_variables *all,
                                                  const struct comparison *c)
{
    const unsigned kinds = *(const uint8_t *)c->record.data & LS_SETTINGS_OF_SESSION;
    struct ls_variable_values session = {}, lacking = {};

    if (kinds != 0 && all->count > 0 && c->known != SESSION_UNKNOWN &&
        !ls_variables_read(all, LS_VARIABLES_SESSION, kinds, &session) &&
        c->known == SESSION_WORTH_A_QUERY) {
        ls_variables_read_initial(all, kinds, &session);
    }
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_variable *v = &all->list[i];
        const char *wanted = (v->kind & kinds) != 0 ? ls_settings_value(c->record, v) : NULL;
        struct ls_lexer named = c->own;

        if (wanted != NULL && !is_equal(ls_variable_value(&session, i), wanted) &&
            strcmp(v->name, LS_SETTINGS_PATH) != 0 &&
            !(named.size > 0 && ls_lexer_seek(&named, v->name))) {
            ls_variable_values_set(&lacking, i, wanted);
        }
    }
    ls_variable_values_free(&session);
    drop_refused_variables(all, &lacking);
    return lacking;
}

/* listed: gets a value for each variable that is appended. It may be NULL. */
static void list_from(struct ls_edit *list, const struct ls_variables *all,
                      const struct comparison *c, struct ls_variable_values *listed)
{
    struct ls_variable_values lacking = find_differences(all, c);

    for (size_t i = 0; i < lacking.count; i++) {
        if (lacking.of[i] != NULL && ls_settings_append(list, &all->list[i], lacking.of[i]) &&
            listed != NULL) {
            ls_variable_values_set(listed, i, lacking.of[i]);
        }
    }
    ls_variable_values_free(&lacking);
}

static void list_differences(struct ls_edit *list, const struct comparison *c,
                             struct ls_variable_values *listed)
{
    const struct ls_variables *all = ls_variables_list();

    if (all->count == 0) {
        ls_settings_append_blindly(list, c->record);
    }
    list_from(list, all, c, listed);
}

static void list_for_plugins(struct ls_edit *list, const struct comparison *c)
{
    if ((*(const uint8_t *)c->record.data & LS_SETTINGS_OF_STATEMENTS) != 0) {
        struct ls_variables all = ls_variables_list_plugins();

        list_from(list, &all, c, NULL);
        ls_variables_free(&all);
    }
}

/* These statements only keep or remove a text or a name. */
static bool computes_nothing(const struct ls_statement *st)
{
    switch (st->verb) {
    case LS_VERB_CREATE:
    case LS_VERB_ALTER:
        return st->target == LS_ON_VIEW || st->target == LS_ON_TRIGGER ||
               st->target == LS_ON_FUNCTION || st->target == LS_ON_PROCEDURE ||
               st->target == LS_ON_PACKAGE || st->target == LS_ON_DATABASE ||
               st->target == LS_ON_SERVER || st->target == LS_ON_ROLE;
    case LS_VERB_DROP:
        return st->target != LS_ON_INDEX;
    case LS_VERB_RENAME:
    case LS_VERB_REVOKE:
    case LS_VERB_FLUSH:
    case LS_VERB_INSTALL:
    case LS_VERB_UNINSTALL:
        return true;
    default:
        return ls_lexer_is(&st->at_verb, LS_STATEMENT_NOTHING);
    }
}

/* An origin that takes utf8 for utf8mb4 has spelled that out. SET STATEMENT acts only after
 * parsing. */
static char *spell_utf8(const struct ls_sql_text *text, const struct ls_statement *st, size_t *len)
{
    struct ls_edit c = {.upto = text->at};

    if ((st->target == LS_ON_TABLE || st->target == LS_ON_DATABASE) &&
        ls_charsets_name_utf8(text) && ls_parser_session_applier_may_take(true)) {
        ls_charsets_spell_utf8(&c, st->body, "utf8mb3");
    }
    return ls_edit_finish(&c, text->at + text->len, len);
}

/* Returns the text to execute for free(), or NULL if this one stays. is_ordered: it is a TOI
 * statement. */
static char *adapt_statement(struct ls_sql_text text, struct ls_piece record, enum session known,
                             bool is_ordered, size_t *len)
{
    const struct ls_statement st = ls_statement_parse(&text);
    const struct comparison c = {record, known, st.settings};
    const uint8_t kinds = *(const uint8_t *)record.data;
    struct ls_edit list = {};

    if ((kinds & LS_SETTINGS_OF_SERVER) != 0 && !ls_lexer_is(&st.at_verb, LS_STATEMENT_NOTHING)) {
        ls_variables_adopt(record);
    }
    if (!computes_nothing(&st)) {
        list_differences(&list, &c, NULL);
    }
    if (is_ordered && ls_settings_reach_plugins(ls_command_of(&st))) {
        list_for_plugins(&list, &c);
    }
    char *spelt = (kinds & LS_SETTINGS_OF_SESSION) != 0 ? spell_utf8(&text, &st, len) : NULL;
    if (list.len == 0) {
        return spelt;
    }
    if (spelt != NULL) {
        text = (struct ls_sql_text){spelt, *len, text.sql_mode};
    }
    char *adapted = ls_clauses_add_settings(&text, list.text, len);
    free(spelt);
    free(list.text);
    return adapted;
}

static void *to_spill(void *bytes, size_t size, wsrep_buf_t *events)
{
    void *copy = ls_spill_alloc(size);

    LS_ASSERT(copy != NULL);
    *events = (wsrep_buf_t){memcpy(copy, bytes, size), size};
    free(bytes);
    return copy;
}

/* Returns the events with that text, or else their own, and without the record; for free(). */
static void *reword(struct ls_piece events, const char *text, size_t len, size_t *size)
{
    void *bare = ls_rewrite_settings(events.data, events.len, (struct ls_piece){NULL, 0}, size);

    if (text == NULL) {
        return bare;
    }
    void *copy = ls_rewrite_text(bare, *size, (struct ls_piece){text, len}, size);
    free(bare);
    return copy;
}

/* SET STATEMENT would act only after parsing, and an event of its own would take a GTID. Each
 * statement that reads the path sets it, so it needs no reset. */
static void adopt_path(const struct ls_rewrite_query *query)
{
    const struct ls_statement st = ls_statement_parse(&query->text);
    const struct ls_variable *v =
        ls_settings_stores_path(&st) || ls_command_of(&st) == LS_COMMAND_ROWS
            ? ls_variables_find(ls_variables_list(), LS_SETTINGS_PATH)
            : NULL;

    if (v == NULL || ls_server_connection() == NULL) {
        return;
    }
    const char *named = ls_settings_named(query->session.settings, v->name);
    const char *wanted = named != NULL ? named : v->stock;
    char *own = ls_variables_show(v, LS_VARIABLES_SESSION);
    struct ls_edit setting = {}, text = {};

    if (!is_equal(own, wanted) && ls_settings_append(&setting, v, wanted)) {
        append(&text, "SET ");
        append(&text, setting.text);
        const unsigned error = ls_own_session_query_here(text.text, NULL, NULL);
        if (error != 0) {
            ls_own_session_clear_error();
            ls_warn("Cannot set path to %s for replicated DDL (error %u), so its object may call "
                    "other routines on this node. Create it again, and run lockstepctl verify",
                    wanted, error);
        }
    }
    free(own);
    free(setting.text);
    free(text.text);
}

static struct ls_origin_settings apply_to_statement(wsrep_buf_t *events)
{
    struct ls_rewrite_query query;
    size_t len = 0, size = 0;
    struct ls_origin_settings s = {};

    if (!ls_rewrite_read(events->ptr, events->len, &query)) {
        return s;
    }
    adopt_path(&query);
    if (query.session.settings.len > 0) {
        char *cleared = drop_absent_variables(&query.text, &len);

        if (cleared != NULL) {
            query.text = (struct ls_sql_text){cleared, len, query.text.sql_mode};
        }
        char *text =
            adapt_statement(query.text, query.session.settings, SESSION_WORTH_A_QUERY, true, &len);

        s.reopens_tables = ls_formula_tables_begin_statement(
            ls_formula_settings_of_record(query.session.settings));
        void *copy =
            reword((struct ls_piece){events->ptr, events->len}, text != NULL ? text : cleared,
                   text != NULL ? len : query.text.len, &size);
        s.copy = to_spill(copy, size, events);
        free(text);
        free(cleared);
    }
    free(query.memory);
    return s;
}

/* ---- transactions ---- */

struct change {
    struct ls_binlog_event event;
    void *bytes; /* in its place */
    size_t size;
};

struct transaction {
    struct ls_piece events;
    bool has_carrier;
    bool sets_collations; /* a table needs the node's own, which each query event clears */
    bool is_fragment;     /* the server applies it on a connection that the provider never sees */
    bool has_set;         /* the session has left its own values */
    struct ls_variable_values set; /* the variables to reset */
    uint32_t differing;            /* see formula_settings.h */
    struct change *changes;
    size_t count, added, removed;
};

static char *adapt_carrier(struct transaction *t, struct ls_piece record, size_t *len)
{
    const enum session known = t->is_fragment || t->has_set ? SESSION_UNKNOWN : SESSION_READABLE;
    struct ls_edit list = {}, text = {};

    list_differences(&list, &(struct comparison){.record = record, .known = known}, &t->set);
    if (!t->has_carrier) {
        t->has_carrier = true;
        t->sets_collations =
            ls_formula_settings_have_collations() &&
            (ls_formula_tables_read_by(t->events) & LS_TRAIT_COLLATING_COLUMN) != 0;
    }
    if (t->sets_collations) {
        ls_formula_settings_append_own(&list, LS_TRAIT_COLLATING_COLUMN, false);
    }
    t->differing |= ls_formula_settings_of_record(record);
    t->has_set |= list.len > 0;
    append(&text, list.len > 0 ? "SET " : LS_STATEMENT_NOTHING);
    append(&text, list.len > 0 ? list.text : "");
    free(list.text);
    *len = text.len;
    return text.text;
}

/* Returns a query event, for free(), that can follow another event. */
static void *make_query(const struct ls_edit *text, const struct ls_binlog_event *last,
                        size_t *size)
{
    uint8_t event[LS_EVENT_MADE_MAX];

    *size = ls_event_make_timed_query(0, 0, 0, LS_STATEMENT_NOTHING, event);
    ls_event_follow(event, last->bytes);
    return ls_rewrite_text(event, *size, (struct ls_piece){text->text, text->len}, size);
}

/* Returns the event, such as a savepoint, and behind it one that sets the collations again. */
static void *add_collations(const struct ls_binlog_event *e, size_t *size)
{
    struct ls_edit list = {}, text = {}, both = {};

    ls_formula_settings_append_own(&list, LS_TRAIT_COLLATING_COLUMN, false);
    append(&text, "SET ");
    append(&text, list.text);
    void *query = make_query(&text, e, size);
    ls_edit_append(&both, (const char *)e->bytes, e->size);
    ls_edit_append(&both, query, *size);
    *size = both.len;
    free(query);
    free(text.text);
    free(list.text);
    return both.text;
}

static void note_change(struct transaction *t, const struct ls_binlog_event *e)
{
    struct ls_rewrite_query query;
    struct change c = {.event = *e};
    size_t len = 0;

    if (!ls_rewrite_read(e->bytes, e->size, &query)) {
        return;
    }
    const struct ls_piece record = query.session.settings;
    if (record.len > 0) {
        const bool is_carrier = query.text.len == strlen(LS_SETTINGS_CARRIER) &&
                                memcmp(query.text.at, LS_SETTINGS_CARRIER, query.text.len) == 0;
        char *text = is_carrier
                         ? adapt_carrier(t, record, &len)
                         : adapt_statement(query.text, record,
                                           t->is_fragment ? SESSION_UNKNOWN : SESSION_WORTH_A_QUERY,
                                           false, &len);

        c.bytes = reword((struct ls_piece){e->bytes, e->size}, text, len, &c.size);
        free(text);
    } else if (t->sets_collations) {
        c.bytes = add_collations(e, &c.size);
    }
    if (c.bytes != NULL) {
        t->changes = ls_resize_array(t->changes, t->count + 1, sizeof(c));
        t->changes[t->count++] = c;
        t->added += c.size;
        t->removed += e->size;
    }
    free(query.memory);
}

/* Returns the event, for free(), that gives the session its own values back. */
static void *make_reset(const struct transaction *t, const struct ls_binlog_event *last,
                        size_t *size)
{
    const struct ls_variables *all = ls_variables_list();
    struct ls_edit text = {};

    append(&text, "SET time_zone=DEFAULT");
    for (size_t i = 0; i < t->set.count; i++) {
        if (t->set.of[i] != NULL) {
            append(&text, ", ");
            ls_settings_append_name(&text, all->list[i].name);
            append(&text, "=DEFAULT");
        }
    }
    void *copy = make_query(&text, last, size);
    free(text.text);
    return copy;
}

static void *copy_changed(const struct transaction *t, const struct ls_binlog_event *last,
                          wsrep_buf_t *events)
{
    const uint8_t *at = events->ptr, *end = at + events->len;
    size_t reset_size = 0;
    void *reset = t->has_set && !t->is_fragment ? make_reset(t, last, &reset_size) : NULL;
    const size_t size = events->len - t->removed + t->added + reset_size;
    void *copy = ls_spill_alloc(size);

    LS_ASSERT(copy != NULL);
    struct ls_writer w = ls_writer_init(copy, size);
    for (const struct change *c = t->changes; c < t->changes + t->count; c++) {
        ls_put_bytes(&w, at, (size_t)(c->event.bytes - at));
        ls_put_bytes(&w, c->bytes, c->size);
        at = c->event.bytes + c->event.size;
        free(c->bytes);
    }
    ls_put_bytes(&w, at, (size_t)(end - at));
    if (reset != NULL) {
        ls_put_bytes(&w, reset, reset_size);
    }
    free(reset);
    *events = (wsrep_buf_t){copy, size};
    return copy;
}

struct ls_origin_settings ls_origin_settings_apply(uint32_t flags, wsrep_buf_t *events)
{
    if ((flags & LS_WS_ISOLATION) != 0) {
        return apply_to_statement(events);
    }
    struct transaction t = {.events = {events->ptr, events->len},
                            .is_fragment = ls_ws_is_fragment(flags)};
    struct ls_reader r = ls_reader_init(events->ptr, events->len);
    struct ls_binlog_event e, last = {};

    while (ls_events_next(&r, &e)) {
        if (e.type == LS_EVENT_QUERY || e.type == LS_EVENT_QUERY_COMPRESSED) {
            note_change(&t, &e);
        }
        last = e;
    }
    struct ls_origin_settings s = {};
    if (t.count > 0) {
        s.reopens_tables = ls_formula_tables_begin_rows(t.events, t.differing);
        s.copy = copy_changed(&t, &last, events);
    }
    free(t.changes);
    ls_variable_values_free(&t.set);
    return s;
}

void ls_origin_settings_end(struct ls_origin_settings s)
{
    ls_formula_tables_end(s.reopens_tables);
    ls_variables_restore();
    ls_spill_free(s.copy);
}
