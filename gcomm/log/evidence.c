/* See evidence.h. Only the recent segments are read. */
#include "gcomm/log/evidence.h"

#include "gcomm/core/database_past_log.h"

struct scan {
    const struct ls_evidence_source *from;
    struct ls_start_files *out;
    bool was_listed;
    bool view_fits;
};

static void note_config(struct scan *s, const struct ls_config *config)
{
    const struct ls_member *me = ls_config_find(config, &s->from->identity->id);
    const struct ls_lineage *view = s->from->view;
    struct ls_start_files *f = s->out;

    f->group = config->group;
    f->listed = me != NULL;
    ls_start_note_others(f, config, &s->from->identity->id);
    f->alone =
        me != NULL && 2 * ls_member_votes(me, ls_config_weight(config)) > ls_config_votes(config);
    s->was_listed = s->was_listed || f->listed;
    f->left = s->was_listed && !f->listed;
    s->view_fits =
        s->view_fits ||
        (view != NULL && ls_start_view_fits(view, config, view->view_seqno > f->last.seqno));
}

static bool is_inconsistency_vote(const struct ls_entry *entry)
{
    const uint8_t *bytes = entry->payload;

    return entry->type == LS_ENTRY_RECORD &&
           (entry->size == 0 || bytes[0] < LS_RECORD_KIND_CLEARANCE);
}

/* A write-set without a certification result counts: a power cut loses that annotation. */
static void note_writeset(struct ls_start_files *f, const struct ls_entry *entry)
{
    if (entry->verdict != LS_VERDICT_FAIL) {
        f->last_commit = entry->seqno;
        f->paused_commit = entry->seqno <= f->paused_seqno ? entry->seqno : f->paused_commit;
    }
}

static void scan_log(struct scan *s, struct ls_config *last)
{
    struct ls_log *log = s->from->log;
    const struct ls_lineage *view = s->from->view;
    const struct ls_log_pos recent = ls_log_recent_base(log);
    struct ls_start_files *f = s->out;
    struct ls_config config;
    struct ls_entry entry;
    size_t size;
    const void *context = ls_log_context(log, &size);

    f->base_seqno = ls_log_base(log).seqno;
    f->last = ls_log_last(log);
    if (ls_core_context_config(context, size, &config)) {
        *last = config;
        note_config(s, last);
    }
    for (uint64_t i = recent.index + 1; ls_log_peek(log, i, &entry); i++) {
        if (entry.type == LS_ENTRY_WRITESET) {
            note_writeset(f, &entry);
        } else if (is_inconsistency_vote(&entry)) {
            f->voted = entry.seqno;
        } else if (entry.type == LS_ENTRY_CONFIG &&
                   ls_config_decode(entry.payload, entry.size, &config, NULL) == LS_OK) {
            *last = config;
            note_config(s, last);
        }
    }
    /* After an SST the log's first configuration is later than the view of an earlier seqno. */
    f->foreign_view =
        view != NULL && view->count > 0 && view->view_seqno > f->base_seqno && !s->view_fits;
}

static bool entry_get(void *ctx, uint64_t index, struct ls_entry *out)
{
    return ls_log_peek(ctx, index, out);
}

static bool find_seqno(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    return ls_log_find_seqno(ctx, seqno, out);
}

static bool proves_ahead(struct ls_log *log, const struct ls_identity *id,
                         const struct ls_config *last)
{
    const struct ls_core_log reader = {
        .entry_get = entry_get, .find_seqno = find_seqno, .ctx = log};
    const struct ls_log_pos base = ls_log_recent_base(log);

    return id->ahead.term != 0 && id->ahead_seqno > 0 &&
           ls_ahead_check(&id->ahead, id->ahead_seqno, &reader, &base, &last->epoch_id) ==
               LS_LINEAGE_PROVEN;
}

void ls_evidence_collect(const struct ls_evidence_source *from, struct ls_start_files *out,
                         struct ls_config *config)
{
    const struct ls_identity *id = from->identity;
    struct scan s = {.from = from, .out = out};
    struct ls_config last = {};

    *out = (struct ls_start_files){
        .identity = from->identity_state == LS_OK           ? LS_FOUND_WHOLE
                    : from->identity_state == LS_E_NOTFOUND ? LS_FOUND_MISSING
                                                            : LS_FOUND_DAMAGED,
        .log = from->log == NULL ? LS_FOUND_RUINED
               : from->damaged   ? LS_FOUND_DAMAGED
                                 : LS_FOUND_WHOLE,
        .rebooted = from->rebooted,
        .beside_database = from->beside_database,
        .member_group = id->group,
        .member_epoch = id->epoch_id,
        .member_rank = ls_epoch_rank(id->epoch, &id->epoch_id),
        .term = id->term,
        .durable_index = id->durable_index,
        .ahead_seqno = id->ahead_seqno,
        .ahead = id->ahead,
        .paused_seqno = id->paused_seqno,
        .refused_seqno = id->refused_seqno,
        .home = id->home,
        .met = id->met,
        .last_commit = LS_SEQNO_UNDEFINED,
        .paused_commit = LS_SEQNO_UNDEFINED,
        .voted = LS_SEQNO_UNDEFINED,
    };
    if (from->log != NULL) {
        scan_log(&s, &last);
        out->ahead_proven = proves_ahead(from->log, id, &last);
    }
    if (config != NULL) {
        *config = last;
    }
}

int64_t ls_evidence_committed(struct ls_log *log, int64_t position)
{
    uint64_t base = ls_log_recent_base(log).index;
    struct ls_entry entry;

    for (uint64_t i = ls_log_last(log).index; i > base; i--) {
        if (ls_log_peek(log, i, &entry) && entry.type == LS_ENTRY_WRITESET &&
            (entry.verdict == LS_VERDICT_UNKNOWN ? entry.seqno <= position
                                                 : entry.verdict != LS_VERDICT_FAIL)) {
            return entry.seqno;
        }
    }
    return LS_SEQNO_UNDEFINED;
}
