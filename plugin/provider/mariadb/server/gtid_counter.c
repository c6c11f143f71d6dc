/* Reads and writes the last two members of the server's Wsrep_gtid_server. */
#include "plugin/provider/mariadb/server/gtid_counter.h"

#include "plugin/provider/mariadb/server/symbols.h"

#include <stdatomic.h>

#define WORDS_BEFORE 10 /* the domain and server, a constant GTID, a map of waiters, a flag */

struct layout {
    uint64_t before[WORDS_BEFORE];
    _Atomic uint64_t drawn, committed;
};

struct ls_gtid_counter ls_gtid_counter_read(void)
{
    static atomic_size_t size; /* the look-up is slow */
    struct layout *at = ls_symbols.gtid_counter;

    if (size == 0) {
        size = ls_symbols_size(at);
    }
    return size == sizeof(*at) ? (struct ls_gtid_counter){true, at->drawn, at->committed}
                               : (struct ls_gtid_counter){0};
}

void ls_gtid_counter_restore(const struct ls_gtid_counter *c)
{
    struct layout *at = ls_symbols.gtid_counter;

    at->drawn = c->drawn;
    at->committed = c->committed;
}
