/* Names to addresses, off the loop's thread. */
#ifndef LS_OS_DNS_H
#define LS_OS_DNS_H

#include "wsrep/base/error.h"
#include "wsrep/os/loop.h"
#include "wsrep/os/tcp.h"

#include <stddef.h>
#include <stdint.h>

#define LS_DNS_MAX 32 /* at most this many addresses of a name are used */

struct ls_dns_query;

struct ls_dns_result {
    size_t count;
    char addr[LS_DNS_MAX][LS_TCP_ADDR_SIZE]; /* numeric "host:port" */
};

/* Resolves all addresses of host, each with the port. Unless the query is cancelled, done() is
 * called once, never from inside this call. rc is LS_OK with count >= 1, LS_E_TIMEOUT if no name
 * server answered, or LS_E_NOTFOUND; `why` is the reason, valid during the call. A numeric host
 * needs no name server and is returned unchanged. */
enum ls_rc ls_dns_resolve(struct ls_loop *loop, const char *host, uint16_t port,
                          void (*done)(void *ctx, enum ls_rc rc, const struct ls_dns_result *result,
                                       const char *why),
                          void *ctx, struct ls_dns_query **out);
/* Cancels the callback, without waiting for the lookup. Must not be called after done(). Every
 * query must be done or cancelled before the loop is destroyed. */
void ls_dns_cancel(struct ls_dns_query *q);

#endif
