/* See binlog_expiry.h. */
#include "plugin/provider/mariadb/server/durability/binlog_expiry.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>

/* 31 years. The server takes no such value, so any SET GLOBAL meanwhile shows, also one of 0. */
constexpr unsigned long SUSPENDED_S = 1000000000;

static _Atomic unsigned long own_s; /* 0: it is not suspended */

void ls_binlog_expiry_suspend(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->binlog_expiry != NULL && s->has_binlog != NULL && *s->has_binlog && own_s == 0 &&
        *s->binlog_expiry != 0) {
        own_s = *s->binlog_expiry;
        *s->binlog_expiry = SUSPENDED_S;
    }
}

bool ls_binlog_expiry_is_suspended(void)
{
    return own_s != 0;
}

void ls_binlog_expiry_correct(json_t *values)
{
    if (own_s != 0) {
        json_object_set_new(values, "binlog_expire_logs_seconds",
                            json_sprintf("%lu", atomic_load(&own_s)));
    }
}

static void note_count(void *is_some, const struct ls_own_row *row)
{
    *(bool *)is_some = row->values[0] != NULL && row->values[0][0] != '0';
}

/* PURGE would ignore that setting of MariaDB 11.4, so the next rotation must do the work then. */
static bool waits_for_replicas(struct ls_own_session *s)
{
    bool waits = false;

    (void)ls_own_session_query(s, "SELECT @@slave_connections_needed_for_purge", note_count,
                               &waits);
    return waits;
}

/* The session's own clock is not set. */
static void purge(struct ls_own_session *s, unsigned long seconds)
{
    char text[96];

    snprintf(text, sizeof(text), "PURGE BINARY LOGS BEFORE FROM_UNIXTIME(%" PRId64 ")",
             ls_clock_wall_ms() / 1000 - (int64_t)seconds);
    const unsigned error = ls_own_session_query(s, text, NULL, NULL);
    if (error != 0) {
        ls_info("Expired binary logs stay until the next rotation (error %u)", error);
    }
}

void ls_binlog_expiry_resume(struct ls_own_session *s)
{
    if (own_s == 0) {
        return;
    }
    if (*ls_symbols.binlog_expiry == SUSPENDED_S) {
        *ls_symbols.binlog_expiry = own_s;
    }
    const unsigned long seconds = *ls_symbols.binlog_expiry;
    if (s != NULL && seconds != 0 && !waits_for_replicas(s)) {
        purge(s, seconds);
    }
    own_s = 0;
}
