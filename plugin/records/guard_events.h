/* What the audit plugin of plugin/status and the provider in the same server agree on. The plugin
 * finds the function by its name, and may be of another release. */
#ifndef LS_RECORDS_GUARD_EVENTS_H
#define LS_RECORDS_GUARD_EVENTS_H

#include <stddef.h>

#define LOCKSTEP_GUARD_SYMBOL "lockstep_guard_v1"

/* The functions are called on the thread of the connection. They stay valid, because the provider
 * is never unloaded. */
struct lockstep_guard {
    /* A permanent table was locked, at the start of a statement or by LOCK TABLES. */
    void (*locks)(const char *user, const char *db, const char *table, bool writes,
                  unsigned long long query_id);
    void (*has_created)(const char *db, const char *table);
    void (*has_dropped)(const char *db, const char *table);
    /* An ALTER TABLE begins its work. */
    void (*alters)(void);
    /* The connection raises an error. */
    void (*fails)(unsigned code, const char *message);
    /* A query begins, which may have several statements; or a statement of a stored program. */
    void (*begins)(const char *text, size_t len);
    /* A statement has ended, also one of a stored program. */
    void (*has_executed)(unsigned long long query_id, const char *text, size_t len,
                         bool has_failed);
    /* The plugin passes no more events. */
    void (*ends)(void);
    /* A connection has ended, or its session was reset. Only this one may be called on another
     * thread. */
    void (*has_ended_session)(unsigned long connection_id);
};

/* Returns the functions for a plugin that is starting, or NULL if this node needs no events. */
typedef const struct lockstep_guard *(*lockstep_guard_fn)(void);

__attribute__((visibility("default"))) const struct lockstep_guard *lockstep_guard_v1(void);

#define LOCKSTEP_GUARD_TEXT_SYMBOL "lockstep_guard_text_v1"

enum lockstep_text_event {
    LOCKSTEP_TEXT_QUERY = 0,   /* or a statement of a stored program */
    LOCKSTEP_TEXT_PREPARE = 1, /* outside a stored program, a statement was prepared */
    LOCKSTEP_TEXT_EXECUTE = 2, /* or a prepared one begins */
    LOCKSTEP_TEXT_WARNING = 3, /* the statement raises a warning with this text */
    LOCKSTEP_TEXT_QUIT = 4,    /* the client leaves, and its transaction is still open */
};

/* Says what a text is. The first three follow `begins`. */
typedef void (*lockstep_guard_text_fn)(enum lockstep_text_event event, const char *text,
                                       size_t len);

__attribute__((visibility("default"))) void lockstep_guard_text_v1(enum lockstep_text_event event,
                                                                   const char *text, size_t len);

#define LOCKSTEP_GUARD_QUERY_SYMBOL "lockstep_guard_query_v1"

/* Gets each query first, also on a node that needs no other event, and may overwrite its text. `db`
 * is the session's default database, or "". */
typedef void (*lockstep_guard_query_fn)(const char *db, char *text, size_t len);

__attribute__((visibility("default"))) void lockstep_guard_query_v1(const char *db, char *text,
                                                                    size_t len);

#endif
