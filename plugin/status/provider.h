/* The provider that the server has loaded, found by its symbols: neither it nor the plugin is
 * linked with the other, and the server may load it later or change it. */
#ifndef LS_STATUS_PROVIDER_H
#define LS_STATUS_PROVIDER_H

#include "plugin/provider/stats/export.h"
#include "plugin/records/guard_events.h"

/* As lockstep_status_fn and lockstep_variables_fn; -1 also while no provider of ours is loaded. */
int status_each_value(void (*fn)(void *ctx, const char *name, const char *value), void *ctx);
int status_each_variable(void (*fn)(void *ctx, const char *name, const char *value), void *ctx);
/* The values of LOCKSTEP_MORE_STATUS_SYMBOL. */
int status_each_further_value(void (*fn)(void *ctx, const char *name, const char *value),
                              void *ctx);
/* As lockstep_rows_fn, lockstep_health_port_fn and lockstep_proxy_check_fn. */
int status_each_row(enum lockstep_rows which,
                    void (*fn)(void *ctx, const char *name, const char *value), void *ctx);
int status_announce_health_port(unsigned port);
/* Tells the provider that a proxy has checked /writer. Also passes the proxies' addresses on, as
 * lockstep_proxies_fn. */
int status_note_proxy_check(const char *addresses);
/* As lockstep_guard_fn; NULL also while no provider of ours is loaded. */
const struct lockstep_guard *status_begin_guard(void);
/* NULL: the provider is of a release without that function. */
lockstep_guard_text_fn status_find_guard_text(void);
lockstep_guard_query_fn status_find_guard_query(void);

#endif
