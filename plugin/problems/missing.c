/* Finds the missing nodes, and words why they are. */
#include "plugin/problems/missing.h"

#include "gcomm/options/cluster_url.h"
#include "wsrep/os/address.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

const char *ls_missing_limit(const struct ls_facts *f)
{
    if (ls_facts_has(f, "lockstep_expected_size")) {
        return NULL;
    }
    return ls_facts_is(f, "wsrep_provider_name", "Galera") ? "Galera does not remember its members"
           : ls_facts_has(f, "lockstep_version")
               ? "the cluster remembers its members only from format 4 on"
               : "the status plugin is not loaded";
}

const char *ls_missing_source(const struct ls_facts *f)
{
    return ls_missing_limit(f) == NULL ? "cluster" : "wsrep_cluster_address";
}

/* ---- by wsrep_cluster_address ---- */

struct matching {
    struct ls_cluster_url url;
    bool taken[LS_URL_MAX_PEERS];
    size_t left; /* entries that are not taken */
};

/* For free(); NULL if there is no valid address, or no memory. */
static struct matching *read_address(const struct ls_facts *f)
{
    struct matching *m = calloc(1, sizeof(*m));
    const char *name = ls_facts_has(f, "wsrep_cluster_address") ? "wsrep_cluster_address"
                                                                : "lockstep_cluster_address";

    if (m == NULL || ls_cluster_url_parse(ls_facts_text(f, name), &m->url, NULL) != LS_OK) {
        free(m);
        return NULL;
    }
    m->left = m->url.count;
    return m;
}

static bool is_on_host(const char *address, const char *host)
{
    struct ls_address a;

    return ls_address_parse(address, 0, &a, NULL) == LS_OK && strcasecmp(a.host, host) == 0;
}

/* A host identifies a member only if the address names it once. */
static bool names_host(const struct matching *m, size_t at, const json_t *row)
{
    struct ls_address a;

    if (ls_address_parse(m->url.peers[at], 0, &a, NULL) != LS_OK) {
        return false;
    }
    for (size_t i = 0; i < m->url.count; i++) {
        if (i != at && is_on_host(m->url.peers[i], a.host)) {
            return false;
        }
    }
    return is_on_host(ls_problems_field(row, "group_address"), a.host) ||
           is_on_host(ls_problems_field(row, "sql_address"), a.host) ||
           strcasecmp(ls_problems_field(row, "name"), a.host) == 0;
}

static bool take_entry(struct matching *m, const json_t *row)
{
    for (size_t i = 0; i < m->url.count; i++) {
        if (!m->taken[i] &&
            (strcmp(m->url.peers[i], ls_problems_field(row, "group_address")) == 0 ||
             names_host(m, i, row))) {
            m->taken[i] = true;
            m->left--;
            return true;
        }
    }
    return false;
}

static json_t *rows_of_incoming(const struct ls_facts *f)
{
    const char *list = ls_facts_text(f, "wsrep_incoming_addresses");
    int64_t self = ls_facts_number(f, "wsrep_local_index", -1);
    json_t *rows = json_array();

    for (int64_t i = 0; *list != '\0'; i++) {
        size_t size = strcspn(list, ",");

        json_array_append_new(
            rows, json_pack("{s:s%, s:b}", "sql_address", list, size, "self", i == self));
        list += size + (list[size] == ',');
    }
    return rows;
}

/* How many nodes are certainly missing. An entry that matches no member may be another spelling of
 * one, so mostly the numbers decide. But an address often lists only the other nodes. */
static size_t count_missing(struct matching *m, const json_t *rows, size_t size)
{
    size_t others = 0;
    bool self_listed = false;

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        bool listed = take_entry(m, row), self = json_is_true(json_object_get(row, "self"));

        others += listed && !self;
        self_listed = self_listed || (listed && self);
    }
    if (!self_listed && others > 0 && others + 1 == size) {
        return m->left;
    }
    return m->url.count > size ? m->url.count - size : 0;
}

static void add_unknown(json_t *missing, const char *name, bool is_address)
{
    json_array_append_new(missing, json_pack("{s:s, s:s, s:s*}", "name", name, "reason", "unknown",
                                             "group_address", is_address ? name : NULL));
}

