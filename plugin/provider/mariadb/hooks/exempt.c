/* Overwrites fields of the connection, and puts their values back. */
#include "plugin/provider/mariadb/hooks/exempt.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/applier_limits.h"
#include "plugin/provider/mariadb/server/applier/read_only_level.h"
#include "plugin/provider/mariadb/server/applier/skipping_mode.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"

#include "plugin/server/constants.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/search.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/alloc.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define TRUST "log_bin_trust_function_creators"
#define TRUSTED "/* lockstep: trusted */ "
#define AS_CREATE "/*M!999999 CREATE */ "
#define REOPENED "/*! "

static const void *trust_variable;
static _Atomic size_t timer_word; /* of its callback in a connection; 0: unknown */
static void *_Atomic timed_out;   /* the last client whose time ran out while it was exempt */

/* All are as wide as a long. An applier loses those of applier_limits.h too. */
static struct limit {
    const char *name;
    unsigned long none;
    bool of_appliers; /* only */
    const void *variable;
} limits[] = {
    {"alter_algorithm", 0, true, NULL}, /* a client's makes it a held statement */
    {"max_session_mem_used", INT64_MAX, false, NULL},
    {"max_tmp_session_space_usage", INT64_MAX, false, NULL},
    {"tmp_disk_table_size", INT64_MAX, false, NULL},
};

#define LIMIT_COUNT (sizeof(limits) / sizeof(limits[0]))

static thread_local struct {
    struct {
        volatile unsigned long *at, value;
    } words[LIMIT_COUNT + 2];
    size_t count;
    unsigned *row_wait, row_wait_seconds;
    volatile char *trust; /* it was off */
    bool has_priority;
} saved;

/* ---- deadlocks of metadata locks ---- */

/* Takes the place of MDL_ticket::get_deadlock_weight() in its virtual table. The server calls it
 * for the awaited locks of a deadlock, and fails the lightest. */

#define HEAVIEST 1000000 /* DDL has 100, and a victim gains 1 each time */
#define APPLIER_WEIGHT (HEAVIEST / 2)

static void *_Atomic favoured; /* a connection's lock context */

static unsigned weigh(void *const *ticket)
{
    ls_slot_note(LS_SLOT_LOCK_WEIGHT);
    const void *context = atomic_load(&favoured);

    for (size_t i = 0; context != NULL && i < LS_TICKET_OWNER_WITHIN; i++) {
        if (ticket[i] == context) {
            return HEAVIEST;
        }
    }
    const void *owner = ls_table_locks_owner(ticket);
    const bool is_ordered = owner != NULL && ls_symbols.has_priority(owner, 0);
    return ls_symbols.weigh_lock(ticket) + (is_ordered ? APPLIER_WEIGHT : 0);
}

bool ls_hook_lock_priority(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *slot = ls_slot_find((void *)s->ticket_table, s->ticket_table_size,
                              (ls_slot_function *)s->weigh_lock);

    return ls_slot_replace(slot, (ls_slot_function *)weigh);
}

/* This connection wins its deadlocks from now on; NULL: none does. TOI statements run one at a
 * time. */
static void give_lock_priority(void *connection)
{
    const bool known = connection != NULL && ls_symbols.lock_context != NULL;

    atomic_store(&favoured, known ? ls_symbols.lock_context(connection) : NULL);
}

/* ---- exemptions ---- */

void ls_exempt_find(void)
{
    ls_applier_limits_find();
    for (size_t i = 0; ls_symbols.find_variable != NULL && i < LIMIT_COUNT; i++) {
        limits[i].variable = ls_symbols.find_variable(limits[i].name, strlen(limits[i].name));
    }
    if (ls_symbols.find_variable != NULL) {
        trust_variable = ls_symbols.find_variable(TRUST, strlen(TRUST));
    }
}

static void overwrite(void *at, unsigned long value)
{
    volatile unsigned long *word = at;

    saved.words[saved.count].at = word;
    saved.words[saved.count++].value = *word;
    *word = value;
}

static void ignore_timeout(void *connection)
{
}

static void note_timeout(void *connection)
{
    ls_slot_note(LS_SLOT_TIMER);
    atomic_store(&timed_out, connection);
}

static bool forget_timeout(void *connection)
{
    return connection != NULL && atomic_compare_exchange_strong(&timed_out, &connection, NULL);
}

/* Waits for a callback that the timers' thread has already fetched. That thread holds their lock
 * meanwhile, and ending an expired timer only takes that lock. */
