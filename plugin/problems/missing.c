/* Finds the missing nodes, and words why they are. */
#include "plugin/problems/missing.h"

#include "gcomm/options/cluster_url.h"
#include "plugin/problems/disks.h"
#include "plugin/problems/jobs.h"
#include "plugin/records/job.h"
#include "wsrep/os/address.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t ENTRIES_SIZE = 1024; /* for a list of entries in a message */

const char *ls_missing_limit(const struct ls_facts *f)
{
    if (ls_facts_has(f, "lockstep_expected_size")) {
        return NULL;
    }
    return ls_facts_is(f, "wsrep_provider_name", "Galera") ? "Galera does not remember its members"
           : ls_facts_has(f, "lockstep_version")           ? "this node has not joined a cluster"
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
    size_t left;       /* entries that are not taken */
    uint16_t own_port; /* this node's for replication; 0 if unknown */
    bool doubtful;     /* a member that may be unlisted is counted for an entry */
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

static bool is_self(const json_t *row)
{
    return json_is_true(json_object_get(row, "self"));
}

static bool is_arbitrator(const json_t *row)
{
    return strcmp(ls_problems_field(row, "role"), "arbitrator") == 0 ||
           json_is_true(json_object_get(row, "arbitrator"));
}

static bool is_numeric(const char *address)
{
    struct ls_address a;

    return ls_address_parse(address, 0, &a, NULL) == LS_OK && ls_address_is_numeric(a.host) &&
           !ls_address_is_any(a.host);
}

static uint16_t group_port(const json_t *row)
{
    struct ls_address a;

    return ls_address_parse(ls_problems_field(row, "group_address"), 0, &a, NULL) == LS_OK ? a.port
                                                                                           : 0;
}

/* An entry without a port is parsed with the default, but dialled at this node's own port. */
static bool may_have_port(const struct matching *m, const json_t *row, uint16_t listed)
{
    uint16_t port = group_port(row);

    return port == 0 || port == listed || (listed == LS_URL_DEFAULT_PORT && port == m->own_port);
}

/* A host identifies a member only if the address names it once. An arbitrator can share a
 * host with a node, so its port must fit too. */
static bool names_host(const struct matching *m, size_t at, const json_t *row)
{
    struct ls_address a;

    if (ls_address_parse(m->url.peers[at], 0, &a, NULL) != LS_OK ||
        (is_arbitrator(row) && !may_have_port(m, row, a.port))) {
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

/* Returns the entry that names the member, or NULL. */
static const char *take_entry(struct matching *m, const json_t *row)
{
    for (size_t i = 0; i < m->url.count; i++) {
        if (!m->taken[i] &&
            (strcmp(m->url.peers[i], ls_problems_field(row, "group_address")) == 0 ||
             names_host(m, i, row))) {
            m->taken[i] = true;
            m->left--;
            return m->url.peers[i];
        }
    }
    return NULL;
}

static json_t *rows_of_incoming(const struct ls_facts *f)
{
    const char *list = ls_facts_text(f, "wsrep_incoming_addresses");
    int64_t self = ls_facts_number(f, "wsrep_local_index", -1);
    json_t *rows = json_array();
    bool more = *list != '\0';

    for (int64_t i = 0; more; i++) {
        size_t size = strcspn(list, ",");

        json_array_append_new(rows, json_pack("{s:s%, s:b, s:b}", "sql_address", list, size, "self",
                                              i == self, "arbitrator", size == 0));
        more = list[size] == ',';
        list += size + more;
    }
    return rows;
}

/* What the entries say about the members. */
struct tally {
    size_t listed;
    bool self_listed;
    size_t announced;   /* listed by the host that they announce for replication */
    size_t numeric;     /* arbitrators that match no entry, and announce an IP address */
    size_t arbitrators; /* match no entry */
};

static struct tally take_entries(struct matching *m, const json_t *rows)
{
    struct tally t = {};
    struct ls_address a;

    for (size_t i = 0; i < json_array_size(rows); i++) {
        if (is_self(json_array_get(rows, i))) {
            m->own_port = group_port(json_array_get(rows, i));
        }
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *entry = take_entry(m, row), *address = ls_problems_field(row, "group_address");

        if (entry != NULL) {
            t.listed++;
            t.self_listed = t.self_listed || is_self(row);
            t.announced +=
                ls_address_parse(entry, 0, &a, NULL) == LS_OK && is_on_host(address, a.host);
        } else {
            t.numeric += is_arbitrator(row) && is_numeric(address);
            t.arbitrators += is_arbitrator(row);
        }
    }
    return t;
}

/* How many arbitrators are not in the address under any spelling. Where it lists members as they
 * announce themselves, only a host name counts as another spelling. A data node is usually listed,
 * and may be under a second IP address, as behind NAT. */
static size_t count_unlisted(const struct matching *m, const struct tally *t)
{
    size_t names = 0;

    for (size_t i = 0; i < m->url.count; i++) {
        names += !m->taken[i] && !is_numeric(m->url.peers[i]);
    }
    return t->announced > 0 && t->numeric > names ? t->numeric - names : 0;
}

/* How many nodes are missing for all that is known. An entry that matches no member may be another
 * spelling of one, so mostly the numbers decide. But an address often lists only the other nodes.
 */
static size_t count_missing(struct matching *m, const json_t *rows, size_t size)
{
    struct tally t = take_entries(m, rows);
    size_t known = t.listed + count_unlisted(m, &t);

    if (known >= size || (!t.self_listed && t.listed > 0 && t.listed + 1 == size)) {
        return m->left;
    }
    m->doubtful = m->left > 0 && (t.listed > 0 || t.arbitrators > 0);
    return m->left > size - known ? m->left - (size - known) : 0;
}

static size_t match_members(struct matching *m, const struct ls_facts *f, const json_t *rows)
{
    json_t *incoming = json_array_size(rows) == 0 ? rows_of_incoming(f) : NULL;
    size_t count = count_missing(m, incoming != NULL ? incoming : rows,
                                 (size_t)ls_facts_number(f, "wsrep_cluster_size", 0));

    json_decref(incoming);
    return count;
}

/* The entries that are not taken: "a, b", or "1 of a, b" if count is less than all. */
static void format_left(const struct matching *m, size_t count, char *out, size_t size)
{
    size_t used = count < m->left ? (size_t)snprintf(out, size, "%zu of ", count) : 0, listed = 0;

    for (size_t i = 0; i < m->url.count && used < size; i++) {
        if (!m->taken[i]) {
            used += (size_t)snprintf(out + used, size - used, "%s%s", listed++ > 0 ? ", " : "",
                                     m->url.peers[i]);
        }
    }
}

static void add_unknown(json_t *missing, const char *name, bool is_address)
{
    json_array_append_new(missing, json_pack("{s:s, s:s, s:s*}", "name", name, "reason", "unknown",
                                             "group_address", is_address ? name : NULL));
}

static void add_by_address(json_t *missing, const struct ls_facts *f, const json_t *rows)
{
    struct matching *m = read_address(f);
    size_t count = m != NULL ? match_members(m, f, rows) : 0;
    char several[ENTRIES_SIZE] = "";

    for (size_t i = 0; count > 0 && i < m->url.count; i++) {
        if (!m->taken[i] && m->left == count) {
            add_unknown(missing, m->url.peers[i], true);
        }
    }
    if (count > 0 && json_array_size(missing) == 0) {
        format_left(m, count, several, sizeof(several));
        add_unknown(missing, several, false);
    }
    free(m);
}

static void append_rows(json_t *rows, const struct ls_facts *f, const char *prefix)
{
    char name[48];

    for (unsigned i = 0;; i++) {
        snprintf(name, sizeof(name), "%s_%02u", prefix, i);
        if (!ls_facts_has(f, name)) {
            return;
        }
        json_array_append_new(rows, ls_facts_json(f, name));
    }
}

json_t *ls_missing_nodes(const struct ls_facts *f, const json_t *rows)
{
    json_t *missing = json_array();

    append_rows(missing, f, "lockstep_missing_row");
    if (ls_missing_limit(f) != NULL && ls_facts_has_quorum(f)) {
        add_by_address(missing, f, rows);
    }
    return missing;
}

bool ls_missing_is_member(const struct ls_facts *f, const char *name)
{
    json_t *members = json_array();
    bool found = false;

    append_rows(members, f, "lockstep_member_row");
    for (size_t i = 0; i < json_array_size(members); i++) {
        found = found || strcmp(ls_problems_field(json_array_get(members, i), "name"), name) == 0;
    }
    json_decref(members);
    return found;
}

bool ls_missing_with_site(const struct ls_facts *f, const json_t *row)
{
    json_t *members = json_array(), *member;
    size_t i;

    append_rows(members, f, "lockstep_member_row");
    bool whole = json_array_size(members) > 0 && !json_is_true(json_object_get(row, "arbitrator"));
    json_array_foreach(members, i, member)
    {
        whole =
            whole && strcmp(ls_problems_field(member, "site"), ls_problems_field(row, "site")) != 0;
    }
    json_decref(members);
    return whole;
}

/* ---- problems ---- */

static const struct cause {
    const char *reason;
    enum ls_problem_level level;
    const char *text, *fix;
} causes[] = {
    {"stopped", LS_LEVEL_WARNING, "it left cleanly", "Start it"},
    {"evicted", LS_LEVEL_WARNING, "it was evicted", "Start it"},
    {"outage", LS_LEVEL_WARNING, "it has not returned since the cluster was restarted", "Start it"},
    {"inconsistent", LS_LEVEL_ERROR, "it left as inconsistent, and its error log says why",
     "Run 'lockstepctl restart' on it to replace its data by an SST"},
    {"failed", LS_LEVEL_ERROR, "it crashed or became unreachable", "Start it"},
};

static void add_remembered(struct ls_problems *p, const struct ls_facts *f, const json_t *row)
{
    const struct cause *cause = causes, *last = &causes[sizeof(causes) / sizeof(causes[0]) - 1];

    while (cause < last && strcmp(cause->reason, ls_problems_field(row, "reason")) != 0) {
        cause++;
    }
    bool replica = ls_row_is_replica(row), failed = strcmp(cause->reason, "failed") == 0;
    bool with_site = ls_missing_with_site(f, row);
    ls_problems_add(p, replica && failed ? LS_LEVEL_WARNING : cause->level, LS_PROBLEM_MISSING,
                    ls_problems_field(row, "name"), "is missing");
    if (ls_facts_is_on(f, "lockstep_superseded")) {
        ls_problems_detail(
            p, "since the takeover by another site, this node no longer knows its state");
        return;
    }
    if (json_is_integer(json_object_get(row, "keeps_commits"))) {
        ls_problems_detail(p,
                           "it refuses to join, because it has commits up to seqno %lld that the "
                           "cluster lacks, and may have their only copy. 'lockstepctl status' on "
                           "its machine says how to read them, and how to discard them",
                           (long long)json_integer_value(json_object_get(row, "keeps_commits")));
        return;
    }
    if (ls_job_lists(f, LS_JOB_DEPARTED, LS_JOB_TO_REBUILD, ls_problems_field(row, "uuid"))) {
        ls_problems_detail(p, "the cluster was recovered without it. Rebuild it: move its data "
                              "directory aside before its server starts again. Or take it out "
                              "with 'lockstepctl remove'");
        return;
    }
    if (ls_disks_explain_absence(row)) {
        ls_disks_detail_absence(p, row);
        return;
    }
    /* Its site may be a former primary one, which takes writes until it reaches this one. Or it may
     * have taken over, and would stop this one. */
    if (with_site && replica) {
        ls_problems_detail(p,
                           "%s. It is a replica, so quorum is not affected. If its site has taken "
                           "over and you want to undo that, follow 'Call a takeover off' in the "
                           "manual. Otherwise restore the link to its site, then start it. If it "
                           "is running already, see 'lockstepctl status' there",
                           failed ? "it is down or cut off, or has refused to join" : cause->text);
        return;
    }
    ls_problems_detail(p, "%s. %s%s, or %s", cause->text,
                       replica ? "It is a replica, so quorum is not affected. " : "", cause->fix,
                       with_site ? "restore the link to its site"
                                 : "take it out with 'lockstepctl remove'");
}

void ls_problems_of_missing(struct ls_problems *p, const struct ls_facts *f, const json_t *missing)
{
    if (ls_facts_is_stopping(f)) {
        return; /* it would list itself */
    }
    for (size_t i = 0; i < json_array_size(missing); i++) {
        const json_t *row = json_array_get(missing, i);

        if (ls_missing_limit(f) == NULL) {
            add_remembered(p, f, row);
            continue;
        }
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_MISSING, ls_problems_field(row, "name"),
                        "is missing");
        ls_problems_detail(
            p,
            "it is in wsrep_cluster_address, but is not in the cluster. Start it, or take it out "
            "of that setting. The reason for its absence is unknown, because %s",
            ls_missing_limit(f));
    }
}

void ls_problems_of_outsiders(struct ls_problems *p, const struct ls_facts *f)
{
    json_t *rows = json_array();

    append_rows(rows, f, "lockstep_outsider_row");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        ls_problems_add(
            p, LS_LEVEL_WARNING, LS_PROBLEM_OTHER_CLUSTER, ls_problems_field(row, "name"),
            "runs at %s, but has not joined the cluster", ls_problems_field(row, "group_address"));
        ls_problems_detail(p,
                           "its data directory belongs to another cluster of this name (state UUID "
                           "%s), as after a rebuild, so it has no vote. 'lockstepctl status' on "
                           "its machine says how to make it join. Otherwise stop it",
                           ls_problems_field(row, "cluster_uuid"));
    }
    json_decref(rows);
}

void ls_problems_of_unmatched(struct ls_problems *p, const struct ls_facts *f, const json_t *rows)
{
    struct matching *m =
        ls_missing_limit(f) != NULL && ls_facts_has_quorum(f) ? read_address(f) : NULL;
    char entries[ENTRIES_SIZE] = "";

    if (m != NULL && match_members(m, f, rows) == 0 && m->doubtful) {
        format_left(m, m->left, entries, sizeof(entries));
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_EXPECTED_UNKNOWN, NULL,
                        "Cannot tell whether a node is missing at %s", entries);
        ls_problems_detail(p,
                           "that entry of wsrep_cluster_address matches no member, but may be "
                           "another name or address of one. Check that all your nodes are members");
    }
    free(m);
}

