/* See zone_name.h. */
#include "plugin/provider/mariadb/server/session/zone_name.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/sql/edit.h"

#include "wsrep/base/text.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PROBES 136 /* up to 2037 */
#define FIRST_PROBE (14L * 86400)
#define HALF_YEAR 15778476L
#define RECENT_PROBE 112
#define MOST_OFFSET (13L * 3600) /* that the server accepts */
#define YEAR_0 719528L           /* its days before 1970, as TO_SECONDS() counts them */

struct zone {
    char name[LS_ZONE_NAME_SIZE];
    long offsets[PROBES];
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct zone last_global;

static long time_of(int probe)
{
    return FIRST_PROBE + probe * HALF_YEAR;
}

static long offset_at(void *connection, int probe)
{
    struct ls_server_time t = {};

    ls_symbols.local_time(connection, &t, time_of(probe));
    /* Years that begin in March have their leap day last. */
    const long year = (long)t.year - (t.month < 3), month = ((long)t.month + 9) % 12;
    const long days = year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 +
                      (long)t.day + 59 - YEAR_0;

    return ((days * 24 + t.hour) * 60 + t.minute) * 60 + t.second - time_of(probe);
}

static void *connection(void)
{
    return ls_symbols.local_time != NULL ? ls_server_connection() : NULL;
}

uint64_t ls_zone_sample(void)
{
    void *c = connection();

    return c == NULL ? 0
                     : (uint64_t)(offset_at(c, RECENT_PROBE) + HALF_YEAR) << 32 |
                           (uint32_t)offset_at(c, RECENT_PROBE + 1);
}

static void take_zone(void *ctx, const struct ls_own_row *row)
{
    struct zone *z = ctx;

    if (row->count == 1 + PROBES && row->values[0] != NULL && row->lengths[0] < sizeof(z->name)) {
        ls_text_copy(z->name, sizeof(z->name), row->values[0]);
        for (int i = 0; i < PROBES; i++) {
            const char *seconds = row->values[1 + i];

            z->offsets[i] =
                (seconds != NULL ? strtol(seconds, NULL, 10) : 0) - YEAR_0 * 86400 - time_of(i);
        }
    }
}

/* It opens no table, so the caller may hold any lock. */
static struct zone read_global(void)
{
    static const char head[] = "SET STATEMENT time_zone = DEFAULT FOR SELECT @@time_zone";
    struct ls_edit query = {};
    struct zone z = {};

    ls_edit_append(&query, head, strlen(head));
    for (int i = 0; i < PROBES; i++) {
        char column[64];

        snprintf(column, sizeof(column), ", TO_SECONDS(FROM_UNIXTIME(%ld))", time_of(i));
        ls_edit_append(&query, column, strlen(column));
    }
    (void)ls_local_sql_ask(query.text, LS_PATIENT, take_zone, &z);
    free(query.text);
    return z;
}

static bool is_like(const struct zone *z, const long offsets[PROBES])
{
    return z->name[0] != '\0' && memcmp(z->offsets, offsets, sizeof(z->offsets)) == 0;
}

enum ls_zone_naming ls_zone_name(char out[LS_ZONE_NAME_SIZE])
{
    void *c = connection();
    long offsets[PROBES];
    bool is_fixed = true;

    if (c == NULL) {
        return LS_ZONE_UNREADABLE;
    }
    for (int i = 0; i < PROBES; i++) {
        offsets[i] = offset_at(c, i);
        is_fixed &= offsets[i] == offsets[0];
    }
    if (is_fixed && offsets[0] % 60 == 0 && offsets[0] > -MOST_OFFSET &&
        offsets[0] <= MOST_OFFSET) {
        snprintf(out, LS_ZONE_NAME_SIZE, "%c%02ld:%02ld", offsets[0] < 0 ? '-' : '+',
                 labs(offsets[0]) / 3600, labs(offsets[0]) / 60 % 60);
        return LS_ZONE_NAMED;
    }
    if (!ls_own_session_known()) {
        return LS_ZONE_UNREADABLE;
    }
    ls_mutex_lock(&lock);
    struct zone global = last_global;
    ls_mutex_unlock(&lock);
    if (!is_like(&global, offsets)) {
        global = read_global();
        ls_mutex_lock(&lock);
        last_global = global;
        ls_mutex_unlock(&lock);
    }
    ls_text_copy(out, LS_ZONE_NAME_SIZE, global.name);
    return is_like(&global, offsets) ? LS_ZONE_NAMED : LS_ZONE_UNNAMED;
}
