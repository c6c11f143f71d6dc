/* See late_conversion.h. */
#include "plugin/provider/ddl/origin/late_conversion.h"

#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/to_innodb.h"
#include "plugin/provider/ddl/rules/conversion.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/engines.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t AWAIT_US = 10'000'000; /* then the statement's rows are refused */
constexpr int64_t POLL_US = 2000;

/* A new table whose conversion any thread has planned. */
struct ls_unconverted {
    struct ls_unconverted *next;
    struct ls_table_name name;
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct ls_unconverted *unconverted;

static struct ls_ddl_late_conversion *own_plan(void)
{
    return &ls_ddl_request()->outer.late_conversion;
}

/* The name is spelt as in the statement, and so in the session's character set and sql_mode.
 * Returns false if this session cannot run a second statement. */
static bool plan(const struct ls_table_name *table, const struct ls_sql_name *spelt, bool is_new)
{
    const struct ls_public_session *session = ls_public_session();
    const struct ls_lexer *db = &spelt->db, *name = &spelt->name;
    struct ls_ddl_late_conversion *own = own_plan();

    if (session == NULL || !session->was_queried || name->size == 0) {
        return false;
    }
    own->table = *table;
    own->is_new = is_new;
    snprintf(own->alter, sizeof(own->alter), "ALTER TABLE %.*s%s%.*s %s", (int)db->size,
             db->size > 0 ? db->at : "", db->size > 0 ? "." : "", (int)name->size, name->at,
             is_new ? LS_ENGINES_CLAUSES : LS_ENGINES_NO_LABEL);
    if (is_new && own->listed == NULL) {
        own->listed = ls_alloc(sizeof(*own->listed));
        ls_mutex_lock(&lock);
        *own->listed = (struct ls_unconverted){unconverted, *table};
        unconverted = own->listed;
        ls_mutex_unlock(&lock);
    }
    return true;
}

static void end_plan(struct ls_ddl_late_conversion *own)
{
    ls_mutex_lock(&lock);
    for (struct ls_unconverted **at = &unconverted; *at != NULL; at = &(*at)->next) {
        if (*at == own->listed) {
            *at = own->listed->next;
            break;
        }
    }
    ls_mutex_unlock(&lock);
    free(own->listed);
    *own = (struct ls_ddl_late_conversion){};
}

/* A table that exists stays as it is, because its rows may differ between the nodes. */
static bool can_create(const struct ls_ddl_request *r, const struct ls_engines_conversion *c)
{
    const struct ls_table_name *n = ls_ddl_request_table(r, 0);

    if (n == NULL || ls_conversion_is_servers_schema(n->db) || (c->text == NULL && !c->is_like) ||
        (!r->sent.head.or_replace && ls_frm_has_file(n->db, n->table, "frm"))) {
        return true;
    }
    if (c->is_like) { /* its engine shows only in the copy */
        (void)plan(n, &r->sent.head.object, true);
        return true;
    }
    return (ls_engine_choice() == LS_ENGINES_CONVERT || ls_emptying_has_dropped(n)) &&
           plan(n, &r->sent.head.object, true);
}

/* An InnoDB table may not pass through another engine: its rows would not outlast a crash there. */
static bool can_alter(const struct ls_ddl_request *r, const struct ls_engines_conversion *c)
{
    const struct ls_table_name *n = ls_ddl_request_altered(r);
    struct ls_alter alter;
    struct ls_frm frm;

    if (n == NULL) {
        return c->text == NULL;
    }
    if (c->text != NULL) {
        return ls_conversion_is_servers_schema(n->db) || !ls_frm_read(n->db, n->table, 0, &frm) ||
               (frm.traits & LS_TRAIT_INNODB) == 0;
    }
    if (ls_clauses_read_alter(&r->sent.text, &alter) && alter.asks_innodb_of_table &&
        ls_to_innodb_has_converted(n)) {
        (void)plan(n, &alter.table, false);
    }
    return true;
}

void ls_late_conversion_examine(struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    const struct ls_statement *st = &r->sent.head;

    if (ls_engine_choice() == LS_ENGINES_KEEP || st->target != LS_ON_TABLE ||
        (st->verb != LS_VERB_CREATE && st->verb != LS_VERB_ALTER)) {
        return;
    }
    const struct ls_engines_conversion c =
        ls_engines_convert(&r->sent.text, ls_session_default_engine());

    o->cannot_convert = !(st->verb == LS_VERB_CREATE ? can_create(r, &c) : can_alter(r, &c));
    o->forbids_engines = ls_engine_choice() == LS_ENGINES_REFUSE;
    free(c.text);
}

static bool is_still_needed(const struct ls_ddl_late_conversion *due)
{
    char engine[LS_ENGINE_NAME_SIZE] = "";
    struct ls_frm frm;

    if (!due->is_new) {
        return ls_to_innodb_has_converted(&due->table);
    }
    if (ls_frm_read(due->table.db, due->table.table, 0, &frm) &&
        (frm.traits & LS_TRAIT_INNODB) == 0) {
        ls_table_facts_engine(&due->table, engine);
    }
    return ls_engines_convertible(engine, strlen(engine)) != NULL;
}

/* The statement's own queries end while its session is open, and so do those of the second one. */
void ls_late_conversion_run(void)
{
    struct ls_ddl_late_conversion *own = own_plan();

    if (own->alter[0] == '\0' || own->is_running || ls_public_session() != NULL) {
        return;
    }
    const struct ls_ddl_late_conversion due = *own;
    unsigned error = 0;

    own->is_running = true;
    if (ls_session_error() == 0 && is_still_needed(&due)) {
        ls_client_socket_ignore(true); /* the client has its answer */
        error = ls_own_session_execute_logged_here(due.alter);
        ls_client_socket_ignore(false);
    }
    end_plan(own);
    if (error != 0) {
        ls_warn("Cannot %s table %s.%s (error %u)%s. Remove the cause, and run: %s",
                due.is_new ? "convert the new" : "take the label of a conversion from",
                due.table.db, due.table.table, error,
                due.is_new ? ", so writes to it are refused" : "", due.alter);
    }
}

static bool may_name_planned(const char *text, size_t len)
{
    bool may = false;

    ls_mutex_lock(&lock);
    for (const struct ls_unconverted *t = unconverted; t != NULL && !may; t = t->next) {
        may = memmem(text, len, t->name.table, strlen(t->name.table)) != NULL &&
              ls_frm_has_file(t->name.db, t->name.table, "frm");
    }
    ls_mutex_unlock(&lock);
    return may;
}

void ls_late_conversion_await(const char *text, size_t len)
{
    if (own_plan()->alter[0] != '\0' || !may_name_planned(text, len)) {
        return;
    }
    const int64_t end_us = ls_clock_us() + AWAIT_US;

    ls_server_wait_begin();
    while (may_name_planned(text, len) && !ls_server_is_killed() && ls_clock_us() < end_us) {
        ls_thread_sleep(POLL_US);
    }
    ls_server_wait_end();
}
