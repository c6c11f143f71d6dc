/* Encodes, reads and follows the records of a schema change; see change_rule.h. */
#include "plugin/records/change_rule.h"

#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

#define VERSION 1
#define VERSION_SETTLES 2
#define NOTE_BYTES "0123456789abcdefghijklmnopqrstuvwxyz:."

bool ls_change_encode(const struct ls_change_record *r, struct ls_writer *w)
{
    ls_put_u8(w, r->settles ? VERSION_SETTLES : VERSION);
    ls_put_u8(w, (uint8_t)r->kind);
    ls_put_u8(w, r->fenced);
    ls_put_u8(w, (uint8_t)r->count);
    for (size_t i = 0; i < r->count; i++) {
        ls_put_bytes(w, r->members[i].id.b, sizeof(r->members[i].id.b));
        ls_put_u64(w, r->members[i].incarnation);
        if (r->settles) {
            ls_put_u8(w, (uint8_t)r->members[i].table);
        }
    }
    ls_put_i64(w, r->seqno);
    ls_put_u16(w, (uint16_t)strlen(r->note));
    ls_put_bytes(w, r->note, strlen(r->note));
    ls_put_u16(w, (uint16_t)r->names_size);
    ls_put_bytes(w, r->names, r->names_size);
    ls_put_u16(w, (uint16_t)r->statement_size);
    ls_put_bytes(w, r->statement, r->statement_size);
    return !w->failed;
}

/* Whole pairs of names, none of them empty; at least one unless the record is an end of version
 * 1. */
static bool has_valid_texts(const struct ls_change_record *r)
{
    size_t names = 0;

    for (size_t i = 0; i < r->names_size; i++) {
        if (r->names[i] == '\0' && (i == 0 || r->names[i - 1] == '\0')) {
            return false;
        }
        names += r->names[i] == '\0';
    }
    return r->note[strspn(r->note, NOTE_BYTES)] == '\0' && names % 2 == 0 &&
           (r->names_size == 0 ? ls_change_is_end(r->kind) && !r->settles
                               : r->names[r->names_size - 1] == '\0');
}

bool ls_change_decode(const void *data, size_t size, struct ls_change_record *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t version = ls_get_u8(&r), kind = ls_get_u8(&r);

    memset(out, 0, sizeof(*out));
    out->fenced = ls_get_u8(&r) != 0;
    out->count = ls_get_u8(&r);
    out->settles = version == VERSION_SETTLES;
    if ((version != VERSION && !out->settles) || kind < LS_CHANGE_BEGIN ||
        kind > LS_CHANGE_ORPHANED || out->count > LS_MAX_MEMBERS) {
        return false;
    }
    out->kind = (enum ls_change_record_kind)kind;
    for (size_t i = 0; i < out->count; i++) {
        ls_get_bytes(&r, out->members[i].id.b, sizeof(out->members[i].id.b));
        out->members[i].incarnation = ls_get_u64(&r);
        uint8_t table = out->settles ? ls_get_u8(&r) : LS_CHANGE_TABLE_UNKNOWN;
        if (table > LS_CHANGE_TABLE_WRONG) {
            return false;
        }
        out->members[i].table = (enum ls_change_table)table;
    }
    out->seqno = ls_get_i64(&r);
    size_t note_size = ls_get_u16(&r);
    if (note_size >= sizeof(out->note)) {
        return false;
    }
    ls_get_bytes(&r, out->note, note_size);
    out->names_size = ls_get_u16(&r);
    if (out->names_size > sizeof(out->names)) {
        return false;
    }
    ls_get_bytes(&r, out->names, out->names_size);
    out->statement_size = ls_get_u16(&r);
    if (out->statement_size > sizeof(out->statement)) {
        return false;
    }
    ls_get_bytes(&r, out->statement, out->statement_size);
    return !r.failed && ls_reader_left(&r) == 0 && has_valid_texts(out);
}

/* Copies the next word, and consumes its comma. */
static bool take_word(const char **text, char *word, size_t size)
{
    size_t length = strcspn(*text, ",");

    if (length == 0 || length >= size) {
        return false;
    }
    memcpy(word, *text, length);
    word[length] = '\0';
    *text += length + ((*text)[length] == ',');
    return true;
}

/* The same for bytes in hexadecimal, of which there may be none. */
static bool take_bytes(const char **text, char *bytes, size_t most, size_t *size)
{
    const char *at = *text;
    size_t digits = strcspn(at, ",");

    if (digits != strspn(at, "0123456789abcdef") || digits % 2 != 0 || digits / 2 > most) {
        return false;
    }
    *size = digits / 2;
    *text = at + digits + (at[digits] == ',');
    return ls_text_from_hex(at, bytes, *size);
}

