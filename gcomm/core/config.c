/* Encodes and decodes the payloads of control entries, and edits and weighs configurations. */
#include "gcomm/core/config.h"

#include "gcomm/core/engine_policy.h"

#include "gcomm/core/trust.h"
#include "wsrep/base/assert.h"

#include <string.h>

/* The version of each payload's layout; a reader accepts no other. It is raised only together with
 * the cluster format (rule 27). */
#define CONFIG_VERSION 1
#define IS_BOOTSTRAP 1
/* The flag 2 is ignored, and cannot be reused: releases up to 0.7.0 have stored it. */
#define MEMBER_NO_DATA 1
#define MEMBER_STATELESS 2
#define HAS_LINK 0x80 /* since format 3: view_seqno and previous follow the members */
#define MEMBER_READER 4
#define MEMBER_EARLY_VOTE 8
#define MEMBER_EXPECTED 16
#define HAS_MISSING 0x40 /* since format 4: the missing nodes come last */
#define MEMBER_PLACED 32 /* since format 5, also of a missing node: its place comes last */
#define PLACE_REPLICA 1
#define PLACE_STAYS 2
#define PLACE_ASKS 4
#define HAS_PRIMARY_SITE 0x20 /* since format 5: it follows the missing nodes */
#define HAS_PLAN 0x10         /* since format 5: it follows the primary site */
#define HAS_WRITER 0x08       /* since format 8: it follows the plan */
#define HAS_TRUST 0x04        /* since format 5: it comes last */
#define MEMBER_STALLED 64     /* since format 10 */
#define MISSING_VOTES 2       /* since format 10 */
#define STATE_VERSION 1
#define CUT_VERSION 1

/* The first cluster format with each field. Stored configurations of any format are decoded, and
 * encoded again for a segment's context. */
#define FORMAT_MEMBER_FLAGS 3 /* ls_member.stateless and ls_member.reader */
#define FORMAT_EARLY_VOTE 4
#define FORMAT_EXPECTED 4     /* ls_member.expected and ls_config.missing */
#define FORMAT_INCONSISTENT 5 /* LS_ABSENCE_INCONSISTENT */
#define FORMAT_REPLICAS 5     /* roles and sites */
#define FORMAT_TRUST 5
#define FORMAT_PLAN 5
#define FORMAT_WRITER 8
#define FORMAT_OTHER_ENGINES 9
#define FORMAT_TIEBREAKER 10 /* ls_missing.votes */
#define FORMAT_STALLED 10

/* Returns the member without the flags that this format lacks. */
static struct ls_member member_at_format(const struct ls_member *m, uint16_t format)
{
    struct ls_member known = *m;

    if (format < FORMAT_MEMBER_FLAGS) {
        known.stateless = 0;
        known.reader = 0;
    }
    if (format < FORMAT_EARLY_VOTE) {
        known.early_vote = 0;
    }
    if (format < FORMAT_EXPECTED) {
        known.expected = 0;
    }
    if (format < FORMAT_REPLICAS) {
        known.replica = 0;
        known.stays_replica = 0;
        known.asks_replica = 0;
        memset(known.site, 0, sizeof(known.site));
    }
    if (format < FORMAT_STALLED) {
        known.stalled = 0;
    }
    return known;
}

bool ls_site_parse(const char *text, char site[LS_SITE_SIZE])
{
    size_t length =
        strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");

    memset(site, 0, LS_SITE_SIZE);
    if (text[length] != '\0' || length >= LS_SITE_SIZE) {
        return false;
    }
    for (size_t i = 0; i < length; i++) {
        site[i] = (char)(text[i] >= 'A' && text[i] <= 'Z' ? text[i] - 'A' + 'a' : text[i]);
    }
    if (strcmp(site, LS_SITE_DEFAULT) == 0) {
        memset(site, 0, LS_SITE_SIZE);
    }
    return true;
}

const char *ls_site_name(const char *site)
{
    return site[0] != '\0' ? site : LS_SITE_DEFAULT;
}

