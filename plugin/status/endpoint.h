/* The health endpoint inside the server: plugin/health, asked of the provider directly. No account,
 * no connection, no statement. */
#ifndef LS_STATUS_ENDPOINT_H
#define LS_STATUS_ENDPOINT_H

#include "plugin/health/health.h"

struct endpoint_options {
    const char *listen, *disabled_file, *token_file;
    unsigned port, agent_port; /* port 0: no endpoint */
    double timeout_s;
    char available_when_donor, available_when_read_only; /* the server's my_bool */
    unsigned long long max_lag;
};

/* False, with a text that says why, if a port cannot be served; that one is 0 in *options then. */
bool endpoint_start(struct endpoint_options *options, char *why, size_t why_size);
void endpoint_stop(void);
/* Gives the port to a provider that was loaded after the endpoint had started. */
void endpoint_announce(void);
/* LOCKSTEP_EARLY_HEALTH_SYMBOL. */
void lockstep_early_health_v1(const char *options);

#endif
