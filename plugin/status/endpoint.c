/* Runs the health endpoint inside the server, with samples read from memory instead of SQL. */
#include "plugin/status/endpoint.h"

#include "plugin/status/provider.h"
#include "plugin/status/symbols.h"

#include "plugin/health/token.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/os/owner.h"
#include "wsrep/os/thread.h"

#include <dlfcn.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CONNECTIONS 256

static ls_mutex lock = LS_MUTEX_STATIC; /* guards the next three */
static struct ls_health *health;
static struct ls_health *early; /* until the server initializes the plugin */
static bool initialized;
static atomic_uint unannounced_port; /* 0: the provider has it, or there is none */

void endpoint_announce(void)
{
    unsigned port = atomic_load(&unannounced_port);

    if (port != 0 && status_announce_health_port(port) == 0) {
        atomic_store(&unannounced_port, 0);
    }
}

static void add_variable(void *ctx, const char *name, const char *value)
{
    char full[100];

    snprintf(full, sizeof(full), "wsrep_%s", name);
    ls_health_sample_add(ctx, full, value);
}

/* Variables of the server itself; a server that does not export one of them is asked less. */
static void add_server(struct ls_health_sample *out)
{
    static const char *const flags[] = {SYMBOLS_OF_FLAGS};
    static const char *const counts[] = {SYMBOLS_OF_COUNTS};
    static const char *const rejects[] = {"NONE", "ALL", "ALL_KILL"}; /* the variable's values */
    const unsigned long *reject = dlsym(RTLD_DEFAULT, SYMBOL_REJECT_QUERIES);
    void *symbol = dlsym(RTLD_DEFAULT, SYMBOL_IS_READY);
    char (*ready)(void) = NULL;
    const read_only_value *read_only = dlsym(RTLD_DEFAULT, SYMBOL_READ_ONLY);
    char text[24];

    if (read_only != NULL) {
        ls_health_sample_add(out, "read_only", *read_only != 0 ? "ON" : "OFF");
    }
    for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
        const char *flag = dlsym(RTLD_DEFAULT, flags[i]);

        if (flag != NULL) {
            ls_health_sample_add(out, flags[i], *flag ? "ON" : "OFF");
        }
    }
    for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
        const long long *count = dlsym(RTLD_DEFAULT, counts[i]);

        if (count != NULL) {
            snprintf(text, sizeof(text), "%lld", *count);
            ls_health_sample_add(out, counts[i], text);
        }
    }
    if (reject != NULL && *reject < sizeof(rejects) / sizeof(rejects[0])) {
        ls_health_sample_add(out, "wsrep_reject_queries", rejects[*reject]);
    }
    if (symbol != NULL) {
        memcpy(&ready, &symbol, sizeof(symbol));
        ls_health_sample_add(out, "wsrep_ready", ready() ? "ON" : "OFF");
    } else {
        ls_health_sample_add(out, "wsrep_ready",
                             ls_health_sample_number(out, "wsrep_local_state", 0) >= 2 ? "ON"
                                                                                       : "OFF");
    }
}

/* What the server itself would show under a name of wsrep, and the provider knows as well. */
static void add_alias(struct ls_health_sample *out, const char *name, const char *value)
{
    static const char *const aliases[][2] = {
        {"cluster_name", "wsrep_cluster_name"},
        {"cluster_size", "wsrep_cluster_size"},
        {"node_name", "wsrep_node_name"},
        {"group_uuid", "wsrep_cluster_state_uuid"},
    };

    if (strcmp(name, "primary") == 0) {
        ls_health_sample_add(out, "wsrep_cluster_status",
                             strcmp(value, "ON") == 0 ? "Primary" : "non-Primary");
    }
    for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++) {
        if (strcmp(name, aliases[i][0]) == 0) {
            ls_health_sample_add(out, aliases[i][1], value);
        }
    }
}

static void add_own(void *ctx, const char *name, const char *value)
{
    char full[100];

    snprintf(full, sizeof(full), "lockstep_%s", name);
    ls_health_sample_add(ctx, full, value);
    add_alias(ctx, name, value);
}