/* A node's place is its role and its site. That of a voter in the default site is left out. */
static uint8_t place_flags(uint8_t replica, uint8_t stays, uint8_t asks)
{
    return (uint8_t)((replica ? PLACE_REPLICA : 0) | (replica && stays ? PLACE_STAYS : 0) |
                     (asks ? PLACE_ASKS : 0));
}

static bool is_placed(uint8_t flags, const char *site)
{
    return flags != 0 || site[0] != '\0';
}

static void put_place(struct ls_writer *w, uint8_t flags, const char *site)
{
    ls_put_u8(w, flags);
    ls_put_str(w, site);
}

static void get_place(struct ls_reader *r, uint8_t *replica, uint8_t *stays, uint8_t *asks,
                      char *site)
{
    uint8_t flags = ls_get_u8(r);
    char text[LS_SITE_SIZE] = "";

    *replica = (flags & PLACE_REPLICA) != 0;
    *stays = (flags & PLACE_STAYS) != 0;
    *asks = (flags & PLACE_ASKS) != 0;
    ls_get_str(r, text, sizeof(text));
    if (r->failed || flags != place_flags(*replica, *stays, *asks) || !ls_site_parse(text, site) ||
        strcmp(text, site) != 0 || !is_placed(flags, site)) {
        r->failed = true;
    }
}

bool ls_member_encode(const struct ls_member *m, struct ls_writer *w)
{
    uint8_t place = place_flags(m->replica, m->stays_replica, m->asks_replica);
    bool placed = is_placed(place, m->site);

    ls_put_bytes(w, m->id.b, sizeof(m->id.b));
    ls_put_u64(w, m->incarnation);
    ls_put_u8(w, m->role);
    ls_put_u8(w, m->state);
    ls_put_u8(w, m->weight);
    ls_put_u8(w, m->segment);
    ls_put_u8(w,
              (uint8_t)((m->no_data ? MEMBER_NO_DATA : 0) | (m->stateless ? MEMBER_STATELESS : 0) |
                        (m->reader ? MEMBER_READER : 0) | (m->early_vote ? MEMBER_EARLY_VOTE : 0) |
                        (m->expected ? MEMBER_EXPECTED : 0) | (placed ? MEMBER_PLACED : 0) |
                        (m->stalled ? MEMBER_STALLED : 0)));
    ls_put_u8(w, m->proto_app);
    ls_put_u64(w, m->joined_index);
    ls_put_str(w, m->name);
    ls_put_str(w, m->incoming);
    ls_put_str(w, m->addr);
    if (placed) {
        put_place(w, place, m->site);
    }
    return !w->failed;
}

bool ls_member_decode(struct ls_reader *r, struct ls_member *out)
{
    uint8_t flags;

    memset(out, 0, sizeof(*out));
    ls_get_bytes(r, out->id.b, sizeof(out->id.b));
    out->incarnation = ls_get_u64(r);
    out->role = ls_get_u8(r);
    out->state = ls_get_u8(r);
    out->weight = ls_get_u8(r);
    out->segment = ls_get_u8(r);
    flags = ls_get_u8(r);
    out->no_data = (flags & MEMBER_NO_DATA) != 0;
    out->stateless = (flags & MEMBER_STATELESS) != 0;
    out->reader = (flags & MEMBER_READER) != 0;
    out->early_vote = (flags & MEMBER_EARLY_VOTE) != 0;
    out->expected = (flags & MEMBER_EXPECTED) != 0;
    out->stalled = (flags & MEMBER_STALLED) != 0;
    out->proto_app = ls_get_u8(r);
    out->joined_index = ls_get_u64(r);
    ls_get_str(r, out->name, sizeof(out->name));
    ls_get_str(r, out->incoming, sizeof(out->incoming));
    ls_get_str(r, out->addr, sizeof(out->addr));
    if ((flags & MEMBER_PLACED) != 0) {
        get_place(r, &out->replica, &out->stays_replica, &out->asks_replica, out->site);
    }
    if (out->role > LS_MEMBER_VOTER || out->state > LS_NODE_ERROR ||
        (out->replica && out->role == LS_MEMBER_VOTER) ||
        (flags & ~(MEMBER_NO_DATA | MEMBER_STATELESS | MEMBER_READER | MEMBER_EARLY_VOTE |
                   MEMBER_EXPECTED | MEMBER_PLACED | MEMBER_STALLED)) != 0 ||
        ls_uuid_is_zero(&out->id)) {
        r->failed = true;
    }
    return !r->failed;
}

