/* Decides which peers count; see start_peers.h. */
#include "gcomm/core/start_peers.h"

#include "gcomm/core/expected.h"

#include <string.h>

constexpr int64_t OWN_PATIENCE_US =
    15'000'000; /* a peer that has said that it is primary may be frozen */
constexpr int64_t PRECEDENCE_US = 5000000; /* for another cluster to try its list and elect */
constexpr int64_t ORIGINALS_US = 30000000; /* for listed nodes that start after this one */

/* ---- the members in the log (rule 34) ---- */

static void inherit(struct ls_start_peers *s, const struct ls_config *config)
{
    s->inherited_count = 0;
    for (uint32_t i = 0; i < config->count && !s->remembers; i++) {
        if (!ls_uuid_equal(&config->members[i].id, &s->self)) {
            s->inherited[s->inherited_count].id = config->members[i].id;
            s->inherited[s->inherited_count++].incarnation = config->members[i].incarnation;
        }
    }
}

/* m may be NULL. */
static bool counts(const struct ls_start_peers *s, const struct ls_member *m)
{
    for (uint32_t i = 0; m != NULL && i < s->inherited_count; i++) {
        if (ls_uuid_equal(&s->inherited[i].id, &m->id) &&
            s->inherited[i].incarnation == m->incarnation) {
            return false;
        }
    }
    return m != NULL;
}

void ls_start_peers_init(struct ls_start_peers *s, const struct ls_start_evidence *ev,
                         const struct ls_start_plan *plan, const struct ls_uuid *self,
                         const struct ls_config *config)
{
    *s = (struct ls_start_peers){
        .self = *self,
        .remembers = plan->remembers,
        .falls_back = plan->in_place && !plan->remembers && !ev->bootstrap,
        .follows = ls_start_is_given_up(ev),
        .group = ev->files.member_group,
        .epoch_id = ev->files.member_epoch,
        .met_before = ev->files.met,
    };
    if (plan->in_place && plan->remembers) {
        s->met = s->met_before;
    }
    inherit(s, config);
    s->inherits = s->inherited_count > 0;
}

static void fall_back(struct ls_start_peers *s)
{
    s->falls_back = false;
    s->remembers = true;
    s->inherited_count = 0;
    s->met = s->met_before;
}

/* A cluster that has resumed from cloned disks has members of the original for some seconds. The
 * members that run are found by gossip. */
void ls_start_peers_welcomed(struct ls_start_peers *s, const struct ls_config *config,
                             uint64_t joined_index)
{
    if (s->welcomed) {
        return;
    }
    if (s->falls_back && ls_uuid_equal(&config->epoch_id, &s->epoch_id)) {
        fall_back(s);
    }
    s->falls_back = s->follows = false;
    s->welcomed = true;
    s->joined_index = joined_index;
    inherit(s, config);
}

static bool is_in_epoch(const struct ls_start_peer *p, const struct ls_uuid *group,
                        const struct ls_uuid *epoch_id)
{
    return !ls_uuid_is_zero(&p->epoch_id) && ls_uuid_equal(&p->group, group) &&
           ls_uuid_equal(&p->epoch_id, epoch_id);
}

/* A clone of a member's disk keeps its id. Once it is bootstrapped, only its address tells it from
 * that member in a later epoch. */
static bool may_be_clone(const struct ls_config *config, const struct ls_start_peer *p)
{
    const struct ls_member *m = ls_config_find(config, &p->id);

    return m != NULL && m->addr[0] != '\0' && !ls_uuid_equal(&p->epoch_id, &config->epoch_id) &&
           strcmp(m->addr, p->addr) != 0;
}

/* A member keeps its id when it joins another cluster. A site that has taken over (rule 50) is
 * often missing by the time that the old one meets it, or rebuilt at the same addresses. */
static bool vouches(const struct ls_start_peers *s, const struct ls_start_scene *now,
                    const struct ls_start_peer *p)
{
    const struct ls_config *config = now->config;
    bool took_over = now->superseded && (s->remembers || s->welcomed) &&
                     (ls_expected_find(config, &p->id) != NULL ||
                      (p->primary && ls_start_peers_is_own_address(s, config, p)));

    if (s->follows && p->primary && ls_start_peers_is_own_address(s, config, p)) {
        return true;
    }
    return p->listed || (((counts(s, ls_config_find(config, &p->id)) && !may_be_clone(config, p)) ||
                          took_over) &&
                         ls_uuid_equal(&p->group, &config->group));
}