static bool parse_begin(const char *text, struct ls_change_record *out)
{
    out->kind = LS_CHANGE_BEGIN;
    return take_word(&text, out->note, sizeof(out->note)) &&
           take_bytes(&text, out->names, sizeof(out->names), &out->names_size) &&
           take_bytes(&text, out->statement, sizeof(out->statement), &out->statement_size) &&
           *text == '\0' && has_valid_texts(out);
}

static bool parse_end(const char *text, struct ls_change_record *out)
{
    char word[LS_UUID_STR_SIZE], *rest = NULL;

    if (!take_word(&text, word, sizeof(word))) {
        return false;
    }
    out->seqno = strtoll(word, &rest, 10);
    if (*rest != '\0' || out->seqno <= 0) {
        return false;
    }
    while (*text != '\0') {
        bool wrong = *text == '-';
        text += wrong;
        if (out->count == LS_MAX_MEMBERS || !take_word(&text, word, sizeof(word)) ||
            !ls_uuid_parse(word, &out->members[out->count].id)) {
            return false;
        }
        out->members[out->count++].table = wrong ? LS_CHANGE_TABLE_WRONG : LS_CHANGE_TABLE_UNKNOWN;
    }
    return out->count > 0;
}

bool ls_change_parse(const char *text, struct ls_change_record *out)
{
    char verb[16];

    memset(out, 0, sizeof(*out));
    if (!take_word(&text, verb, sizeof(verb))) {
        return false;
    }
    out->fenced = strcmp(verb, "fenced") == 0;
    if (out->fenced || strcmp(verb, "online") == 0) {
        return parse_begin(text, out);
    }
    out->kind = strcmp(verb, "made") == 0 ? LS_CHANGE_MADE : LS_CHANGE_NOT_MADE;
    return (out->kind == LS_CHANGE_MADE || strcmp(verb, "not_made") == 0) && parse_end(text, out);
}

bool ls_change_parse_start(const char *text, struct ls_change_record *out)
{
    char *rest = NULL;

    memset(out, 0, sizeof(*out));
    if (!parse_begin(text, out)) {
        return false;
    }
    out->seqno = strtoll(out->note, &rest, 10);
    return *rest == '\0' && out->seqno > 0;
}

bool ls_change_next_table(const struct ls_change_record *r, size_t *at, const char **db,
                          const char **table)
{
    if (*at >= r->names_size) {
        return false;
    }
    *db = r->names + *at;
    *table = *db + strlen(*db) + 1;
    *at = (size_t)(*table - r->names) + strlen(*table) + 1;
    return true;
}

static bool equals(const char *name, struct ls_piece piece)
{
    return strlen(name) == piece.len && memcmp(name, piece.data, piece.len) == 0;
}

bool ls_change_names_table(const struct ls_change_record *r, struct ls_piece db,
                           struct ls_piece table)
{
    const char *named_db, *named_table;

    for (size_t at = 0; ls_change_next_table(r, &at, &named_db, &named_table);) {
        if (equals(named_table, table) && equals(named_db, db)) {
            return true;
        }
    }
    return false;
}

static const struct ls_change_member *find(const struct ls_change_record *r,
                                           const struct ls_uuid *id)
{
    for (size_t i = 0; i < r->count; i++) {
        if (ls_uuid_equal(&r->members[i].id, id)) {
            return &r->members[i];
        }
    }
    return NULL;
}

/* A node that is OUT at an end has a backup from the middle of the change. */
static bool is_excluded(const struct ls_change_state *s, const struct ls_change_member *listed)
{
    return s->role == LS_CHANGE_OUT || (listed != NULL && listed->table == LS_CHANGE_TABLE_WRONG);
}

bool ls_change_needs_table(const struct ls_change_state *s, const struct ls_change_record *r,
                           const struct ls_change_member *self)
{
    return r->settles && ls_change_is_end(r->kind) && s->touched && find(r, &self->id) == NULL;
}

static enum ls_change_verdict judge(const struct ls_change_state *s,
                                    const struct ls_change_record *end,
                                    const struct ls_change_member *self)
{
    const struct ls_change_member *listed = find(end, &self->id);
    enum ls_change_table own = !s->touched    ? LS_CHANGE_TABLE_OLD
                               : end->settles ? self->table
                                              : LS_CHANGE_TABLE_UNKNOWN;

    if (is_excluded(s, listed)) {
        return LS_CHANGE_LEAVES;
    }
    if (end->kind != LS_CHANGE_MADE) {
        bool unchanged = end->kind == LS_CHANGE_NOT_MADE && own == LS_CHANGE_TABLE_OLD;
        return listed != NULL || unchanged ? LS_CHANGE_STAYS : LS_CHANGE_LEAVES;
    }
    if ((listed != NULL && s->touched) || own == LS_CHANGE_TABLE_NEW) {
        return LS_CHANGE_STAYS;
    }
    return end->settles && own == LS_CHANGE_TABLE_OLD ? LS_CHANGE_EXECUTES : LS_CHANGE_LEAVES;
}