static void put_link(const struct ls_config *c, struct ls_writer *w)
{
    ls_put_i64(w, c->view_seqno);
    ls_put_i64(w, c->previous.view);
    ls_put_i64(w, c->previous.seqno);
    ls_put_u32(w, c->previous.count);
    ls_put_u32(w, c->previous.witness);
    ls_put_u64(w, c->previous.sum);
    ls_put_u8(w, c->previous.imported);
}

static bool get_link(struct ls_reader *r, struct ls_config *c)
{
    struct ls_view_link *link = &c->previous;

    c->view_seqno = ls_get_i64(r);
    link->view = ls_get_i64(r);
    link->seqno = ls_get_i64(r);
    link->count = ls_get_u32(r);
    link->witness = ls_get_u32(r);
    link->sum = ls_get_u64(r);
    link->imported = ls_get_u8(r);
    return !r->failed && c->view_seqno > 0 && c->view_seqno <= LS_COUNT_MAX && link->view >= 0 &&
           link->view <= LS_COUNT_MAX && link->seqno >= 0 && link->seqno < c->view_seqno &&
           link->count <= LS_MAX_MEMBERS && link->imported <= 1;
}

static void put_missing(const struct ls_config *c, struct ls_writer *w)
{
    ls_put_u32(w, c->missing_count);
    for (uint32_t i = 0; i < c->missing_count; i++) {
        const struct ls_missing *m = &c->missing[i];
        uint8_t place = place_flags(m->replica, m->stays_replica, m->asks_replica);
        bool placed = c->format >= FORMAT_REPLICAS && is_placed(place, m->site);

        ls_put_bytes(w, m->id.b, sizeof(m->id.b));
        ls_put_u8(w, m->absence);
        ls_put_u8(w, m->weight);
        ls_put_u8(w, (uint8_t)((m->no_data ? MEMBER_NO_DATA : 0) | (placed ? MEMBER_PLACED : 0) |
                               (m->votes && c->format >= FORMAT_TIEBREAKER ? MISSING_VOTES : 0)));
        ls_put_str(w, m->name);
        ls_put_str(w, m->addr);
        if (placed) {
            put_place(w, place, m->site);
        }
    }
}

static bool get_missing(struct ls_reader *r, struct ls_config *c)
{
    uint32_t count = ls_get_u32(r);
    enum ls_absence last =
        c->format >= FORMAT_INCONSISTENT ? LS_ABSENCE_INCONSISTENT : LS_ABSENCE_OUTAGE;
    uint8_t known = MEMBER_NO_DATA | (c->format >= FORMAT_REPLICAS ? MEMBER_PLACED : 0) |
                    (c->format >= FORMAT_TIEBREAKER ? MISSING_VOTES : 0);

    if (c->format < FORMAT_EXPECTED || count == 0 || count > LS_MAX_MEMBERS - c->count) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        struct ls_missing *m = &c->missing[i];

        ls_get_bytes(r, m->id.b, sizeof(m->id.b));
        m->absence = ls_get_u8(r);
        m->weight = ls_get_u8(r);
        uint8_t flags = ls_get_u8(r);
        m->no_data = (flags & MEMBER_NO_DATA) != 0;
        m->votes = (flags & MISSING_VOTES) != 0;
        ls_get_str(r, m->name, sizeof(m->name));
        ls_get_str(r, m->addr, sizeof(m->addr));
        if ((flags & MEMBER_PLACED) != 0) {
            get_place(r, &m->replica, &m->stays_replica, &m->asks_replica, m->site);
        }
        if (r->failed || m->absence == LS_ABSENCE_NONE || m->absence > last ||
            (flags & ~known) != 0 || ls_uuid_is_zero(&m->id) ||
            (m->votes && (m->replica || ls_config_find(c, &m->id) != NULL))) {
            return false;
        }
    }
    c->missing_count = count;
    return true;
}

