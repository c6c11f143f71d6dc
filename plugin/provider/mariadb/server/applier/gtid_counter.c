/* Reads and writes the last two members of the server's Wsrep_gtid_server. */
#include "plugin/provider/mariadb/server/applier/gtid_counter.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdatomic.h>

struct ls_gtid_counter ls_gtid_counter_read(void)
{
    static atomic_size_t size; /* the look-up is slow */
    struct ls_server_gtid_counter *at = ls_symbols.gtid_counter;

    if (size == 0) {
        size = ls_symbols_size(at);
    }
    return size == sizeof(*at)
               ? (struct ls_gtid_counter){true, __atomic_load_n(&at->drawn, __ATOMIC_SEQ_CST),
                                          __atomic_load_n(&at->committed, __ATOMIC_SEQ_CST)}
               : (struct ls_gtid_counter){0};
}

void ls_gtid_counter_restore(const struct ls_gtid_counter *c)
{
    struct ls_server_gtid_counter *at = ls_symbols.gtid_counter;

    __atomic_store_n(&at->drawn, c->drawn, __ATOMIC_SEQ_CST);
    __atomic_store_n(&at->committed, c->committed, __ATOMIC_SEQ_CST);
}
