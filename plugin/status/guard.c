/* See guard.h. */
#include "plugin/status/guard.h"

#include "plugin/status/provider.h"

#include <my_global.h>
#include <mysql/plugin_audit.h>
#include <string.h>

#define EVENTS                                                                                     \
    (MYSQL_AUDIT_TABLE_CLASSMASK | MYSQL_AUDIT_GENERAL_CLASSMASK | MYSQL_AUDIT_CONNECTION_CLASSMASK)
/* The server refuses an empty mask. No event has this class. */
#define NO_EVENTS (1UL << (MYSQL_AUDIT_TABLE_CLASS - 1))

static const struct lockstep_guard *provider;
static lockstep_guard_text_fn explain;
static lockstep_guard_query_fn filter;

static void pass_table(const struct mysql_event_table *e)
{
    if (e->event_subclass == MYSQL_AUDIT_TABLE_LOCK) {
        provider->locks(e->user != NULL ? e->user : "", e->database.str, e->table.str,
                        !e->read_only, e->query_id);
    } else if (e->event_subclass == MYSQL_AUDIT_TABLE_CREATE) {
        provider->has_created(e->database.str, e->table.str);
    } else if (e->event_subclass == MYSQL_AUDIT_TABLE_DROP) {
        provider->has_dropped(e->database.str, e->table.str);
    } else if (e->event_subclass == MYSQL_AUDIT_TABLE_ALTER) {
        provider->alters();
    }
}

static void explain_text(const char *command, const char *text, size_t len)
{
    if (explain == NULL) {
        return;
    }
    if (strcmp(command, "Query") == 0) {
        explain(LOCKSTEP_TEXT_QUERY, text, len);
    } else if (strcmp(command, "Prepare") == 0) {
        explain(LOCKSTEP_TEXT_PREPARE, text, len);
    } else if (strcmp(command, "Execute") == 0) {
        explain(LOCKSTEP_TEXT_EXECUTE, text, len);
    }
}

static void pass_general(const struct mysql_event_general *e)
{
    const char *text = e->general_query != NULL ? e->general_query : "";
    const size_t len = e->general_query != NULL ? e->general_query_length : 0;
    const char *command = e->general_command != NULL ? e->general_command : ""; /* or the message */

    if (e->event_subclass == MYSQL_AUDIT_GENERAL_LOG) {
        provider->begins(text, len);
        explain_text(command, text, len);
    } else if (e->event_subclass == MYSQL_AUDIT_GENERAL_ERROR) {
        provider->fails((unsigned)e->general_error_code, command);
#ifdef MYSQL_AUDIT_GENERAL_WARNING /* from MariaDB 10.11.5 on */
    } else if (e->event_subclass == MYSQL_AUDIT_GENERAL_WARNING && explain != NULL) {
        explain(LOCKSTEP_TEXT_WARNING, command, strlen(command));
#endif
    } else if (e->event_subclass == MYSQL_AUDIT_GENERAL_STATUS) {
        provider->has_executed(e->query_id, text, len, e->general_error_code != 0);
        if (explain != NULL && strcmp(command, "Quit") == 0) {
            explain(LOCKSTEP_TEXT_QUIT, text, len);
        }
        if (e->general_error_code == 0 &&
            (strcmp(command, "Reset connection") == 0 || strcmp(command, "Change user") == 0)) {
            provider->has_ended_session(e->general_thread_id);
        }
    }
}

/* SET SESSION AUTHORIZATION resets its session too, and has only this event. */
static void pass_connection(const struct mysql_event_connection *e)
{
    if (e->event_subclass == MYSQL_AUDIT_CONNECTION_DISCONNECT ||
        (e->event_subclass == MYSQL_AUDIT_CONNECTION_CHANGE_USER && e->status == 0)) {
        provider->has_ended_session(e->thread_id);
    }
}

/* The text is the connection's own copy, which the server parses next. */
static void filter_query(const struct mysql_event_general *e)
{
    if (e->event_subclass == MYSQL_AUDIT_GENERAL_LOG && e->general_query != NULL &&
        e->general_command != NULL && strcmp(e->general_command, "Query") == 0) {
        filter(e->database.str != NULL ? e->database.str : "", (char *)e->general_query,
               e->general_query_length);
    }
}

/* A connection passes each of its events to all the audit plugins that it uses. */
static void notify(MYSQL_THD thd, unsigned class, const void *event)
{
    if (filter != NULL && thd != NULL && class == MYSQL_AUDIT_GENERAL_CLASS) {
        filter_query(event);
    }
    if (provider == NULL || thd == NULL) {
        return;
    }
    if (class == MYSQL_AUDIT_TABLE_CLASS) {
        pass_table(event);
    } else if (class == MYSQL_AUDIT_GENERAL_CLASS) {
        pass_general(event);
    } else if (class == MYSQL_AUDIT_CONNECTION_CLASS) {
        pass_connection(event);
    }
}

struct st_mysql_audit guard_info = {MYSQL_AUDIT_INTERFACE_VERSION, NULL, notify, {NO_EVENTS}};

/* The server reads the mask after this. */
int guard_start(void *unused)
{
    (void)unused;
    explain = status_find_guard_text();
    filter = status_find_guard_query();
    provider = status_begin_guard();
    guard_info.class_mask[0] = provider != NULL ? EVENTS
                               : filter != NULL ? MYSQL_AUDIT_GENERAL_CLASSMASK
                                                : NO_EVENTS;
    return 0;
}

int guard_stop(void *unused)
{
    (void)unused;
    if (provider != NULL) {
        provider->ends();
    }
    provider = NULL;
    return 0;
}