static void await_timeouts(void)
{
    unsigned long expired[LS_TIMER_WORDS_MAX];

    memset(expired, 1, sizeof(expired));
    if (ls_symbols.end_timer != NULL) {
        ls_symbols.end_timer(expired);
    }
}

/* The timer of max_statement_time is a part of the connection, and is recognised by its callback
 * and that one's argument. */
static bool has_timer_at(const unsigned long *connection, size_t word)
{
    return connection[word] == (uintptr_t)ls_symbols.on_timeout &&
           connection[word + 1] == (uintptr_t)connection;
}

/* The timer runs already. */
static void silence_timer(unsigned long *connection, void (*callback)(void *connection))
{
    const size_t word = timer_word;

    if (word != 0 && connection != NULL && has_timer_at(connection, word)) {
        overwrite(&connection[word], (uintptr_t)callback);
        await_timeouts();
    }
}

bool ls_hook_statement_timer(void)
{
    const unsigned long *connection = ls_server_connection();
    const size_t words = connection != NULL && ls_symbols.on_timeout != NULL
                             ? ls_server_connection_size(connection) / sizeof(*connection)
                             : 0;

    for (size_t i = 1; i + 1 < words && i < LS_THD_TIMER_WITHIN; i++) {
        if (has_timer_at(connection, i)) {
            timer_word = i;
            return true;
        }
    }
    return false;
}

static void lift_limits(void *connection, bool is_applier)
{
    for (const struct limit *l = limits; l < limits + LIMIT_COUNT; l++) {
        if (l->variable != NULL && ls_symbols.session_slot != NULL &&
            (is_applier || !l->of_appliers)) {
            overwrite((void *)ls_symbols.session_slot(l->variable, connection, NULL), l->none);
        }
    }
    silence_timer(connection, is_applier ? ignore_timeout : note_timeout);
    ls_exempt_set_priority(true);
}

/* Only one connection has it, so a thread outside the order must not take it from another. */
void ls_exempt_set_priority(bool has_priority)
{
    if (has_priority || saved.has_priority) {
        give_lock_priority(has_priority ? ls_server_connection() : NULL);
    }
    saved.has_priority = has_priority;
}

void ls_exempt_repeat_timeout(void)
{
    void *connection = ls_server_connection();

    await_timeouts();
    if (forget_timeout(connection)) {
        ls_symbols.on_timeout(connection);
    }
}

void ls_exempt_origin(const struct ls_innodb *innodb)
{
    void *connection = ls_server_connection();

    if (connection == NULL) {
        return;
    }
    (void)forget_timeout(connection);
    lift_limits(connection, false);
    ls_read_only_level_lower();
    saved.row_wait = ls_innodb_lock_wait(innodb);
    if (saved.row_wait != NULL) {
        saved.row_wait_seconds = *saved.row_wait;
        ls_innodb_recheck(innodb);
    }
}

bool ls_exempt_can_grant_proxy(void)
{
    return ls_symbols.current != NULL && ls_symbols.own_account != NULL &&
           ls_symbols.applier_user != NULL;
}

/* The server spares only a connection without a user the check of GRANT PROXY, and gives its
 * appliers one that has no proxy rights. */
static void forget_user(void *connection)
{
    struct ls_server_account account;

    if (ls_exempt_can_grant_proxy()) {
        ls_symbols.own_account(connection, &account, false);
        const char **user = (const char **)(void *)account.user.str - LS_USER_TO_PRIV_USER;
        if (*user == *ls_symbols.applier_user) {
            overwrite((void *)user, 0);
        }
    }
}

/* The server's own setting. NULL: it was not found, or does not count without a binary log. */
static volatile char *trust_setting(void)
{
    void *connection = ls_server_connection();

    return trust_variable != NULL && ls_symbols.global_slot != NULL && connection != NULL &&
                   ls_server_has_binlog()
               ? (volatile char *)ls_symbols.global_slot(trust_variable, connection, NULL)
               : NULL;
}

static bool creates_function(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return st.verb == LS_VERB_CREATE && st.target == LS_ON_FUNCTION;
}

/* Whether it is an ALTER FUNCTION that the server may check like a new function. */
static bool may_let_function_write(const struct ls_statement *st, const struct ls_sql_text *text)
{
    const struct ls_logged_sql sql = {text->at, text->len, ""};

    return st->verb == LS_VERB_ALTER && st->target == LS_ON_FUNCTION &&
           (ls_words_has(&sql, "MODIFIES") || ls_words_has(&sql, "CONTAINS"));
}

