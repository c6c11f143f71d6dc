/* Looks for a write among the waiting metadata locks, and follows the server's graph of waits from
 * there. What the blocker holds or wants does not matter. */
#include "plugin/provider/mariadb/server/locks/blocker.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"

#include <string.h>

constexpr int HOPS_MAX = 8;

/* The locks that every write takes on its way to the commit. */
static bool is_for_write(const void *ticket)
{
    static const char *const names[] = {"MDL_SHARED_WRITE", "MDL_BACKUP_DML",
                                        "MDL_BACKUP_TRANS_DML", "MDL_BACKUP_COMMIT"};
    const char *name = ls_symbols.lock_name(ticket)->str;
    bool found = false;

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        found |= strcmp(name, names[i]) == 0;
    }
    return found;
}

/* The server holds the lock's latch in the find_ functions, so its connection cannot end. A result
 * other than 0 ends the walk. */
static int find_writer(void *ticket, void *arg, bool granted)
{
    struct ls_blocker *b = arg;
    void *connection = !granted && is_for_write(ticket) ? ls_table_locks_owner(ticket) : NULL;

    if (connection != NULL && ls_symbols.thread_id(connection) != 0 &&
        !ls_lock_holder_has_priority(connection)) {
        (void)ls_lock_waits_holder(connection, &b->holder);
        b->key = ls_symbols.lock_key(ticket);
    }
    return b->holder != 0;
}

/* The holder's lock on that key; the very same one, if `ticket` is set. */
static int find_held(void *ticket, void *arg, bool granted)
{
    struct ls_blocker *b = arg;
    void *connection = ls_symbols.lock_key(ticket) == b->key ? ls_table_locks_owner(ticket) : NULL;

    (void)granted; /* a request that waits bars later ones too */
    if (connection == NULL || ls_symbols.thread_id(connection) != b->holder ||
        (b->ticket != NULL && b->ticket != ticket)) {
        return 0;
    }
    b->ticket = ticket;
    b->type = ls_symbols.lock_name(ticket)->str;
    return 1;
}

struct hop {
    unsigned long id, next;
    bool is_client;
};

static int find_next(void *ticket, void *arg, bool granted)
{
    struct hop *h = arg;
    void *connection = ls_table_locks_owner(ticket);

    if (connection != NULL && ls_symbols.thread_id(connection) == h->id) {
        h->is_client = !ls_lock_holder_has_priority(connection);
        if (!h->is_client && !granted) {
            (void)ls_lock_waits_holder(connection, &h->next);
        }
    }
    return h->is_client || h->next != 0;
}

static bool is_known(void)
{
    return ls_patches_have(LS_FOR_SAFETY) && ls_lock_holders_known() && ls_lock_waits_known();
}

unsigned long ls_blocker_behind(unsigned long id)
{
    for (int i = 0; i < HOPS_MAX && id != 0 && is_known(); i++) {
        struct hop h = {.id = id};

        (void)ls_symbols.each_lock(find_next, &h);
        if (h.is_client) {
            return id;
        }
        id = h.next;
    }
    return 0;
}

struct ls_blocker ls_blocker_of_writers(void)
{
    struct ls_blocker b = {};

    if (is_known()) {
        (void)ls_symbols.each_lock(find_writer, &b);
    }
    if (b.holder != 0) {
        (void)ls_symbols.each_lock(find_held, &b);
        b.id = ls_blocker_behind(b.holder);
    }
    return b;
}

bool ls_blocker_stays(const struct ls_blocker *b)
{
    struct ls_blocker now = {.holder = b->holder, .key = b->key, .ticket = b->ticket};

    if (b->ticket != NULL) {
        (void)ls_symbols.each_lock(find_held, &now);
    }
    return now.type != NULL && now.type == b->type;
}

struct comparison {
    unsigned long id;
    struct ls_blocker_address *address;
};

/* A client of a proxy has the proxy's address, also under the PROXY protocol. */
static bool read_origin(void *connection, char out[LS_CLIENT_IP_SIZE])
{
    const bool is_known = ls_client_address(connection, out);
    char peer[LS_CLIENT_IP_SIZE];

    if (out[0] != '\0' && ls_client_socket_peer(connection, peer, sizeof(peer))) {
        memcpy(out, peer, sizeof(peer));
    }
    return is_known;
}

static int read_address(void *ticket, void *arg, bool granted)
{
    struct comparison *c = arg;
    void *connection = ls_table_locks_owner(ticket);

    (void)granted;
    if (connection == NULL || ls_symbols.thread_id(connection) != c->id) {
        return 0;
    }
    c->address->known = read_origin(connection, c->address->ip);
    return 1;
}

static int compare_address(void *ticket, void *arg, bool granted)
{
    struct comparison *c = arg;
    void *connection = ls_table_locks_owner(ticket);
    char ip[LS_CLIENT_IP_SIZE];

    (void)granted;
    if (connection != NULL && ls_symbols.thread_id(connection) != c->id &&
        read_origin(connection, ip) && ip[0] != '\0') {
        c->address->any_same = strcmp(ip, c->address->ip) == 0;
        c->address->any_other |= !c->address->any_same;
    }
    return c->address->any_same;
}

void ls_blocker_compare_address(unsigned long id, struct ls_blocker_address *a)
{
    struct comparison c = {id, a};

    if (!a->known && is_known()) {
        (void)ls_symbols.each_lock(read_address, &c);
    }
    if (a->known && a->ip[0] != '\0' && !a->any_same) {
        (void)ls_symbols.each_lock(compare_address, &c);
    }
}
