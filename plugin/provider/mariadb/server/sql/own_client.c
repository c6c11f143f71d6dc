/* Speaks the client protocol over a socket pair. MariaDB's client library cannot be linked, because
 * the server has other functions of the same names.
 *
 * The account exists on this node only, and only during the login. A session keeps the global
 * privileges that it has logged in with. */
#include "plugin/provider/mariadb/server/sql/own_client.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/sha1.h"
#include "wsrep/os/unix_socket.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define USER "lockstep_init"
#define ACCOUNT USER "@localhost"

constexpr int64_t POLL_US = 1'000'000;
constexpr size_t PACKET_MAX = 0xffffff;
constexpr unsigned CONNECTION_LOST = 2013; /* as the client library numbers it */
constexpr int LOGIN_ATTEMPTS = 5;          /* an applier may replace the accounts meanwhile */
enum { PACKET_OK = 0, PACKET_END = 0xfe, PACKET_ERROR = 0xff };

/* ---- packets ---- */

static bool send_all(const struct ls_own_client *c, const void *bytes, size_t size)
{
    for (size_t done = 0, count = 0; done < size; done += count) {
        if (!ls_unix_send(c->socket, (const char *)bytes + done, size - done, POLL_US, &count)) {
            return false;
        }
    }
    return true;
}

/* Sends a packet of one byte and then these. */
static bool send_packet(struct ls_own_client *c, uint8_t first, const void *rest, size_t size)
{
    const size_t all = size + 1;
    const uint8_t head[] = {(uint8_t)all, (uint8_t)(all >> 8), (uint8_t)(all >> 16), c->sequence,
                            first};

    return all < PACKET_MAX && send_all(c, head, sizeof(head)) && send_all(c, rest, size);
}

/* Keeps the first `capacity` of these bytes. */
static bool receive(const struct ls_own_client *c, size_t size, uint8_t *out, size_t capacity)
{
    uint8_t surplus[4096];

    for (size_t done = 0, count = 0; done < size; done += count) {
        const size_t room = done < capacity ? capacity - done : sizeof(surplus);

        if (!ls_unix_receive(c->socket, done < capacity ? out + done : surplus,
                             size - done < room ? size - done : room, POLL_US, &count)) {
            return false;
        }
    }
    return true;
}

static unsigned two_bytes(const uint8_t *at)
{
    return at[0] | (unsigned)at[1] << 8;
}

static unsigned lose(struct ls_own_client *c)
{
    ls_text_copy(c->message, sizeof(c->message), "The connection was closed");
    return CONNECTION_LOST;
}

/* Reads a packet and its continuations, and returns the error that it reports. */
static unsigned read_packet(struct ls_own_client *c)
{
    uint8_t head[4];

    memset(c->packet, 0, sizeof(c->packet));
    c->size = 0;
    for (size_t size = PACKET_MAX; size == PACKET_MAX; c->size += size) {
        if (!receive(c, sizeof(head), head, sizeof(head))) {
            return lose(c);
        }
        size = two_bytes(head) | (size_t)head[2] << 16;
        c->sequence = (uint8_t)(head[3] + 1);
        if (!receive(c, size, c->packet, c->size == 0 ? sizeof(c->packet) - 1 : 0)) {
            return lose(c);
        }
    }
    if (c->packet[0] != PACKET_ERROR) {
        return 0;
    }
    const char *text = (const char *)c->packet + 3;
    ls_text_copy(c->message, sizeof(c->message), *text == '#' ? text + strlen("#HY000") : text);
    return two_bytes(c->packet + 1);
}

/* ---- statements ---- */

static const uint8_t *skip_number(const uint8_t *at)
{
    return at + (*at < 0xfc ? 1 : *at == 0xfc ? 3 : *at == 0xfd ? 4 : 9);
}

/* Reads an OK, or the columns and the rows, each up to their end. */
static unsigned read_result(struct ls_own_client *c, unsigned *status)
{
    unsigned error = read_packet(c);

    if (c->packet[0] == PACKET_OK) {
        *status = two_bytes(skip_number(skip_number(c->packet + 1)));
        return error;
    }
    for (int ends = 0; error == 0 && ends < 2; ends += c->packet[0] == PACKET_END && c->size < 9) {
        error = read_packet(c);
    }
    *status = two_bytes(c->packet + 3);
    return error;
}