/* Returns the comment and the text from `at` on, for free(). */
static char *with_comment(const char *comment, const struct ls_sql_text *text, const char *at,
                          size_t *len)
{
    const size_t rest = text->len - (size_t)(at - text->at);

    *len = strlen(comment) + rest;
    char *copy = ls_alloc(*len + 1);
    memcpy(stpcpy(copy, comment), at, rest);
    return copy;
}

/* Appliers, those of 0.6.0 too, honour the comment only before CREATE. So ALTER gets that word in a
 * comment for a version that no server has: the provider reads it, and the server does not. The
 * text resumes at its verb, since no SET STATEMENT has a bearing on it. */
char *ls_exempt_add_trust_comment(const struct ls_sql_text *text, size_t *len)
{
    const volatile char *trust = trust_setting();
    const bool is_trusting =
        trust != NULL ? *trust != 0 : ls_mirror_is_open() && ls_mirror_trusts_functions();

    if (ls_server_has_binlog() && !is_trusting) {
        return NULL;
    }
    const struct ls_statement st = ls_statement_parse(text);
    if (may_let_function_write(&st, text)) {
        return with_comment(st.at_verb.in_executable ? TRUSTED AS_CREATE REOPENED
                                                     : TRUSTED AS_CREATE,
                            text, st.at_verb.at, len);
    }
    return creates_function(text) ? with_comment(TRUSTED, text, text->at, len) : NULL;
}

bool ls_exempt_is_trusted(const struct ls_sql_text *text)
{
    return text->len > strlen(TRUSTED) && memcmp(text->at, TRUSTED, strlen(TRUSTED)) == 0 &&
           creates_function(text);
}

bool ls_exempt_can_trust(void)
{
    return !ls_server_has_binlog() || (ls_mirror_is_open() && ls_mirror_trusts_functions()) ||
           (trust_variable != NULL && ls_symbols.global_slot != NULL && ls_symbols.current != NULL);
}

/* The setting has no value for one session. */
static void trust_as_origin(const struct ls_sql_text *text)
{
    volatile char *trust = trust_setting();

    if (trust != NULL && ls_exempt_is_trusted(text) && __sync_bool_compare_and_swap(trust, 0, 1)) {
        saved.trust = trust;
    }
}

void ls_exempt_applier(const void *events, size_t size)
{
    void *connection = ls_server_connection();
    struct ls_rewrite_query query;

    if (connection == NULL) {
        return;
    }
    ls_applier_limits_lift();
    lift_limits(connection, true);
    ls_read_only_level_lower();
    if (ls_rewrite_read(events, size, &query)) {
        if (ls_sql_is_on_proxies(&query.text)) {
            forget_user(connection);
        }
        trust_as_origin(&query.text);
        free(query.memory);
    }
}

/* No timer runs between write-sets. */
void ls_exempt_rows(void)
{
    unsigned long *connection = ls_server_connection();
    const size_t word = timer_word;

    if (word != 0 && connection != NULL && has_timer_at(connection, word)) {
        connection[word] = (uintptr_t)ignore_timeout;
    }
    ls_applier_limits_lift();
    ls_skipping_mode_refuse();
    ls_read_only_level_lower();
}

bool ls_exempt_commit_begin(void *connection)
{
    if (timer_word == 0 || !has_timer_at(connection, timer_word)) {
        return false;
    }
    ((volatile unsigned long *)connection)[timer_word] = (uintptr_t)ignore_timeout;
    await_timeouts();
    if (ls_server_is_killed()) { /* the time has run out since its certification */
        (void)ls_server_revive(connection);
    }
    return true;
}

void ls_exempt_commit_end(void *connection)
{
    ((volatile unsigned long *)connection)[timer_word] = (uintptr_t)ls_symbols.on_timeout;
}

void ls_exempt_end(void)
{
    ls_exempt_set_priority(false);
    while (saved.count > 0) {
        saved.count--;
        *saved.words[saved.count].at = saved.words[saved.count].value;
    }
    if (saved.trust != NULL) {
        *saved.trust = 0;
        saved.trust = NULL;
    }
    if (saved.row_wait != NULL) {
        *saved.row_wait = saved.row_wait_seconds;
        saved.row_wait = NULL;
    }
}
