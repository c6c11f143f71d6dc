/* See proxy_clients.h. */
#include "plugin/provider/node/proxy_clients.h"

#include "plugin/provider/mariadb/hooks/statement_end.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/connections.h"

#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/tcp_peers.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <string.h>

#define PROXIES 16
constexpr size_t ADDRESS_SIZE = 48;
#define DIRECT_PORTS 200                  /* as many fit into a status variable */
constexpr int64_t FORGET_US = 10'000'000; /* a proxy that has not checked for so long is none */
constexpr int64_t SETTLE_US =
    7'000'000; /* a former writer's grace, and a proxy's checks after it */
/* Until then a proxy may not know of the move, and a client that connects for one request leaves.
 */
constexpr int64_t LEAVE_US = 1'500'000;
/* A split is a series of commits that spans SERIES_US, with no gap above GAP_US. It is over when
 * there has been none for QUIET_US. */
constexpr int64_t SERIES_US = 3'000'000;
constexpr int64_t GAP_US = 60'000'000;
constexpr int64_t QUIET_US = 10'000'000;

struct proxy {
    char address[ADDRESS_SIZE];
    int64_t checked_us; /* 0: the place is free */
};

/* The peer ports of the sockets that led to no proxy, when the role had ended. */
struct direct_ports {
    uint64_t until_id; /* of that move; 0: they were never listed */
    size_t count;      /* above DIRECT_PORTS: they are too many, or unknown */
    uint16_t at[DIRECT_PORTS];
};

/* The server loads one provider at a time. */
static ls_mutex lock = LS_MUTEX_STATIC;
static struct {
    struct direct_ports direct;
    struct proxy proxies[PROXIES];
    bool is_writer, has_ids;
    uint64_t after_id, until_id;
    int64_t moved_us;       /* when the role ended; 0: it has not, or leaving_id is set */
    uint64_t leaving_id;    /* the newest connection LEAVE_US after that; 0: none is to leave */
    int64_t closed;         /* of those */
    int64_t other_since_us; /* another node is the writer; 0: none is */
    int64_t first_stray_us, last_stray_us; /* of the series; 0: there is none */
} known;
static atomic_bool watches_commits, hands_over; /* spare the writer's commits the lock */

static bool is_present(const struct proxy *proxy, int64_t now_us)
{
    return proxy->checked_us != 0 && now_us - proxy->checked_us < FORGET_US;
}

/* The place of this address, or else the one that was checked longest ago. `lock` is held. */
static struct proxy *place_for(const char *address)
{
    struct proxy *oldest = known.proxies;

    for (struct proxy *proxy = known.proxies; proxy < known.proxies + PROXIES; proxy++) {
        if (strcmp(proxy->address, address) == 0) {
            return proxy;
        }
        oldest = proxy->checked_us < oldest->checked_us ? proxy : oldest;
    }
    return oldest;
}

void ls_proxy_clients_note_proxies(const char *addresses)
{
    for (const char *at = addresses; *at != '\0'; at += strspn(at, " ")) {
        struct proxy proxy = {.checked_us = ls_clock_us()};
        size_t size = strcspn(at, " ");

        memcpy(proxy.address, at, size < ADDRESS_SIZE ? size : 0);
        at += size;
        if (ls_address_is_numeric(proxy.address)) {
            ls_mutex_lock(&lock);
            *place_for(proxy.address) = proxy;
            ls_mutex_unlock(&lock);
        }
    }
}

bool ls_proxy_clients_come_from(const char *address)
{
    ls_mutex_lock(&lock);
    const struct proxy *proxy = place_for(address);
    bool found = strcmp(proxy->address, address) == 0 && is_present(proxy, ls_clock_us());
    ls_mutex_unlock(&lock);
    return found;
}

void ls_proxy_clients_follow(bool is_writer, bool other_is_writer)
{
    int64_t now_us = ls_clock_us();
    bool has_proxy = false;

    ls_mutex_lock(&lock);
    if (known.is_writer ? other_is_writer : is_writer) { /* a proxy may not notice a mere gap */
        known.has_ids = ls_connections_last_id(is_writer ? &known.after_id : &known.until_id);
        known.is_writer = is_writer;
        known.moved_us = is_writer ? 0 : now_us;
        known.leaving_id = 0;
        known.closed = 0;
    }
    if (known.moved_us != 0 && now_us - known.moved_us >= LEAVE_US) {
        (void)ls_connections_last_id(&known.leaving_id);
        known.moved_us = 0;
    }
    if (!other_is_writer) {
        known.other_since_us = known.first_stray_us = known.last_stray_us = 0;
    } else if (known.other_since_us == 0) {
        known.other_since_us = now_us;
    }
    for (size_t i = 0; i < PROXIES; i++) {
        has_proxy |= is_present(&known.proxies[i], now_us);
    }
    atomic_store(&watches_commits,
                 has_proxy && other_is_writer && now_us - known.other_since_us >= SETTLE_US);
    atomic_store(&hands_over, has_proxy && other_is_writer && known.leaving_id != 0);
    ls_mutex_unlock(&lock);
}

