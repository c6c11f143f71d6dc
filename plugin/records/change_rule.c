/* Reads and judges the records of a schema change; see change_rule.h. */
#include "plugin/records/change_rule.h"

#include "wsrep/base/cursor.h"

#include <string.h>

constexpr uint8_t VERSION = 1;
constexpr uint8_t VERSION_WITH_REPORTS = 2;
constexpr uint8_t LAST_REPORT = 3;

/* Whole pairs of names, none of them empty. */
static bool has_valid_names(const struct ls_change_record *r, bool may_lack)
{
    size_t names = 0;

    for (size_t i = 0; i < r->names_size; i++) {
        if (r->names[i] == '\0' && (i == 0 || r->names[i - 1] == '\0')) {
            return false;
        }
        names += r->names[i] == '\0';
    }
    return names % 2 == 0 && (r->names_size == 0 ? may_lack : r->names[r->names_size - 1] == '\0');
}

static bool pass_members(struct ls_reader *r, bool have_reports)
{
    const size_t count = ls_get_u8(r);
    bool is_valid = count <= LS_MAX_MEMBERS;

    for (size_t i = 0; is_valid && i < count; i++) {
        struct ls_uuid id;

        ls_get_bytes(r, id.b, sizeof(id.b));
        (void)ls_get_u64(r);
        is_valid = !have_reports || ls_get_u8(r) <= LAST_REPORT;
    }
    return is_valid;
}

static bool get_text(struct ls_reader *r, char *text, size_t most, size_t *size)
{
    *size = ls_get_u16(r);
    if (*size > most) {
        return false;
    }
    ls_get_bytes(r, text, *size);
    return true;
}

/* The members and the note are only checked, so that all releases ignore the same records. */
bool ls_change_decode(const void *data, size_t size, struct ls_change_record *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t version = ls_get_u8(&r);
    const uint8_t kind = ls_get_u8(&r);
    char note[LS_CHANGE_NOTE_SIZE] = "";
    size_t note_size;

    memset(out, 0, sizeof(*out));
    (void)ls_get_u8(&r); /* fenced */
    if ((version != VERSION && version != VERSION_WITH_REPORTS) || kind < LS_CHANGE_BEGIN ||
        kind > LS_CHANGE_ORPHANED || !pass_members(&r, version == VERSION_WITH_REPORTS)) {
        return false;
    }
    out->kind = (enum ls_change_record_kind)kind;
    out->seqno = ls_get_i64(&r);
    return get_text(&r, note, sizeof(note) - 1, &note_size) &&
           get_text(&r, out->names, sizeof(out->names), &out->names_size) &&
           get_text(&r, out->statement, sizeof(out->statement), &out->statement_size) &&
           !r.failed && ls_reader_left(&r) == 0 &&
           note[strspn(note, "0123456789abcdefghijklmnopqrstuvwxyz:.")] == '\0' &&
           has_valid_names(out, version == VERSION && ls_change_is_end(out->kind));
}

/* A node takes no writes until it has applied all that lies before its admission. Only one that has
 * applied BEGIN knows that it has the old table: any other may have a backup from the middle. */
enum ls_change_verdict ls_change_judge(const struct ls_change_record *r, int64_t seqno,
                                       int64_t begun_at, int64_t ended_at)
{
    if (!ls_change_is_end(r->kind)) {
        return ended_at > seqno ? LS_CHANGE_PASSES : LS_CHANGE_STOPS;
    }
    if (begun_at == 0 || begun_at != r->seqno) {
        return LS_CHANGE_LEAVES;
    }
    if (r->kind == LS_CHANGE_NOT_MADE) {
        return LS_CHANGE_PASSES;
    }
    return r->kind == LS_CHANGE_MADE && r->names_size > 0 && r->statement_size > 0
               ? LS_CHANGE_EXECUTES
               : LS_CHANGE_LEAVES;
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
