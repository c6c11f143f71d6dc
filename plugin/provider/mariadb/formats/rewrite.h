/* Changes the query events of a TOI write-set, and keeps its other events. Each function returns a
 * copy for free(), which ends before an event that does not fit. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_REWRITE_H
#define LS_PROVIDER_MARIADB_FORMATS_REWRITE_H

#include "plugin/binlog/events.h"
#include "plugin/sql/clauses.h"
#include "wsrep/base/hash.h"

/* Takes its GTID, changes nothing and stays out of the binary log. */
#define LS_STATEMENT_NOTHING "DO 0"

/* Puts another statement in the place of all that the write-set would execute. */
void *ls_rewrite_statement(const void *events, size_t size, const char *text, size_t *copy_size);
/* Rewords the statement. A query event before it stays: that is how the server sends the temporary
 * table of a CREATE TABLE ... LIKE. */
void *ls_rewrite_text(const void *events, size_t size, struct ls_piece text, size_t *copy_size);

/* The statement, which is the last event. */
struct ls_rewrite_query {
    struct ls_sql_text text;
    struct ls_query_session session;
    void *memory; /* for free() */
};

bool ls_rewrite_read(const void *events, size_t size, struct ls_rewrite_query *out);

/* Whether a query event stands before the statement. */
bool ls_rewrite_has_prelude(const void *events, size_t size);

/* Gives a query event the character set, the sql_mode and the explicit_defaults_for_timestamp in
 * which the server prints a table's definition. copy: the bytes of e, or a copy of them. A checksum
 * is left as it is. */
void ls_rewrite_as_generated(uint8_t *copy, const struct ls_binlog_event *e);
/* Returns a copy of the events in which ls_rewrite_as_generated() has changed the query event
 * before the statement. */
void *ls_rewrite_prelude(const void *events, size_t size, size_t *copy_size);

struct ls_rewrite_variables {
    bool has_microseconds;
    uint32_t microseconds;      /* of the statement's time */
    struct ls_piece collations; /* the value of LS_QUERY_COLLATIONS, unless the event has its own */
};

void *ls_rewrite_variables(const void *events, size_t size, const struct ls_rewrite_variables *v,
                           size_t *copy_size);

constexpr size_t LS_REWRITE_SETTINGS_MAX = 32'768;

/* Gives the statement a record of settings (settings.h) in place of its own. An empty one only
 * removes that. Add it after all other variables. */
void *ls_rewrite_settings(const void *events, size_t size, struct ls_piece record,
                          size_t *copy_size);
/* Puts an event with each of these bodies before the statement, which sets a user variable. */
void *ls_rewrite_user_variables(const void *events, size_t size, const struct ls_piece *bodies,
                                size_t count, size_t *copy_size);
/* Sets the sql_mode in which the statement is parsed. */
void *ls_rewrite_sql_mode(const void *events, size_t size, uint64_t mode, size_t *copy_size);

/* The server names the session's time zone only if the statement has used it, and replicates DDL
 * before it can have. Appliers would then convert TIMESTAMP values in another zone. name: at most
 * 255 bytes. */
void *ls_rewrite_time_zone(const void *events, size_t size, const char *name, size_t *copy_size);
/* The reverse, for an applier that is in that zone already: what it dumps of a failed statement is
 * then what the server has written. Another zone stays. */
void *ls_rewrite_no_time_zone(const void *events, size_t size, const char *name, size_t *copy_size);

#endif