/* A cluster's name proves nothing, and neither does its state UUID, which a bootstrapped copy
 * keeps. An epoch's id is random. */
bool ls_start_peers_leads_to(const struct ls_start_peers *s, const struct ls_start_scene *now,
                             const struct ls_start_peer *peer)
{
    const struct ls_config *c = now->config;
    bool leads = vouches(s, now, peer);

    if (s->remembers || s->welcomed) {
        leads = leads || (c->count > 0 ? is_in_epoch(peer, &c->group, &c->epoch_id)
                                       : is_in_epoch(peer, &s->group, &s->epoch_id));
    }
    for (size_t i = 0; i < now->count && !leads; i++) {
        const struct ls_start_peer *p = &now->peers[i];
        leads = vouches(s, now, p) && is_in_epoch(peer, &p->group, &p->epoch_id);
    }
    return leads;
}

/* Such a node has no component to look for. If it waited, it would elect itself meanwhile, and
 * serve beside the component that it has found. */
static bool is_only_member(const struct ls_start_peers *s, const struct ls_config *c)
{
    return c->count == 1 && ls_uuid_equal(&c->members[0].id, &s->self);
}

/* A primary member that is neither listed nor at its address has moved, or is a clone. */
static bool is_displaced(const struct ls_config *config, const struct ls_start_peer *p)
{
    const struct ls_member *m = ls_config_find(config, &p->id);

    return p->primary && !p->listed && m != NULL && m->addr[0] != '\0' &&
           strcmp(m->addr, p->addr) != 0;
}

/* Clones dial their originals' addresses. So a starting node does not ask such a peer before the
 * listed nodes have had their time, unless one of them is in a primary component. */
static bool awaits_originals(const struct ls_start_peers *s, const struct ls_start_scene *now,
                             const struct ls_start_peer *peer)
{
    bool awaits = !s->welcomed && now->waiting_us < ORIGINALS_US && is_displaced(now->config, peer);

    for (size_t i = 0; i < now->count && awaits; i++) {
        awaits = !(now->peers[i].up && now->peers[i].listed && now->peers[i].primary);
    }
    return awaits;
}

bool ls_start_peers_may_ask(const struct ls_start_peers *s, const struct ls_start_scene *now,
                            const struct ls_start_peer *peer)
{
    const struct ls_config *c = now->config;
    bool own_runs = false;

    if (!ls_start_peers_leads_to(s, now, peer) || awaits_originals(s, now, peer)) {
        return false;
    }
    if (c->count == 0 || now->superseded || is_only_member(s, c) ||
        is_in_epoch(peer, &c->group, &c->epoch_id)) {
        return true;
    }
    for (size_t i = 0; i < now->count && now->waiting_us < OWN_PATIENCE_US; i++) {
        const struct ls_start_peer *p = &now->peers[i];
        own_runs = own_runs || (p->up && p->primary && is_in_epoch(p, &c->group, &c->epoch_id) &&
                                ls_start_peers_leads_to(s, now, p));
    }
    return now->list_tried && !own_runs;
}

bool ls_start_peers_awaits_other(const struct ls_start_peers *s, const struct ls_start_scene *now,
                                 const struct ls_config *lacking)
{
    bool other = !now->list_tried;

    for (size_t i = 0; i < now->count && now->waiting_us < OWN_PATIENCE_US; i++) {
        const struct ls_start_peer *p = &now->peers[i];
        const struct ls_member *m = ls_config_find(lacking, &p->id);

        other = other || (p->up && p->primary && ls_uuid_equal(&p->group, &lacking->group) &&
                          (m == NULL || m->incarnation != p->incarnation));
    }
    return other && !now->superseded && !is_only_member(s, now->config);
}

bool ls_start_peers_is_wary(const struct ls_start_peers *s)
{
    return s->inherits && !s->remembers && !s->welcomed;
}

