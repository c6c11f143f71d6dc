/* Reads and writes the last two members of the server's Wsrep_gtid_server. */
#include "plugin/provider/mariadb/server/applier/gtid_counter.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdatomic.h>

bool ls_gtid_counter_can_draw(void)
{
    static atomic_size_t size; /* the look-up is slow */
    const struct ls_server_gtid_counter *at = ls_symbols.gtid_counter;

    if (size == 0 && at != NULL) {
        size = ls_symbols_size(at);
    }
    return size == sizeof(*at);
}

void ls_gtid_counter_draw_for_group(unsigned members)
{
    struct ls_server_gtid_counter *at = ls_symbols.gtid_counter;

    if (members > 1) {
        __atomic_fetch_add(&at->drawn, members - 1, __ATOMIC_SEQ_CST);
    }
}

struct ls_gtid_counter ls_gtid_counter_read(void)
{
    struct ls_server_gtid_counter *at = ls_symbols.gtid_counter;

    return ls_gtid_counter_can_draw()
               ? (struct ls_gtid_counter){true, __atomic_load_n(&at->drawn, __ATOMIC_SEQ_CST),
                                          __atomic_load_n(&at->committed, __ATOMIC_SEQ_CST)}
               : (struct ls_gtid_counter){};
}

void ls_gtid_counter_restore(const struct ls_gtid_counter *c)
{
    struct ls_server_gtid_counter *at = ls_symbols.gtid_counter;

    __atomic_store_n(&at->drawn, c->drawn, __ATOMIC_SEQ_CST);
    __atomic_store_n(&at->committed, c->committed, __ATOMIC_SEQ_CST);
}