unsigned ls_own_client_execute(struct ls_own_client *c, const char *text, size_t len)
{
    unsigned status = LS_SERVER_MORE_RESULTS_EXISTS;

    c->sequence = 0;
    unsigned error = send_packet(c, LS_COM_QUERY, text, len) ? 0 : lose(c);
    while (error == 0 && (status & LS_SERVER_MORE_RESULTS_EXISTS) != 0) {
        error = read_result(c, &status);
    }
    if (error == 0) {
        c->in_transaction = (status & LS_SERVER_STATUS_IN_TRANS) != 0;
    }
    return error;
}

/* ---- the login ---- */

/* Computes the answer of mysql_native_password. The greeting has the challenge in two parts, behind
 * the server's version. */
static bool prove(const uint8_t *greeting, const char *password, uint8_t proof[LS_SHA1_SIZE])
{
    const uint8_t *fields = greeting + strnlen((const char *)greeting, 256) + 1;
    uint8_t salted[2 * LS_SHA1_SIZE], hash[LS_SHA1_SIZE];

    memcpy(salted, fields + 4, 8);
    memcpy(salted + 8, fields + 31, LS_SHA1_SIZE - 8);
    if (!ls_sha1(password, strlen(password), hash) ||
        !ls_sha1(hash, sizeof(hash), salted + LS_SHA1_SIZE) ||
        !ls_sha1(salted, sizeof(salted), proof)) {
        return false;
    }
    for (size_t i = 0; i < LS_SHA1_SIZE; i++) {
        proof[i] ^= hash[i];
    }
    return true;
}

/* A login without a character set gets the server's. */
static unsigned answer_greeting(struct ls_own_client *c, const char *password)
{
    constexpr uint32_t wanted =
        LS_CLIENT_PROTOCOL_41 | LS_CLIENT_SECURE_CONNECTION | LS_CLIENT_MULTI_RESULTS;
    struct {
        uint8_t capabilities[4], unused[28];
        char user[sizeof(USER)];
        uint8_t proof_size, proof[LS_SHA1_SIZE];
    } login = {.capabilities = {0, (uint8_t)(wanted >> 8), (uint8_t)(wanted >> 16)},
               .user = USER,
               .proof_size = LS_SHA1_SIZE};

    return prove(c->packet, password, login.proof) &&
                   send_packet(c, 0, (const char *)&login + 1, sizeof(login) - 1)
               ? read_packet(c)
               : lose(c);
}

static enum ls_rc log_in(struct ls_own_client *c, const char *password, struct ls_error *err)
{
    struct ls_server_socket accepted = {.is_unix = 1};

    *c = (struct ls_own_client){};
    LS_TRY(ls_unix_pair(&c->socket, &accepted.fd, err));
    (void)ls_symbols.begin_thread();
    ls_symbols.take_connection(accepted, accepted);
    ls_symbols.end_thread();
    if (read_packet(c) == 0 && answer_greeting(c, password) == 0 && c->packet[0] == PACKET_OK) {
        return LS_OK;
    }
    ls_listen_close(c->socket);
    return ls_error_set(err, LS_E_IO, "the login has failed: %.300s", c->message);
}

/* The password suits the plugins that check its strength. Under skip_grant_tables the account
 * cannot be made, and the login needs none. */
enum ls_rc ls_own_client_open(struct ls_own_client *c, struct ls_error *err)
{
    char password[64], grant[256];
    enum ls_rc rc = LS_E_IO;
    unsigned error = 0;

    snprintf(password, sizeof(password), "abcdABCD-+-+%016" PRIx64 "%016" PRIx64, ls_os_random(),
             ls_os_random());
    snprintf(grant, sizeof(grant),
             "GRANT ALL ON *.* TO " ACCOUNT
             " IDENTIFIED VIA mysql_native_password USING PASSWORD('%s') WITH GRANT OPTION",
             password);
    for (int i = 0; i < LOGIN_ATTEMPTS && rc != LS_OK; i++) {
        error = ls_local_sql_ask(grant, LS_PATIENT, NULL, NULL);
        rc = log_in(c, password, err);
    }
    if (ls_local_sql_ask("DROP USER IF EXISTS " ACCOUNT, LS_PATIENT, NULL, NULL) != 0 &&
        error == 0) {
        ls_warn("Cannot drop the account " ACCOUNT ", which only this node has. Drop it after "
                "SET wsrep_on=OFF");
    }
    return rc == LS_OK || error == 0
               ? rc
               : ls_error_set(err, rc, "cannot create the account " ACCOUNT " (error %u)", error);
}

void ls_own_client_close(struct ls_own_client *c)
{
    c->sequence = 0;
    if (send_packet(c, LS_COM_QUIT, "", 0)) {
        (void)read_packet(c);
    }
    ls_listen_close(c->socket);
}
