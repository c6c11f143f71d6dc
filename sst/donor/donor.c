/* Chooses the donor for an SST request; see donor.h. */
#include "sst/donor/donor.h"

#include <stdio.h>
#include <string.h>

struct choice_input {
    const struct ls_config *config;
    const struct ls_donor_facts *facts;
    const struct ls_uuid *leader;
    const struct ls_sst_request *request;
    const struct ls_member *joiner;
    bool takes_stalled;
};

/* What counts for a donor, strongest first. */
struct rank {
    bool ist;
    bool same_site;
    bool same_role; /* a voter depends on no replica, and a replica burdens no voter */
    bool same_segment;
    bool not_leader;
    uint32_t load;
};

/* Whether the member could be a donor, now or once it is SYNCED. */
static bool is_eligible(const struct choice_input *in, const struct ls_member *m)
{
    return m != in->joiner && m->no_data == 0 && m->stateless == 0;
}

static bool is_ready(const struct choice_input *in, const struct ls_member *m)
{
    return is_eligible(in, m) && m->state == LS_NODE_SYNCED && (!m->stalled || in->takes_stalled);
}

static bool is_in_site(const struct choice_input *in, const struct ls_member *m)
{
    return strcmp(m->site, in->joiner->site) == 0;
}

/* A member of the joiner's site that is on its way to SYNCED (rule 51); NULL if there is none. */
static const struct ls_member *find_awaited(const struct choice_input *in)
{
    for (uint32_t i = 0; i < in->config->count; i++) {
        const struct ls_member *m = &in->config->members[i];

        if (is_eligible(in, m) && is_in_site(in, m) && !m->stalled &&
            (m->state == LS_NODE_DONOR || m->state == LS_NODE_JOINED ||
             (m->state == LS_NODE_JOINER && m->joined_index < in->joiner->joined_index))) {
            return m;
        }
    }
    return NULL;
}

static bool can_serve_ist(const struct choice_input *in, uint32_t i)
{
    const struct ls_sst_request *r = in->request;

    return r->ist_wanted && in->facts != NULL && in->facts[i].first_seqno >= 0 &&
           r->position.seqno >= 0 && ls_uuid_equal(&r->position.uuid, &in->config->group) &&
           in->facts[i].first_seqno - 1 <= r->position.seqno;
}

static struct rank rank_member(const struct choice_input *in, uint32_t i)
{
    const struct ls_member *m = &in->config->members[i];

    return (struct rank){
        .ist = can_serve_ist(in, i),
        .same_site = is_in_site(in, m),
        .same_role = m->replica == in->joiner->replica,
        .same_segment = m->segment == in->joiner->segment,
        .not_leader = !ls_uuid_equal(&m->id, in->leader),
        .load = in->facts != NULL ? in->facts[i].load : 0,
    };
}

static bool is_better(const struct rank *a, const struct rank *b)
{
    if (a->ist != b->ist) {
        return a->ist;
    }
    if (a->same_site != b->same_site) {
        return a->same_site;
    }
    if (a->same_role != b->same_role) {
        return a->same_role;
    }
    if (a->same_segment != b->same_segment) {
        return a->same_segment;
    }
    if (a->not_leader != b->not_leader) {
        return a->not_leader;
    }
    return a->load < b->load;
}

/* Returns -1 if no member is ready, or if *awaited is worth waiting for. */
static int choose_any(const struct choice_input *in, const struct ls_member **awaited)
{
    struct rank best = {};
    int found = -1;

    for (uint32_t i = 0; i < in->config->count; i++) {
        struct rank r = rank_member(in, i);
        if (is_ready(in, &in->config->members[i]) && (found < 0 || is_better(&r, &best))) {
            best = r;
            found = (int)i;
        }
    }
    *awaited = found >= 0 && !best.same_site && !best.ist ? find_awaited(in) : NULL;
    return *awaited != NULL ? -1 : found;
}

/* Matches the exact name or, as with Galera, a prefix: `db1` matches db1.example.com. A long name
 * is truncated in the configuration, and still matches. */
static bool is_named(const struct ls_member *m, const char *name, size_t len, bool exactly)
{
    size_t held = strlen(m->name), common = held < len ? held : len;

    if (memcmp(m->name, name, common) != 0) {
        return false;
    }
    return held == len || (!exactly && (held > len || held >= LS_NAME_CUT_MIN));
}