static const struct ls_start_peer *connected(const struct ls_start_scene *now,
                                             const struct ls_uuid *id, uint64_t incarnation)
{
    for (size_t i = 0; i < now->count; i++) {
        const struct ls_start_peer *p = &now->peers[i];
        if (p->up && p->incarnation == incarnation && ls_uuid_equal(&p->id, id)) {
            return p;
        }
    }
    return NULL;
}

static bool confirm_inherited(struct ls_start_peers *s, const struct ls_start_scene *now)
{
    uint32_t before = s->inherited_count;

    for (uint32_t i = s->inherited_count; i-- > 0;) {
        const struct ls_member *m = ls_config_find(now->config, &s->inherited[i].id);
        /* The same process: its address in the log is the one that it has. */
        const struct ls_start_peer *p =
            connected(now, &s->inherited[i].id, s->inherited[i].incarnation);

        if ((s->welcomed && (m == NULL || counts(s, m))) ||
            (p != NULL && ls_start_peers_leads_to(s, now, p))) {
            s->inherited[i] = s->inherited[--s->inherited_count];
        }
    }
    return s->inherited_count != before;
}

/* The operator has pointed this node at a cluster that runs, and is not the one of its log. */
static bool is_redirected(const struct ls_start_peers *s, const struct ls_start_scene *now)
{
    bool redirected = false;

    for (size_t i = 0; i < now->count; i++) {
        const struct ls_start_peer *p = &now->peers[i];
        redirected = redirected ||
                     (p->up && p->listed && p->primary && !is_in_epoch(p, &s->group, &s->epoch_id));
    }
    return redirected;
}

bool ls_start_peers_is_settled(const struct ls_start_peers *s, uint64_t last_index)
{
    return s->welcomed && s->inherited_count == 0 &&
           (!s->inherits || last_index >= s->joined_index);
}

/* ---- the missing nodes (rule 53) ----
 *
 * A node that was down while all its peers were replaced can only be dialled. But the missing nodes
 * of a cluster that was made from a copy are the original's members. So an address is dialled only
 * if this node has met a member there, or a member says that it dials it. */

uint32_t ls_start_address_hash(const char *address)
{
    uint32_t hash = (uint32_t)ls_hash64(address, strlen(address));

    return hash != 0 ? hash : 1;
}

static bool has_met(const struct ls_start_met *met, uint32_t address)
{
    for (uint32_t i = 0; i < LS_MAX_MEMBERS && met->addresses[i] != 0; i++) {
        if (met->addresses[i] == address) {
            return true;
        }
    }
    return false;
}

static bool is_dialled(const struct ls_start_peers *s, const struct ls_missing *m)
{
    return m->addr[0] != '\0' && m->absence != LS_ABSENCE_EVICTED &&
           has_met(&s->met, ls_start_address_hash(m->addr));
}

/* Keeps them in descending order, so that equal sets have equal bytes. */
static void add_met(struct ls_start_met *met, uint32_t address)
{
    if (has_met(met, address)) {
        return;
    }
    for (uint32_t i = 0; i < LS_MAX_MEMBERS; i++) {
        uint32_t lower = met->addresses[i] < address ? met->addresses[i] : address;

        met->addresses[i] = met->addresses[i] < address ? address : met->addresses[i];
        address = lower;
    }
}

static bool update_met(struct ls_start_peers *s, const struct ls_start_scene *now)
{
    const struct ls_config *c = now->config;
    struct ls_start_met next = {};

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        uint32_t address = ls_start_address_hash(m->addr);

        if (has_met(&s->met, address) ||
            (counts(s, m) && connected(now, &m->id, m->incarnation) != NULL)) {
            add_met(&next, address);
        }
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        uint32_t address = ls_start_address_hash(c->missing[i].addr);

        if (has_met(&s->met, address)) {
            add_met(&next, address);
        }
    }
    bool changed = memcmp(&next, &s->met, sizeof(next)) != 0;
    s->met = next;
    return changed;
}

bool ls_start_peers_told(struct ls_start_peers *s, const struct ls_config *config,
                         const struct ls_uuid *from, uint32_t address)
{
    if (!s->welcomed || !counts(s, ls_config_find(config, from)) || has_met(&s->met, address)) {
        return false;
    }
    for (uint32_t i = 0; i < config->missing_count; i++) {
        if (ls_start_address_hash(config->missing[i].addr) == address) {
            add_met(&s->met, address);
            return true;
        }
    }
    return false;
}