/* starting: not NULL for the early endpoint. */
static void ask(void *starting, struct ls_health_sample *out)
{
    if (status_each_variable(add_variable, out) != 0 || status_each_value(add_own, out) != 0) {
        ls_health_sample_fail(
            out,
            "the server has not loaded the Lockstep provider: check wsrep_provider and wsrep_on");
        return;
    }
    const char *proxies = ls_health_sample_find(out, LS_HEALTH_PROXIES);
    if (proxies != NULL) {
        status_note_proxy_check(proxies);
    }
    if (starting != NULL) {
        ls_health_sample_add(out, LS_STATUS_STARTING, "ON");
    } else {
        add_server(out);
    }
    status_each_further_value(add_own, out);
    status_each_row(LOCKSTEP_ROWS_MEMBERS, add_own, out);
    status_each_row(LOCKSTEP_ROWS_EVENTS, add_own, out);
    endpoint_announce();
}

static enum ls_rc open_ports(const struct endpoint_options *o, struct ls_health **out,
                             struct ls_error *err)
{
    struct ls_health_source source = {.ask = ask, .ctx = out == &early ? out : NULL};
    struct ls_health_options options = {
        .listen = o->listen != NULL ? o->listen : "",
        .port = (uint16_t)o->port,
        .agent_port = (uint16_t)o->agent_port,
        .timeout_us = (int64_t)(o->timeout_s * 1e6),
        .policy = {.available_when_donor = o->available_when_donor != 0,
                   .available_when_read_only = o->available_when_read_only != 0,
                   .max_lag = (int64_t)o->max_lag},
        .disabled_file = o->disabled_file != NULL ? o->disabled_file : "",
        .server_user = ls_owner_self(),
        .token_file = o->token_file,
        .connections = CONNECTIONS,
    };

    if (o->port == o->agent_port) {
        return ls_error_set(
            err, LS_E_INVAL,
            "lockstep_health_port and lockstep_health_agent_port are the same: change one");
    }
    return ls_health_start(&options, &source, out, err);
}

static void end_early(void)
{
    ls_health_stop(early);
    early = NULL;
}

bool endpoint_start(struct endpoint_options *o, char *why, size_t why_size)
{
    struct ls_error err = {.text = ""};

    ls_mutex_lock(&lock);
    initialized = true;
    end_early();
    bool whole = o->port == 0 || open_ports(o, &health, &err) == LS_OK;
    if (!whole) {
        bool had_agent = o->agent_port != 0;

        o->agent_port = 0;
        o->port = had_agent && open_ports(o, &health, NULL) == LS_OK ? o->port : 0;
        snprintf(why, why_size, "%s", err.text);
    }
    ls_mutex_unlock(&lock);
    atomic_store(&unannounced_port, o->port);
    endpoint_announce();
    return whole;
}

void endpoint_stop(void)
{
    ls_mutex_lock(&lock);
    ls_health_stop(health);
    health = NULL;
    ls_mutex_unlock(&lock);
    atomic_store(&unannounced_port, 0);
    status_announce_health_port(0);
}

/* The last value of --lockstep-health-NAME, also with "loose-"; for free(). NULL: there is none. */
static char *find_option(const char *options, const char *name)
{
    const char *value = NULL;
    char wanted[64];
    size_t size = (size_t)snprintf(wanted, sizeof(wanted), "lockstep-health-%s=", name);

    for (const char *line = options; *line != '\0'; line += strspn(line, "\n")) {
        const char *key = line + strspn(line, "-");

        key += strncmp(key, "loose-", strlen("loose-")) == 0 ? strlen("loose-") : 0;
        value = strncmp(key, wanted, size) == 0 ? key + size : value;
        line += strcspn(line, "\n");
    }
    return value != NULL ? strndup(value, strcspn(value, "\n")) : NULL;
}

/* Only HTTP: a load balancer takes a refused agent-check for no news, and the page needs none. A
 * failure is reported when the plugin tries again. */
__attribute__((visibility("default"))) void lockstep_early_health_v1(const char *options)
{
    char *port = options != NULL ? find_option(options, "port") : NULL;
    char *listen = options != NULL ? find_option(options, "listen") : NULL;
    char *token_file = options != NULL ? find_option(options, "token-file") : NULL;
    unsigned long number = port != NULL ? strtoul(port, NULL, 10) : 0;
    struct endpoint_options o = {.listen = listen,
                                 .token_file =
                                     token_file != NULL ? token_file : LS_HEALTH_TOKEN_FILE,
                                 .port = (unsigned)number,
                                 .timeout_s = 1};

    ls_mutex_lock(&lock);
    end_early();
    if (!initialized && number > 0 && number <= UINT16_MAX) {
        (void)open_ports(&o, &early, NULL);
    }
    ls_mutex_unlock(&lock);
    free(token_file);
    free(listen);
    free(port);
}
