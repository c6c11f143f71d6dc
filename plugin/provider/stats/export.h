/* What plugin/status reads from the provider in the same server process. It finds these symbols
 * by name, since neither library is linked with the other. The variables have names of their
 * own, because tools compare the wsrep_% list with Galera's. */
#ifndef LS_PROVIDER_STATS_EXPORT_H
#define LS_PROVIDER_STATS_EXPORT_H

#include <stddef.h>
#include <stdint.h>

#define LOCKSTEP_STATUS_SYMBOL "lockstep_status_v1"
#define LOCKSTEP_STATUS_VARS 32
#define LOCKSTEP_STATUS_TEXT 32768

struct lockstep_status {
    struct {
        const char *name; /* without a prefix; static */
        const char *value;
    } vars[LOCKSTEP_STATUS_VARS];
    size_t count;
    char text[LOCKSTEP_STATUS_TEXT]; /* the values */
};

/* Fills *out. From any thread at any time; takes short locks only. 0, or -1: no provider is in use.
 */
typedef int (*lockstep_status_fn)(struct lockstep_status *out);

/* Gives the next variables of the table (variables.h). LOCKSTEP_STATUS_VARS is fixed, because the
 * plugin provides the memory and may be of another release. A lockstep_status_fn. */
#define LOCKSTEP_MORE_STATUS_SYMBOL "lockstep_more_status_v1"

/* Calls fn for each of the provider's variables under Galera's names, without the prefix wsrep_. As
 * above. */
#define LOCKSTEP_VARIABLES_SYMBOL "lockstep_variables_v1"
typedef int (*lockstep_variables_fn)(void (*fn)(void *ctx, const char *name, const char *value),
                                     void *ctx);

/* The provider looks this symbol up in the plugin (socket.c). options: the server's,
 * as from ls_script_options_of_server(); NULL ends that endpoint, if it still runs. */
#define LOCKSTEP_EARLY_HEALTH_SYMBOL "lockstep_early_health_v1"
typedef void (*lockstep_early_health_fn)(const char *options);

/* The lists (rows.h). */
enum lockstep_rows {
    LOCKSTEP_ROWS_MEMBERS = 1,       /* with the table's rest, the missing nodes and the jobs */
    LOCKSTEP_ROWS_CONFLICTS = 2,     /* without key values */
    LOCKSTEP_ROWS_CONFLICT_KEYS = 3, /* the same with them, for a reader with the privilege */
    LOCKSTEP_ROWS_EVENTS = 4,
    LOCKSTEP_ROWS_ACTIVITY = 5, /* commit steps and lock waits; it takes half a second */
    LOCKSTEP_ROWS_LOG = 6,      /* events.h */
};
#define LOCKSTEP_ROWS_MAX 100 /* of one list */

/* Calls fn for each row of a list, with a name without a prefix and a JSON object; both are valid
 * during the call only. Returns as above. */
#define LOCKSTEP_ROWS_SYMBOL "lockstep_rows_v1"
typedef int (*lockstep_rows_fn)(enum lockstep_rows which,
                                void (*fn)(void *ctx, const char *name, const char *value),
                                void *ctx);

/* Gives the provider the port of the plugin's health endpoint, for its reports; 0: none. */
#define LOCKSTEP_HEALTH_PORT_SYMBOL "lockstep_health_port_v1"
typedef int (*lockstep_health_port_fn)(unsigned port);

/* Tells the provider that a proxy has just checked whether this node is the writer. */
#define LOCKSTEP_PROXY_CHECK_SYMBOL "lockstep_proxy_check_v1"
typedef int (*lockstep_proxy_check_fn)(void);

/* Gives it the numeric addresses of such proxies, separated by spaces. */
#define LOCKSTEP_PROXIES_SYMBOL "lockstep_proxies_v1"
typedef int (*lockstep_proxies_fn)(const char *addresses);

/* The provider's side: these symbols answer for `p` from open to close. */
struct ls_provider;
void ls_export_open(struct ls_provider *p);
void ls_export_close(struct ls_provider *p);
/* Calls fn for the whole table of variables.h, if a provider is in use. Returns 0. */
int ls_export_each_variable(void (*fn)(void *ctx, const char *name, const char *value), void *ctx);

/* Posts the status of a job (jobs.h), if a provider is in use. */
void ls_export_post_job(const char *request);

#pragma GCC visibility push(default)
int lockstep_status_v1(struct lockstep_status *out);
int lockstep_more_status_v1(struct lockstep_status *out);
int lockstep_variables_v1(void (*fn)(void *ctx, const char *name, const char *value), void *ctx);
int lockstep_rows_v1(enum lockstep_rows which,
                     void (*fn)(void *ctx, const char *name, const char *value), void *ctx);
int lockstep_health_port_v1(unsigned port);
int lockstep_proxy_check_v1(void);
int lockstep_proxies_v1(const char *addresses);
#pragma GCC visibility pop
uint16_t ls_export_health_port(void);

#endif