enum ls_change_verdict ls_change_step(struct ls_change_state *s, const struct ls_change_record *r,
                                      const struct ls_change_member *self, bool passed)
{
    const struct ls_change_member *me = find(r, &self->id);
    enum ls_change_verdict verdict = LS_CHANGE_STAYS;

    if (passed) {
        return verdict;
    }
    if (ls_change_is_end(r->kind)) {
        verdict = judge(s, r, self);
        *s = verdict == LS_CHANGE_LEAVES ? *s : (struct ls_change_state){LS_CHANGE_OUT, false};
    } else if (s->role == LS_CHANGE_OUT) {
        bool member =
            r->kind == LS_CHANGE_BEGIN && me != NULL && me->incarnation == self->incarnation;
        *s = (struct ls_change_state){member ? LS_CHANGE_MEMBER : LS_CHANGE_BYSTANDER,
                                      r->kind == LS_CHANGE_OPEN};
    }
    return verdict;
}

static bool is_present(const struct ls_change_member *member, const struct ls_config *c)
{
    const struct ls_member *m = ls_config_find(c, &member->id);

    return m != NULL && m->incarnation == member->incarnation;
}

size_t ls_change_members_left(const struct ls_change_record *begin, const struct ls_config *c)
{
    size_t count = 0;

    for (size_t i = 0; i < begin->count; i++) {
        count += is_present(&begin->members[i], c);
    }
    return count;
}

static size_t count_reports(const struct ls_change_record *r, const struct ls_config *c,
                            enum ls_change_table table)
{
    size_t count = 0;

    for (size_t i = 0; i < r->count; i++) {
        count += is_present(&r->members[i], c) && r->members[i].table == table;
    }
    return count;
}

/* One new table is enough: the old ones can follow it, whereas it could go back only by an SST. */
static void end_by_reports(struct ls_change_record *r, const struct ls_config *c)
{
    bool made = count_reports(r, c, LS_CHANGE_TABLE_NEW) > 0;
    size_t count = r->count;

    r->kind = made ? LS_CHANGE_MADE : LS_CHANGE_NOT_MADE;
    r->count = 0;
    for (size_t i = 0; i < count; i++) {
        if (r->members[i].table == (made ? LS_CHANGE_TABLE_NEW : LS_CHANGE_TABLE_OLD)) {
            r->members[r->count++] = (struct ls_change_member){.id = r->members[i].id};
        }
    }
}

static bool next_of_member(const struct ls_change_member *self, const struct ls_config *c,
                           struct ls_change_record *r)
{
    bool news = false;

    for (size_t i = 0; i < r->count; i++) {
        if (ls_uuid_equal(&r->members[i].id, &self->id) &&
            r->members[i].table == LS_CHANGE_TABLE_UNKNOWN) {
            r->members[i].table = self->table;
            news = self->table != LS_CHANGE_TABLE_UNKNOWN;
        }
    }
    if (!is_present(self, c) || count_reports(r, c, LS_CHANGE_TABLE_UNKNOWN) > 0) {
        return news;
    }
    end_by_reports(r, c);
    return true;
}

/* This node has outlived all members, so its table counts. */
static void end_alone(const struct ls_change_state *s, const struct ls_change_member *self,
                      struct ls_change_record *r)
{
    enum ls_change_table own = s->touched ? self->table : LS_CHANGE_TABLE_OLD;

    if (r->settles && own != LS_CHANGE_TABLE_UNKNOWN) {
        r->kind = own == LS_CHANGE_TABLE_NEW ? LS_CHANGE_MADE : LS_CHANGE_NOT_MADE;
    } else {
        int64_t seqno = r->seqno;
        memset(r, 0, sizeof(*r));
        r->kind = LS_CHANGE_ORPHANED;
        r->seqno = seqno;
    }
    r->count = 1;
    r->members[0] = (struct ls_change_member){.id = self->id};
}

bool ls_change_next(const struct ls_change_state *s, const struct ls_change_member *self,
                    const struct ls_config *c, bool new_view, struct ls_change_record *r)
{
    if (s->role == LS_CHANGE_MEMBER) {
        r->kind = LS_CHANGE_OPEN;
        return (r->settles && next_of_member(self, c, r)) || new_view;
    }
    if (s->role == LS_CHANGE_OUT || ls_change_members_left(r, c) > 0) {
        return false;
    }
    end_alone(s, self, r);
    return true;
}

int64_t ls_change_checked_at(int64_t position, const struct ls_config *c,
                             const struct ls_uuid *self, const int64_t calm_at[])
{
    int64_t first = INT64_MAX;
    bool alone = true;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (m->no_data || m->replica || m->state == LS_NODE_JOINER || ls_uuid_equal(&m->id, self)) {
            continue;
        }
        alone = false;
        if (ls_node_is_full(m->state) && calm_at[i] > 0 && calm_at[i] >= position &&
            calm_at[i] < first) {
            first = calm_at[i];
        }
    }
    return alone ? position : first; /* its table is the only one that is left */
}
