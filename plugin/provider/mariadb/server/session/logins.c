/* See logins.h. */
#include "plugin/provider/mariadb/server/session/logins.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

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