static void add_by_address(json_t *missing, const struct ls_facts *f, const json_t *rows)
{
    struct matching *m = read_address(f);
    json_t *incoming = json_array_size(rows) == 0 ? rows_of_incoming(f) : NULL;
    size_t size = (size_t)ls_facts_number(f, "wsrep_cluster_size", 0);
    size_t count = m != NULL ? count_missing(m, incoming != NULL ? incoming : rows, size) : 0;
    char several[1024];
    size_t used = (size_t)snprintf(several, sizeof(several), "%zu of", count), listed = 0;

    for (size_t i = 0; count > 0 && i < m->url.count; i++) {
        if (!m->taken[i] && m->left == count) {
            add_unknown(missing, m->url.peers[i], true);
        } else if (!m->taken[i] && used < sizeof(several)) {
            used += (size_t)snprintf(several + used, sizeof(several) - used, "%s %s",
                                     listed++ > 0 ? "," : "", m->url.peers[i]);
        }
    }
    if (count > 0 && json_array_size(missing) == 0) {
        add_unknown(missing, several, false);
    }
    json_decref(incoming);
    free(m);
}

json_t *ls_missing_nodes(const struct ls_facts *f, const json_t *rows)
{
    json_t *missing = json_array();
    char name[48];

    for (unsigned i = 0;; i++) {
        snprintf(name, sizeof(name), "lockstep_missing_row_%02u", i);
        if (!ls_facts_has(f, name)) {
            break;
        }
        json_array_append_new(missing, ls_facts_json(f, name));
    }
    if (ls_missing_limit(f) != NULL && ls_facts_has_quorum(f)) {
        add_by_address(missing, f, rows);
    }
    return missing;
}

/* ---- problems ---- */

static const struct cause {
    const char *reason;
    enum ls_problem_level level;
    const char *text;
} causes[] = {
    {"stopped", LS_LEVEL_WARNING, "it left cleanly"},
    {"evicted", LS_LEVEL_WARNING, "it was evicted"},
    {"outage", LS_LEVEL_WARNING, "it has not returned since the cluster was restarted"},
    {"failed", LS_LEVEL_ERROR, "it crashed or became unreachable"},
};

static void add_remembered(struct ls_problems *p, const json_t *row)
{
    const struct cause *cause = causes, *last = &causes[sizeof(causes) / sizeof(causes[0]) - 1];

    while (cause < last && strcmp(cause->reason, ls_problems_field(row, "reason")) != 0) {
        cause++;
    }
    ls_problems_add(p, cause->level, LS_PROBLEM_MISSING, ls_problems_field(row, "name"),
                    "is missing");
    ls_problems_detail(p, "%s. Start it, or take it out with 'lockstepctl remove'", cause->text);
}

void ls_problems_of_missing(struct ls_problems *p, const struct ls_facts *f, const json_t *missing)
{
    for (size_t i = 0; i < json_array_size(missing); i++) {
        const json_t *row = json_array_get(missing, i);

        if (ls_missing_limit(f) == NULL) {
            add_remembered(p, row);
            continue;
        }
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_MISSING, ls_problems_field(row, "name"),
                        "is missing");
        ls_problems_detail(p,
                           "it is in wsrep_cluster_address, but is no member. Start it, or take it "
                           "out of that setting. No more is known, because %s",
                           ls_missing_limit(f));
    }
}

void ls_problems_of_expected(struct ls_problems *p, const struct ls_facts *f)
{
    int64_t expected = ls_facts_number(f, "lockstep_expected_size", -1);
    struct matching *m = expected >= 0 ? read_address(f) : NULL;

    if (ls_missing_limit(f) != NULL) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_EXPECTED_UNKNOWN, NULL, LS_MISSING_BY_ADDRESS);
        ls_problems_detail(p, "%s", ls_missing_limit(f));
    } else if (m != NULL && m->url.count > (size_t)expected) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_UNUSED_ADDRESS, f->node,
                        "has %zu nodes in wsrep_cluster_address, and the cluster expects %lld",
                        m->url.count, (long long)expected);
        ls_problems_detail(p, "the others were removed, or have not joined yet");
    }
    free(m);
}