/* -1: none is ready. Names need not be unique. *exists: such a member could be ready later. */
static int choose_alike(const struct choice_input *in, const char *name, size_t len, bool exactly,
                        bool *exists)
{
    for (uint32_t i = 0; i < in->config->count; i++) {
        const struct ls_member *m = &in->config->members[i];
        if (!is_named(m, name, len, exactly) || !is_eligible(in, m)) {
            continue;
        }
        *exists = true;
        if (is_ready(in, m)) {
            return (int)i;
        }
    }
    return -1;
}

static int choose_named(const struct choice_input *in, const char *name, size_t len, bool *exists)
{
    bool there = false;
    int found = choose_alike(in, name, len, true, &there);

    if (!there) {
        found = choose_alike(in, name, len, false, &there);
    }
    *exists |= there;
    return found;
}

static int choose_from_list(const struct choice_input *in, bool *named, bool *exists,
                            const struct ls_member **awaited)
{
    const char *p = in->request->donors;

    for (;;) {
        size_t len = strcspn(p, ","), skip = strspn(p, " \t"), n = len;
        int found;

        skip = skip < len ? skip : len;
        while (n > skip && (p[n - 1] == ' ' || p[n - 1] == '\t')) {
            n--;
        }
        *named = n > skip;
        if (*named) {
            found = choose_named(in, p + skip, n - skip, exists);
        } else {
            found = choose_any(in, awaited);
            *exists = true;
        }
        if (found >= 0 || p[len] == '\0') {
            return found;
        }
        p += len + 1;
    }
}

static void explain(const struct choice_input *in, int found, bool named, bool exists,
                    const struct ls_member *awaited, struct ls_donor_choice *out)
{
    const struct ls_config *c = in->config;
    const char *requested = in->request->donors[0] != '\0' ? in->request->donors : "*any*";
    const struct ls_member *d = found >= 0 ? &c->members[found] : NULL;
    struct rank r;
    int n = snprintf(
        out->line, sizeof(out->line), "Member %d.%u (%s) requested state transfer from '%.200s'",
        ls_config_index_of(c, &in->joiner->id), in->joiner->segment, in->joiner->name, requested);

    if (d == NULL && awaited != NULL) {
        snprintf(out->line + n, sizeof(out->line) - (size_t)n,
                 ", but it is impossible to select State Transfer donor: Resource temporarily "
                 "unavailable, until %s in the same site is Synced. For an SST from another site, "
                 "name a donor in wsrep_sst_donor",
                 awaited->name);
        return;
    }
    if (d == NULL) {
        snprintf(
            out->line + n, sizeof(out->line) - (size_t)n,
            ", but it is impossible to select State Transfer donor: %s",
            exists
                ? "Resource temporarily unavailable, since no suitable member is Synced "
                  "now; it will be tried again"
                : "no member that can be a donor has a name from this list, check wsrep_sst_donor");
        return;
    }
    r = rank_member(in, (uint32_t)found);
    snprintf(out->line + n, sizeof(out->line) - (size_t)n,
             ". Selected %d.%u (%s)(SYNCED) as donor. (%s%s%s%s%s)", found, d->segment, d->name,
             named ? "named in the list" : "any member", r.ist ? ", can serve IST" : "",
             !r.same_site     ? ", other site"
             : r.same_segment ? ", same segment"
                              : ", other segment",
             r.not_leader ? "" : ", is the leader", d->stalled ? ", is stalled" : "");
}

enum ls_rc ls_donor_choose(const struct ls_config *config, const struct ls_donor_facts *facts,
                           const struct ls_uuid *leader, const struct ls_sst_request *request,
                           struct ls_donor_choice *out)
{
    struct choice_input in = {.config = config,
                              .facts = facts,
                              .leader = leader,
                              .request = request,
                              .joiner = ls_config_find(config, &request->joiner)};
    const struct ls_member *awaited = NULL;
    bool named = false, exists = false;
    int found;

    memset(out, 0, sizeof(*out));
    if (in.joiner == NULL) {
        snprintf(out->line, sizeof(out->line),
                 "state transfer requested by %s, which is not a member (any more): ignored",
                 LS_UUID_STR(&request->joiner));
        return LS_E_NOTFOUND;
    }
    found = choose_from_list(&in, &named, &exists, &awaited);
    if (found < 0 && awaited == NULL) {
        in.takes_stalled = true;
        found = choose_from_list(&in, &named, &exists, &awaited);
    }
    explain(&in, found, named, exists, awaited, out);
    if (found < 0) {
        return exists ? LS_E_BUSY : LS_E_NOTFOUND;
    }
    out->index = (uint32_t)found;
    out->ist = can_serve_ist(&in, (uint32_t)found);
    return LS_OK;
}