static bool get_primary_site(struct ls_reader *r, struct ls_config *c)
{
    char site[LS_SITE_SIZE];

    ls_get_str(r, c->primary_site, sizeof(c->primary_site));
    c->takeover.seqno = ls_get_i64(r);
    c->takeover.from = ls_get_u32(r);
    return !r->failed && c->format >= FORMAT_REPLICAS && c->takeover.seqno >= 0 &&
           c->takeover.seqno <= LS_COUNT_MAX && ls_site_parse(c->primary_site, site) &&
           strcmp(c->primary_site, ls_site_name(site)) == 0;
}

static void put_plan(const struct ls_config *c, struct ls_writer *w)
{
    const struct ls_cluster_plan *plan = &c->plan;

    ls_put_u32(w, plan->version);
    ls_put_str(w, plan->writer);
    ls_put_bytes(w, plan->turn.b, sizeof(plan->turn.b));
    ls_put_u64(w, plan->turn_incarnation);
    if (c->format >= LS_FORMAT_TRANSPARENT) {
        ls_put_i64(w, plan->transparent_since);
    }
    if (c->format >= FORMAT_OTHER_ENGINES) {
        ls_put_u8(w, plan->other_engines);
    }
}

static bool get_plan(struct ls_reader *r, struct ls_config *c)
{
    struct ls_cluster_plan *plan = &c->plan;

    plan->version = ls_get_u32(r);
    ls_get_str(r, plan->writer, sizeof(plan->writer));
    ls_get_bytes(r, plan->turn.b, sizeof(plan->turn.b));
    plan->turn_incarnation = ls_get_u64(r);
    plan->transparent_since = c->format >= LS_FORMAT_TRANSPARENT ? ls_get_i64(r) : 0;
    plan->other_engines = c->format >= FORMAT_OTHER_ENGINES ? ls_get_u8(r) : 0;
    return !r->failed && c->format >= FORMAT_PLAN && plan->version != 0 &&
           plan->transparent_since >= 0 && plan->transparent_since <= LS_COUNT_MAX &&
           plan->other_engines <= LS_ENGINES_KEEP;
}

static void put_appointment(const struct ls_appointment *a, struct ls_writer *w)
{
    ls_put_u64(w, a->number);
    ls_put_bytes(w, a->id.b, sizeof(a->id.b));
    ls_put_u64(w, a->incarnation);
    ls_put_u8(w, a->reason);
    ls_put_str(w, a->name);
    ls_put_str(w, a->former);
}

static bool get_appointment(struct ls_reader *r, struct ls_config *c)
{
    struct ls_appointment *a = &c->writer;

    a->number = ls_get_u64(r);
    ls_get_bytes(r, a->id.b, sizeof(a->id.b));
    a->incarnation = ls_get_u64(r);
    a->reason = ls_get_u8(r);
    ls_get_str(r, a->name, sizeof(a->name));
    ls_get_str(r, a->former, sizeof(a->former));
    return !r->failed && c->format >= FORMAT_WRITER && a->number != 0 &&
           a->number <= (uint64_t)LS_COUNT_MAX && a->reason <= LS_MOVE_MAX;
}

