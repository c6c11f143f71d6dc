/* Samples the server's status, once for all concurrent checks.
 *
 * One query is in flight at a time, on a thread of its own, and only on demand. Its result goes to
 * all waiting checks, and is reused while it is fresh enough for the next. So a hundred checks a
 * second cost four queries, and two thousand at once cost one. A server that hangs blocks no check:
 * one that has waited for the timeout gets a failed sample, and so does every later one until the
 * query returns. */
#ifndef LS_HEALTH_SAMPLER_H
#define LS_HEALTH_SAMPLER_H

#include "plugin/health/sample.h"
#include "wsrep/base/error.h"

constexpr int64_t LS_HEALTH_FRESH_US = 250'000;
/* Less than a new writer waits before it says so (LS_CORE_HOLD_US in
 * gcomm/core/core.h), so that no answer that was kept names the old one beside it. */
constexpr int64_t LS_HEALTH_WRITER_FRESH_US = 100'000;
/* ON in a sample that took longer than LS_HEALTH_FRESH_US: by now another server may be the writer.
 */
#define LS_HEALTH_LATE "late"
/* In the sample that a source is given, if proxies have checked /writer since the last one: their
 * addresses, each with a space after it. The source tells the provider. By SQL it does so with a
 * comment before its query, which needs no privilege, and a second one for the addresses. */
#define LS_HEALTH_PROXIES "proxies"
#define LS_HEALTH_PROXIES_SIZE 400
#define LS_HEALTH_PROXY_COMMENT "/* lockstep: proxy check */ "
#define LS_HEALTH_PROXIES_COMMENT "/* from "
/* With a number, it tells the status plugin the port of a daemon on its machine. */
#define LS_HEALTH_PORT_COMMENT "/* lockstep: health port "

struct ls_health_sampler;

struct ls_health_source {
    /* Fills out, or ls_health_sample_fail(). On the sampler's thread; may take as long as it does.
     */
    void (*ask)(void *ctx, struct ls_health_sample *out);
    void *ctx;
};

enum ls_rc ls_health_sampler_start(const struct ls_health_source *source, int64_t timeout_us,
                                   struct ls_health_sampler **out, struct ls_error *err);
/* Gives all waiting and later checks a failed sample. Waits for a query in flight. NULL is allowed,
 * here and below. */
void ls_health_sampler_end(struct ls_health_sampler *s);
/* After the end, when no check can arrive any more. */
void ls_health_sampler_destroy(struct ls_health_sampler *s);

/* Waits, for what is not older than LS_HEALTH_FRESH_US: for a caller with a thread of its own. The
 * caller's reference; never NULL. */
struct ls_health_sample *ls_health_sampler_wait(struct ls_health_sampler *s);

/* Returns the last sample that has not failed, however old; the caller's reference. NULL: there is
 * none, or s is NULL. */
struct ls_health_sample *ls_health_sampler_last_answer(struct ls_health_sampler *s);

/* Adds a numeric address to LS_HEALTH_PROXIES of the next sample. */
void ls_health_sampler_note_proxy(struct ls_health_sampler *s, const char *address);

/* Does not wait: now with what is not older than fresh_us, or on the sampler's threads, exactly
 * once. The reference is the callee's. */
typedef void (*ls_health_answer)(void *ctx, struct ls_health_sample *sample);
void ls_health_sampler_ask(struct ls_health_sampler *s, int64_t fresh_us, ls_health_answer answer,
                           void *ctx);

#endif