/* ---- another cluster of this name (rule 74) ---- */

bool ls_start_peers_is_own_address(const struct ls_start_peers *s, const struct ls_config *config,
                                   const struct ls_start_peer *peer)
{
    bool own = peer->listed;

    for (uint32_t i = 0; i < config->count && !own; i++) {
        const struct ls_member *m = &config->members[i];

        own = counts(s, m) && m->addr[0] != '\0' && strcmp(m->addr, peer->addr) == 0 &&
              !ls_uuid_equal(&m->id, &s->self);
    }
    for (uint32_t i = 0; i < config->missing_count && !own; i++) {
        own =
            is_dialled(s, &config->missing[i]) && strcmp(config->missing[i].addr, peer->addr) == 0;
    }
    return own;
}

static bool answers(const struct ls_start_peer *p)
{
    return p->up && !p->silent && !ls_uuid_is_zero(&p->group);
}

/* A node may always help the primary component that it belongs to. */
static bool own_component_runs(const struct ls_start_scene *now)
{
    bool runs = false;

    for (size_t i = 0; i < now->count; i++) {
        const struct ls_start_peer *p = &now->peers[i];

        runs = runs || (answers(p) && p->primary &&
                        is_in_epoch(p, &now->config->group, &now->config->epoch_id));
    }
    return runs;
}

const struct ls_start_peer *ls_start_peers_rival(const struct ls_start_peers *s,
                                                 const struct ls_start_scene *now)
{
    if (now->config->count == 0 || own_component_runs(now)) {
        return NULL;
    }
    for (size_t i = 0; i < now->count; i++) {
        const struct ls_start_peer *p = &now->peers[i];

        if (answers(p) && p->primary && ls_start_peers_is_own_address(s, now->config, p)) {
            return p;
        }
    }
    return NULL;
}

/* Two clusters that start together would each find the other without a primary component. The one
 * with the lower state UUID goes first, but may have no quorum. Rule 17 orders the epochs of one.
 */
static bool gives_precedence(const struct ls_start_peers *s, const struct ls_start_scene *now)
{
    bool gives = false;

    for (size_t i = 0; i < now->count; i++) {
        const struct ls_start_peer *p = &now->peers[i];

        gives = gives || (answers(p) && p->known_us < PRECEDENCE_US &&
                          ls_uuid_compare(&p->group, &now->config->group) < 0 &&
                          ls_start_peers_is_own_address(s, now->config, p));
    }
    return gives;
}

bool ls_start_peers_abstains(const struct ls_start_peers *s, const struct ls_start_scene *now)
{
    return !own_component_runs(now) &&
           (!(now->list_tried || s->welcomed) || ls_start_peers_rival(s, now) != NULL ||
            (s->has_met_rival && !now->was_primary) || gives_precedence(s, now));
}

/* ---- all ---- */

bool ls_start_peers_update(struct ls_start_peers *s, const struct ls_start_scene *now)
{
    bool changed = s->falls_back && now->list_tried && !is_redirected(s, now);
    const struct ls_start_peer *rival = ls_start_peers_rival(s, now);

    /* A restored node that falls silent may only be restarting. */
    s->has_met_rival = s->has_met_rival || (rival != NULL && !now->was_primary &&
                                            !ls_uuid_equal(&rival->group, &now->config->group));
    if (changed) {
        fall_back(s);
    }
    changed = confirm_inherited(s, now) || changed;
    return (s->welcomed && update_met(s, now)) || changed;
}

void ls_start_peers_filter(const struct ls_start_peers *s, struct ls_config *config)
{
    for (uint32_t i = 0; i < config->count; i++) {
        if (!counts(s, &config->members[i])) {
            config->members[i].addr[0] = '\0';
        }
    }
    for (uint32_t i = 0; i < config->missing_count; i++) {
        struct ls_missing *m = &config->missing[i];

        if (!is_dialled(s, m)) {
            m->addr[0] = '\0';
        }
    }
}