bool ls_config_encode(const struct ls_config *c, struct ls_writer *w)
{
    bool has_trust = c->format >= FORMAT_TRUST && !ls_trust_is_empty(&c->trust);
    bool has_site = c->format >= FORMAT_REPLICAS && c->primary_site[0] != '\0';
    bool has_plan = c->format >= FORMAT_PLAN && c->plan.version != 0;
    bool has_writer = c->format >= FORMAT_WRITER && c->writer.number != 0;

    ls_put_u8(w, CONFIG_VERSION);
    ls_put_bytes(w, c->group.b, sizeof(c->group.b));
    ls_put_u64(w, c->epoch);
    ls_put_bytes(w, c->epoch_id.b, sizeof(c->epoch_id.b));
    ls_put_i64(w, c->view);
    ls_put_u8(w, c->is_view);
    ls_put_u8(w,
              (uint8_t)((c->is_bootstrap ? IS_BOOTSTRAP : 0) | (c->view_seqno != 0 ? HAS_LINK : 0) |
                        (has_trust ? HAS_TRUST : 0) | (c->missing_count > 0 ? HAS_MISSING : 0) |
                        (has_site ? HAS_PRIMARY_SITE : 0) | (has_plan ? HAS_PLAN : 0) |
                        (has_writer ? HAS_WRITER : 0)));
    ls_put_u16(w, c->format);
    ls_put_u32(w, c->count);
    for (uint32_t i = 0; i < c->count; i++) {
        struct ls_member m = member_at_format(&c->members[i], c->format);

        ls_member_encode(&m, w);
    }
    if (c->view_seqno != 0) {
        put_link(c, w);
    }
    if (c->missing_count > 0) {
        put_missing(c, w);
    }
    if (has_site) {
        ls_put_str(w, c->primary_site);
        ls_put_i64(w, c->takeover.seqno);
        ls_put_u32(w, c->takeover.from);
    }
    if (has_plan) {
        put_plan(c, w);
    }
    if (has_writer) {
        put_appointment(&c->writer, w);
    }
    if (has_trust) {
        ls_trust_encode(&c->trust, w);
    }
    return !w->failed;
}

/* A node that skipped such a record would decide differently from the nodes that understand it. */
static enum ls_rc newer(uint32_t version, uint32_t known, struct ls_error *err)
{
    return ls_error_set(err, LS_E_VERSION,
                        "the cluster writes records of version %u, this node supports up to %u. "
                        "Upgrade Lockstep on this node",
                        version, known);
}

enum ls_rc ls_config_decode(const void *data, size_t size, struct ls_config *out,
                            struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t version = ls_get_u8(&r);
    uint8_t flags;

    memset(out, 0, sizeof(*out));
    if (!r.failed && version != CONFIG_VERSION) {
        return newer(version, CONFIG_VERSION, err);
    }
    ls_get_bytes(&r, out->group.b, sizeof(out->group.b));
    out->epoch = ls_get_u64(&r);
    ls_get_bytes(&r, out->epoch_id.b, sizeof(out->epoch_id.b));
    out->view = ls_get_i64(&r);
    out->is_view = ls_get_u8(&r);
    flags = ls_get_u8(&r);
    out->is_bootstrap = (flags & IS_BOOTSTRAP) != 0;
    out->format = ls_get_u16(&r);
    out->count = ls_get_u32(&r);
    if (!r.failed && out->format > LS_RECORD_FORMAT) {
        out->count = 0;
        return newer(out->format, LS_RECORD_FORMAT, err);
    }
    if (r.failed || out->count > LS_MAX_MEMBERS || out->epoch > (uint64_t)LS_COUNT_MAX ||
        out->view < 0 || out->view > LS_COUNT_MAX) {
        out->count = 0;
        return ls_error_set(err, LS_E_CORRUPT,
                            "configuration record is truncated, too large or invalid");
    }
    for (uint32_t i = 0; i < out->count; i++) {
        if (!ls_member_decode(&r, &out->members[i])) {
            return ls_error_set(err, LS_E_CORRUPT, "configuration record: member %u is corrupt", i);
        }
        if (i > 0 && ls_uuid_compare(&out->members[i - 1].id, &out->members[i].id) >= 0) {
            return ls_error_set(err, LS_E_CORRUPT, "configuration record: members out of order");
        }
    }
    if ((flags & HAS_LINK) != 0 && !get_link(&r, out)) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "configuration record: the link to the previous view is corrupt");
    }
    if ((flags & HAS_MISSING) != 0 && !get_missing(&r, out)) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "configuration record: the list of missing nodes is corrupt");
    }
    if ((flags & HAS_PRIMARY_SITE) != 0 && !get_primary_site(&r, out)) {
        return ls_error_set(err, LS_E_CORRUPT, "configuration record: the primary site is corrupt");
    }
    if ((flags & HAS_PLAN) != 0 && !get_plan(&r, out)) {
        return ls_error_set(err, LS_E_CORRUPT, "configuration record: the plan is corrupt");
    }
    if ((flags & HAS_WRITER) != 0 && !get_appointment(&r, out)) {
        return ls_error_set(err, LS_E_CORRUPT, "configuration record: the writer is corrupt");
    }
    if ((flags & HAS_TRUST) != 0 &&
        (out->format < FORMAT_TRUST || !ls_trust_decode(&r, &out->trust))) {
        return ls_error_set(err, LS_E_CORRUPT, "configuration record: the keys are corrupt");
    }
    if (ls_reader_left(&r) != 0) {
        return ls_error_set(err, LS_E_CORRUPT, "configuration record has trailing bytes");
    }
    return LS_OK;
}