/* The entries of removed nodes may stay. */
static void take_removed(struct matching *m, const struct ls_facts *f)
{
    json_t *job = ls_job_read(f, LS_JOB_DEPARTED);
    const json_t *removed = json_object_get(job, LS_JOB_REMOVED);

    for (size_t i = 0; i < json_array_size(removed); i++) {
        json_t *row = json_pack("{s:O}", "group_address", json_array_get(removed, i));

        (void)take_entry(m, row);
        json_decref(row);
    }
    json_decref(job);
}

static void check_unused_entries(struct ls_problems *p, const struct ls_facts *f)
{
    struct matching *m = read_address(f);
    json_t *rows = json_array();
    size_t expected = (size_t)ls_facts_number(f, "lockstep_expected_size", 0);
    char entries[ENTRIES_SIZE] = "";

    append_rows(rows, f, "lockstep_member_row");
    append_rows(rows, f, "lockstep_missing_row");
    size_t count = m != NULL ? count_missing(m, rows, expected) : 0;
    if (count > 0) {
        size_t left = m->left;

        take_removed(m, f);
        count -= left - m->left < count ? left - m->left : count;
    }
    if (count > 0) {
        format_left(m, count, entries, sizeof(entries));
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_UNUSED_ADDRESS, f->node,
                        "has nodes in wsrep_cluster_address that the cluster does not expect");
        ls_problems_detail(
            p,
            "%s. If you have removed them, you can leave the setting as it is. Otherwise they have "
            "not joined yet",
            entries);
    }
    json_decref(rows);
    free(m);
}

void ls_problems_of_expected(struct ls_problems *p, const struct ls_facts *f)
{
    if (ls_missing_limit(f) != NULL) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_EXPECTED_UNKNOWN, NULL, LS_MISSING_BY_ADDRESS);
        ls_problems_detail(p, "%s", ls_missing_limit(f));
    } else {
        check_unused_entries(p, f);
    }
}
