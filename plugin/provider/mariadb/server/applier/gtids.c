/* See gtids.h. */
#include "plugin/provider/mariadb/server/applier/gtids.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "plugin/records/gtid_list.h"
#include "wsrep/base/logger.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- the counter ---- */

/* Reads and writes the last two members of the server's Wsrep_gtid_server. */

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

/* ---- the start ---- */

/* A transaction that a crash recovery commits has no GTID in InnoDB. The server then looks its
 * counter up in the binary log, under the domain 0, because it does not know the right one yet. */

constexpr size_t STATEMENT_SIZE = 160;

struct numbers {
    uint32_t domain;
    struct ls_listed_gtid drawn;               /* the server's counter */
    struct ls_listed_gtid logged, logged_in_0; /* the last ones of its binary log */
    bool opens_storage_late;                   /* it joins before it opens its storage engines */
};

static void take_numbers(void *ctx, const struct ls_own_row *row)
{
    struct numbers *n = ctx;
    const char *own = row->values[0] != NULL ? row->values[0] : "";

    n->drawn = ls_gtid_list_find(own, (uint32_t)strtoul(own, NULL, 10));
    n->logged = ls_gtid_list_find(row->values[1], n->domain);
    n->logged_in_0 = ls_gtid_list_find(row->values[1], 0);
    n->opens_storage_late = row->values[2] != NULL && row->values[2][0] == '1';
}

static bool read_numbers(struct ls_own_session *s, struct numbers *n)
{
    return ls_own_session_query(s,
                                "SELECT WSREP_LAST_SEEN_GTID(), @@gtid_binlog_pos, "
                                "@@wsrep_sst_method NOT IN ('mysqldump', 'skip')",
                                take_numbers, n) == 0;
}

static bool has_lost_counter(const struct numbers *n)
{
    return n->drawn.number < n->logged.number ||
           (n->drawn.number > n->logged.number && n->drawn.number == n->logged_in_0.number &&
            n->drawn.server == n->logged_in_0.server);
}

/* Only wsrep_start_position sets the counter. A server that has joined takes the GTID from it, and
 * then refuses the rest. With the SST methods that run on open storage engines, it would also store
 * that position in InnoDB. */
static bool restore_counter(struct ls_own_session *s, struct numbers *n)
{
    char text[STATEMENT_SIZE];

    if (!n->opens_storage_late) {
        return false;
    }
    ls_info("wsrep_gtid_mode: setting the server's counter to %" PRIu32 "-%" PRIu32 "-%" PRIu64
            ", the last GTID of its binary log. Its next error, about an SST, is harmless",
            n->domain, n->logged.server, n->logged.number);
    snprintf(text, sizeof(text),
             "SET GLOBAL wsrep_start_position = '00000000-0000-0000-0000-000000000000:-1,%" PRIu32
             "-%" PRIu32 "-%" PRIu64 "'",
             n->domain, n->logged.server, n->logged.number);
    (void)ls_own_session_query(s, text, NULL, NULL);
    return read_numbers(s, n) && n->drawn.number == n->logged.number;
}

void ls_gtid_resume(struct ls_own_session *s, uint32_t domain)
{
    struct numbers n = {.domain = domain};
    char text[STATEMENT_SIZE];

    snprintf(text, sizeof(text), "SET GLOBAL wsrep_gtid_domain_id = %" PRIu32, domain);
    if (!read_numbers(s, &n) ||
        (n.logged.number > 0 && has_lost_counter(&n) && !restore_counter(s, &n)) ||
        ls_own_session_query(s, text, NULL, NULL) != 0) {
        ls_warn("wsrep_gtid_mode: without patches (server.patches), this node cannot continue the "
                "GTIDs of domain %" PRIu32 " after an outage of all nodes. It uses domain 0, as "
                "with Galera. To continue them, run '%s' on each node, and "
                "'SET SESSION wsrep_gtid_seq_no = %" PRIu64
                "' before the next write, or the highest such number that a node has logged",
                domain, text, n.logged.number + 1);
    }
}