bool ls_member_state_encode(const struct ls_member_state *s, struct ls_writer *w)
{
    ls_put_u8(w, STATE_VERSION);
    ls_put_bytes(w, s->id.b, sizeof(s->id.b));
    ls_put_u64(w, s->incarnation);
    ls_put_u8(w, s->state);
    ls_put_u8(w, s->desynced);
    ls_put_i64(w, s->seqno);
    return !w->failed;
}

enum ls_rc ls_member_state_decode(const void *data, size_t size, struct ls_member_state *out,
                                  struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t version = ls_get_u8(&r);

    memset(out, 0, sizeof(*out));
    ls_get_bytes(&r, out->id.b, sizeof(out->id.b));
    out->incarnation = ls_get_u64(&r);
    out->state = ls_get_u8(&r);
    out->desynced = ls_get_u8(&r);
    out->seqno = ls_get_i64(&r);
    if (r.failed || version != STATE_VERSION || out->state > LS_NODE_ERROR ||
        ls_reader_left(&r) != 0) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "member state record is corrupt or of unknown version %u", version);
    }
    return LS_OK;
}

bool ls_cut_encode(int64_t cut, struct ls_writer *w)
{
    ls_put_u8(w, CUT_VERSION);
    ls_put_i64(w, cut);
    return !w->failed;
}

enum ls_rc ls_cut_decode(const void *data, size_t size, int64_t *out, struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t version = ls_get_u8(&r);

    *out = ls_get_i64(&r);
    if (r.failed || version != CUT_VERSION || *out < 0 || ls_reader_left(&r) != 0) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "commit cut record is corrupt or of unknown version %u", version);
    }
    return LS_OK;
}

int ls_config_index_of(const struct ls_config *c, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < c->count; i++) {
        if (ls_uuid_equal(&c->members[i].id, id)) {
            return (int)i;
        }
    }
    return -1;
}

const struct ls_member *ls_config_find(const struct ls_config *c, const struct ls_uuid *id)
{
    int i = ls_config_index_of(c, id);
    return i < 0 ? NULL : &c->members[i];
}

bool ls_config_add(struct ls_config *c, const struct ls_member *m)
{
    uint32_t at = 0;

    if (c->count >= LS_MAX_MEMBERS) {
        return false;
    }
    while (at < c->count && ls_uuid_compare(&c->members[at].id, &m->id) < 0) {
        at++;
    }
    if (at < c->count && ls_uuid_equal(&c->members[at].id, &m->id)) {
        return false;
    }
    memmove(&c->members[at + 1], &c->members[at], (c->count - at) * sizeof(c->members[0]));
    c->members[at] = *m;
    c->count++;
    return true;
}

