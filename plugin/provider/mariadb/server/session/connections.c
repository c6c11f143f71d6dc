/* The counters are private, but the table of SHOW STATUS points to them. */
#include "plugin/provider/mariadb/server/session/connections.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"

#include "plugin/server/constants.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t RECENT_US = 20'000'000;

/* The server loads one provider at a time. */
static struct {
    ls_mutex mutex;
    int64_t full_us, blocked_us; /* the last refusal of each kind; 0: none */
    struct ls_refusals last;
    unsigned long counted; /* Connection_errors_max_connections at the last sample */
} refusals = {.mutex = LS_MUTEX_STATIC};

static const volatile void *find_counter(const char *name, int type)
{
    for (const struct ls_server_shown *v = ls_symbols.status_variables;
         v != NULL && v->name != NULL; v++) {
        if (v->type == type && strcmp(v->name, name) == 0) {
            return v->value;
        }
    }
    return NULL;
}

bool ls_connections_count(uint32_t *out)
{
    const volatile uint32_t *count = find_counter("Threads_connected", LS_SHOW_UINT);

    if (count != NULL) {
        *out = *count;
    }
    return count != NULL;
}

/* The server raises an error only for the last free connection, which it keeps for an
 * administrator. It counts all others that it refuses. */
void ls_connections_sample(void)
{
    const volatile unsigned long *counter =
        find_counter("Connection_errors_max_connections", LS_SHOW_ULONG);
    unsigned long count = counter != NULL ? *counter : 0;

    if (count > refusals.counted) {
        ls_connections_note_error(LS_ER_CON_COUNT_ERROR, "");
    }
    refusals.counted = count;
}

void ls_connections_note_error(unsigned code, const char *text)
{
    if (code != LS_ER_CON_COUNT_ERROR && code != LS_ER_HOST_IS_BLOCKED) {
        return;
    }
    const char *quote = strchr(text, '\'');

    ls_mutex_lock(&refusals.mutex);
    if (code == LS_ER_CON_COUNT_ERROR) {
        refusals.full_us = ls_clock_us();
    } else {
        const char *host = quote != NULL ? quote + 1 : "?";

        refusals.blocked_us = ls_clock_us();
        snprintf(refusals.last.host, sizeof(refusals.last.host), "%.*s", (int)strcspn(host, "'"),
                 host);
    }
    ls_mutex_unlock(&refusals.mutex);
}

static bool is_recent(int64_t us)
{
    return us != 0 && ls_clock_us() - us < RECENT_US;
}

struct ls_refusals ls_connections_refused(void)
{
    ls_mutex_lock(&refusals.mutex);
    struct ls_refusals r = is_recent(refusals.blocked_us) ? refusals.last : (struct ls_refusals){};

    r.full = is_recent(refusals.full_us);
    ls_mutex_unlock(&refusals.mutex);
    return r;
}

/* The number of its type differs between series. In all, SHOW STATUS reads an unsigned long. */
bool ls_connections_last_id(uint64_t *out)
{
    for (const struct ls_server_shown *v = ls_symbols.status_variables;
         v != NULL && v->name != NULL; v++) {
        if (strcmp(v->name, "Connections") == 0) {
            *out = *(const volatile unsigned long *)v->value;
            return true;
        }
    }
    return false;
}

bool ls_connections_own_address(char *out, size_t size)
{
    void *thd = ls_symbols.current != NULL ? ls_symbols.current() : NULL;
    const char *ip = thd != NULL && ls_symbols.client_ip != NULL ? ls_symbols.client_ip(thd) : NULL;

    if (ip != NULL && !ls_client_socket_peer(thd, out, size)) {
        snprintf(out, size, "%s", ip);
    }
    return ip != NULL;
}

/* ---- closing recent logins ---- */

constexpr size_t QUERY_SIZE = 256;

static void take_id(void *id, const struct ls_own_row *row)
{
    *(int64_t *)id = row->values[0] != NULL ? strtoll(row->values[0], NULL, 10) : 0;
}

unsigned ls_logins_last(struct ls_own_session *s, int64_t *id)
{
    return ls_own_session_query(s, "SELECT MAX(id) FROM information_schema.processlist", take_id,
                                id);
}

static void add_id(void *ids, const struct ls_own_row *row)
{
    int64_t id;

    take_id(&id, row);
    json_array_append_new(ids, json_integer(id));
}

/* Appliers and the threads of an asynchronous replica have no host. */
size_t ls_logins_close_after(struct ls_own_session *s, int64_t id)
{
    json_auto_t *ids = json_array();
    char query[QUERY_SIZE];
    size_t closed = 0;

    snprintf(query, sizeof(query),
             "SELECT id FROM information_schema.processlist WHERE id > %lld AND host <> '' AND "
             "user <> 'system user' AND command <> 'Daemon' AND "
             "(user, host) <> ('root', 'localhost')",
             (long long)id);
    (void)ls_own_session_query(s, query, add_id, ids);
    for (size_t i = 0; i < json_array_size(ids); i++) {
        snprintf(query, sizeof(query), "KILL CONNECTION %lld",
                 (long long)json_integer_value(json_array_get(ids, i)));
        closed += ls_own_session_query(s, query, NULL, NULL) == 0;
    }
    return closed;
}