void ls_proxy_clients_note_commit(void)
{
    char address[ADDRESS_SIZE];

    if (!atomic_load(&watches_commits) || !ls_connections_own_address(address, sizeof(address))) {
        return;
    }
    int64_t now_us = ls_clock_us();
    ls_mutex_lock(&lock);
    const struct proxy *proxy = place_for(address);
    if (is_present(proxy, now_us) && strcmp(proxy->address, address) == 0) {
        if (known.last_stray_us == 0 || now_us - known.last_stray_us > GAP_US) {
            known.first_stray_us = now_us;
        }
        known.last_stray_us = now_us;
    }
    ls_mutex_unlock(&lock);
}

void ls_proxy_clients_hand_over(void)
{
    if (!atomic_load(&hands_over)) {
        return;
    }
    const uint64_t id = ls_server_connection_id();

    ls_mutex_lock(&lock);
    bool is_due = id > known.after_id && id <= known.leaving_id;
    ls_mutex_unlock(&lock);
    char address[ADDRESS_SIZE];

    if (is_due && ls_connections_own_address(address, sizeof(address)) &&
        ls_proxy_clients_come_from(address) && ls_statement_end_leaves_client_idle() &&
        ls_client_socket_close_after_answer()) {
        ls_mutex_lock(&lock);
        known.closed++;
        ls_mutex_unlock(&lock);
    }
}

bool ls_proxy_clients_are_split(void)
{
    ls_mutex_lock(&lock);
    bool split = known.last_stray_us - known.first_stray_us >= SERIES_US &&
                 ls_clock_us() - known.last_stray_us < QUIET_US;
    ls_mutex_unlock(&lock);
    return split;
}

static void note_peer(void *ctx, const char *address, uint16_t port)
{
    struct direct_ports *direct = ctx;

    if (!ls_proxy_clients_come_from(address) && direct->count++ < DIRECT_PORTS) {
        direct->at[direct->count - 1] = port;
    }
}

/* Lists them once for each move, since the connections in question all existed then. NULL: this
 * node is the writer, or they are not known. */
static json_t *list_direct_ports(void)
{
    ls_mutex_lock(&lock);
    struct direct_ports direct = known.direct;
    const uint64_t until_id = known.is_writer ? 0 : known.until_id;
    ls_mutex_unlock(&lock);
    if (until_id != 0 && direct.until_id != until_id) {
        direct = (struct direct_ports){.until_id = until_id};
        if (!ls_tcp_peers_each(note_peer, &direct)) {
            direct.count = SIZE_MAX;
        }
        ls_mutex_lock(&lock);
        known.direct = direct;
        ls_mutex_unlock(&lock);
    }
    json_t *ports = until_id != 0 && direct.count <= DIRECT_PORTS ? json_array() : NULL;

    for (size_t i = 0; ports != NULL && i < direct.count; i++) {
        json_array_append_new(ports, json_integer(direct.at[i]));
    }
    return ports;
}

json_t *ls_proxy_clients_of_writer(void)
{
    json_t *addresses = json_array(), *found = NULL;
    int64_t now_us = ls_clock_us();

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < PROXIES; i++) {
        if (is_present(&known.proxies[i], now_us)) {
            json_array_append_new(addresses, json_string(known.proxies[i].address));
        }
    }
    if (known.has_ids && json_array_size(addresses) > 0) {
        found = json_pack("{s:O, s:I, s:I, s:o*}", "proxies", addresses, "closed",
                          (json_int_t)known.closed, "after", (json_int_t)known.after_id, "until",
                          known.is_writer ? NULL : json_integer((json_int_t)known.until_id));
    }
    ls_mutex_unlock(&lock);
    json_decref(addresses);
    if (json_object_get(found, "until") != NULL) {
        json_object_set_new(found, "direct_ports", list_direct_ports());
    }
    return found;
}
