/* Runs the health endpoint inside the server, with samples read from memory instead of SQL. */
#include "plugin/status/endpoint.h"

#include "plugin/status/provider.h"

#include <dlfcn.h>
#include <mysql_version.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#define CONNECTIONS 256

/* MariaDB 12 made read_only an enumeration. The plugin loads only into the series of its headers.
 */
#if MYSQL_VERSION_ID >= 120000
typedef unsigned long read_only_value;
#else
typedef char read_only_value;
#endif

static struct ls_health *health;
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
    static const char *const flags[] = {"wsrep_sst_donor_rejects_queries", "wsrep_connected"};
    static const char *const counts[] = {"wsrep_cluster_conf_id", "wsrep_local_bf_aborts"};
    static const char *const rejects[] = {"NONE", "ALL", "ALL_KILL"}; /* the variable's values */
    const unsigned long *reject = dlsym(RTLD_DEFAULT, "wsrep_reject_queries");
    void *symbol = dlsym(RTLD_DEFAULT, "_Z15wsrep_ready_getv"); /* wsrep_ready_get() */
    char (*ready)(void) = NULL;
    const read_only_value *read_only = dlsym(RTLD_DEFAULT, "read_only");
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

static void add_status(struct ls_health_sample *out, const struct lockstep_status *status)
{
    for (size_t i = 0; i < status->count; i++) {
        add_own(out, status->vars[i].name, status->vars[i].value);
    }
}

static void ask(void *ctx, struct ls_health_sample *out)
{
    static __thread struct lockstep_status status;

    (void)ctx;
    if (status_read(&status) != 0 || status_each_variable(add_variable, out) != 0) {
        ls_health_sample_fail(
            out,
            "the server has not loaded the Lockstep provider: check wsrep_provider and wsrep_on");
        return;
    }
    add_status(out, &status);
    add_server(out);
    if (status_read_more(&status) == 0) {
        add_status(out, &status);
    }
    status_each_row(LOCKSTEP_ROWS_MEMBERS, add_own, out);
    status_each_row(LOCKSTEP_ROWS_EVENTS, add_own, out);
    endpoint_announce();
}

int endpoint_start(const struct endpoint_options *o, char *why, size_t why_size)
{
    struct ls_health_source source = {.ask = ask};
    struct ls_health_options options = {
        .listen = o->listen != NULL ? o->listen : "",
        .port = (uint16_t)o->port,
        .agent_port = (uint16_t)o->agent_port,
        .timeout_us = (int64_t)(o->timeout_s * 1e6),
        .policy = {.available_when_donor = o->available_when_donor != 0,
                   .available_when_read_only = o->available_when_read_only != 0,
                   .max_lag = (int64_t)o->max_lag},
        .disabled_file = o->disabled_file != NULL ? o->disabled_file : "",
        .connections = CONNECTIONS,
    };
    struct ls_error err = {.text = ""};

    if (o->port == 0) {
        return 0;
    }
    if (o->port == o->agent_port) {
        snprintf(why, why_size,
                 "lockstep_health_port and lockstep_health_agent_port are the same: change one");
        return 1;
    }
    if (ls_health_start(&options, &source, &health, &err) != LS_OK) {
        snprintf(why, why_size, "%s", err.text);
        return 1;
    }
    atomic_store(&unannounced_port, o->port);
    endpoint_announce();
    return 0;
}

void endpoint_stop(void)
{
    ls_health_stop(health);
    atomic_store(&unannounced_port, 0);
    status_announce_health_port(0);
    health = NULL;
}