bool ls_config_remove(struct ls_config *c, const struct ls_uuid *id)
{
    int at = ls_config_index_of(c, id);

    if (at < 0) {
        return false;
    }
    c->count--;
    memmove(&c->members[at], &c->members[at + 1],
            (c->count - (uint32_t)at) * sizeof(c->members[0]));
    memset(&c->members[c->count], 0, sizeof(c->members[0]));
    return true;
}

bool ls_config_is_replica(const struct ls_config *c, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < c->count; i++) {
        if (c->members[i].replica && ls_uuid_equal(&c->members[i].id, id)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        if (c->missing[i].replica && ls_uuid_equal(&c->missing[i].id, id)) {
            return true;
        }
    }
    return false;
}

bool ls_config_names_replica(const struct ls_config *c, const char *name)
{
    for (uint32_t i = 0; i < c->count; i++) {
        if (c->members[i].replica && strcmp(c->members[i].name, name) == 0) {
            return true;
        }
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        if (c->missing[i].replica && strcmp(c->missing[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

uint32_t ls_config_count_without_replicas(const struct ls_config *c)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        count += !c->members[i].replica;
    }
    return count;
}

uint32_t ls_config_databases(const struct ls_config *c)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        count += !c->members[i].no_data && !c->members[i].replica;
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        count += !c->missing[i].no_data && !c->missing[i].replica;
    }
    return count;
}

uint32_t ls_config_weight(const struct ls_config *c)
{
    uint32_t sum = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        if (c->members[i].role == LS_MEMBER_VOTER) {
            sum += c->members[i].weight;
        }
    }
    return sum;
}

uint32_t ls_member_votes(const struct ls_member *m, uint32_t weight)
{
    if (m->role != LS_MEMBER_VOTER) {
        return 0;
    }
    return weight > 0 ? m->weight : 1;
}

uint32_t ls_config_votes(const struct ls_config *c)
{
    uint32_t weight = ls_config_weight(c);
    uint32_t sum = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        sum += ls_member_votes(&c->members[i], weight);
    }
    return sum;
}

const struct ls_missing *ls_config_tiebreaker(const struct ls_config *c)
{
    for (uint32_t i = c->missing_count; i-- > 0;) {
        if (c->missing[i].votes) {
            const uint32_t votes = ls_config_votes(c);

            return votes > 0 && votes % 2 == 0 ? &c->missing[i] : NULL;
        }
    }
    return NULL;
}

bool ls_config_is_tiebreaker(const struct ls_config *c, const struct ls_uuid *id)
{
    const struct ls_missing *t = ls_config_tiebreaker(c);

    return t != NULL && ls_uuid_equal(&t->id, id);
}

uint64_t ls_epoch_rank(uint64_t epoch, const struct ls_uuid *epoch_id)
{
    struct ls_reader r = ls_reader_init(epoch_id->b, LS_EPOCH_FAMILY_BYTES);

    return (uint64_t)ls_get_u32(&r) << 32 | (uint32_t)(epoch / LS_EPOCH_LEAP);
}

bool ls_rank_supersedes(uint64_t a, uint64_t b)
{
    return a >> 32 == b >> 32 && a > b;
}

const char *ls_node_state_text(uint8_t state)
{
    static const char *const names[] = {"Undefined", "Joining", "Donor/Desynced",
                                        "Joined",    "Synced",  "Error"};
    return state < sizeof(names) / sizeof(names[0]) ? names[state] : "Undefined";
}

const char *ls_node_state_name(enum ls_node_state s)
{
    static const char *const names[] = {"UNDEFINED", "JOINER", "DONOR",
                                        "JOINED",    "SYNCED", "ERROR"};
    return (unsigned)s < sizeof(names) / sizeof(names[0]) ? names[s] : "UNKNOWN";
}
