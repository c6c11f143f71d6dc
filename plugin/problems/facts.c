/* Reads a node's variables as texts, flags, numbers and JSON. */
#include "plugin/problems/facts.h"

#include "wsrep/base/options.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

const char *ls_facts_text(const struct ls_facts *f, const char *name)
{
    const char *value = f->get(f->ctx, name);

    return value != NULL ? value : "";
}

bool ls_facts_has(const struct ls_facts *f, const char *name)
{
    return ls_facts_text(f, name)[0] != '\0';
}

bool ls_facts_is(const struct ls_facts *f, const char *name, const char *value)
{
    return strcasecmp(ls_facts_text(f, name), value) == 0;
}

bool ls_facts_is_on(const struct ls_facts *f, const char *name)
{
    const char *value = ls_facts_text(f, name);
    bool on = false;

    return value[0] != '\0' &&
           (ls_option_parse_bool(value, &on) ? on : strcasecmp(value, "NONE") != 0);
}

int64_t ls_facts_number(const struct ls_facts *f, const char *name, int64_t fallback)
{
    const char *value = ls_facts_text(f, name);
    char *end;
    long long number = strtoll(value, &end, 10);

    return end != value && (*end == '\0' || *end == '.') ? number : fallback;
}

json_t *ls_facts_json(const struct ls_facts *f, const char *name)
{
    return json_loads(ls_facts_text(f, name), 0, NULL);
}

bool ls_facts_is_replica(const struct ls_facts *f)
{
    return ls_facts_is(f, "lockstep_role", "replica");
}

double ls_facts_lag_s(const struct ls_facts *f)
{
    double seconds;

    if (!ls_facts_is_replica(f)) {
        return (double)ls_facts_number(f, "lockstep_behind_seconds", 0) +
               (double)ls_facts_number(f, "lockstep_apply_lag_seconds", 0);
    }
    return ls_option_parse_double(ls_facts_text(f, "lockstep_replica_lag_seconds"), &seconds) &&
                   seconds >= 0
               ? seconds
               : -1;
}

bool ls_facts_has_quorum(const struct ls_facts *f)
{
    return ls_facts_is(f, "wsrep_cluster_status", "Primary") &&
           !ls_facts_is(f, "lockstep_majority_heard", "OFF");
}

const char *ls_facts_fenced_by(const struct ls_facts *f)
{
    const char *mark = ls_facts_text(f, LS_FENCE_VARIABLE);

    if (f->fenced_by[0] != '\0') {
        return f->fenced_by;
    }
    if (ls_facts_is_on(f, "wsrep_reject_queries") &&
        strncmp(mark, LS_FENCE_PREFIX, strlen(LS_FENCE_PREFIX)) == 0) {
        return mark + strlen(LS_FENCE_PREFIX);
    }
    return ls_facts_text(f, "lockstep_fenced_by");
}

bool ls_facts_is_stopping(const struct ls_facts *f)
{
    return ls_facts_is_on(f, "lockstep_stopping") && !ls_facts_has_quorum(f);
}

bool ls_facts_is_fenced(const struct ls_facts *f)
{
    return ls_facts_fenced_by(f)[0] != '\0' ||
           (ls_facts_is_on(f, "wsrep_reject_queries") &&
            (ls_facts_is(f, "wsrep_provider_name", "Galera") || !ls_facts_has_quorum(f)));
}
