/* See outcome.h. */
#include "plugin/ctl/archive/log/outcome.h"

#include "plugin/ctl/cli/text.h"
#include "plugin/records/entry.h"
#include "plugin/records/old_formats.h"
#include "plugin/records/step.h"
#include "wsrep/base/alloc.h"
#include "wsrep/writeset/writeset.h"

#include <stdlib.h>

struct ls_fate_note {
    int64_t seqno;
    struct ls_ddl ddl; /* as if it were held, which only its write-set tells */
    bool voting, decided;
    uint64_t result;
};

struct ls_fate_report {
    enum ls_outcome_kind kind;
    int64_t seqno;
    uint32_t error;
    struct ls_uuid node;
};

void ls_fates_clear(struct ls_fates *f)
{
    free(f->notes);
    free(f->errors);
    free(f->doubts);
    *f = (struct ls_fates){};
}

static struct ls_fate_note *find(const struct ls_fates *f, int64_t seqno)
{
    for (size_t i = 0; i < f->count; i++) {
        if (f->notes[i].seqno == seqno) {
            return &f->notes[i];
        }
    }
    return NULL;
}

static struct ls_fate_note *find_or_add(struct ls_fates *f, int64_t seqno)
{
    struct ls_fate_note *note = find(f, seqno);

    if (note == NULL) {
        f->notes = ls_resize_array(f->notes, f->count + 1, sizeof(*f->notes));
        note = &f->notes[f->count++];
        *note = (struct ls_fate_note){.seqno = seqno, .ddl = {.says = LS_WORD_NONE}};
    }
    return note;
}

/* An error behind the cut is that of a node which has caught up later. It is left out, so that the
 * decision does not depend on how far the log was read. */
static void note_outcome(struct ls_fates *f, const struct ls_outcome *o, const struct ls_uuid *node)
{
    const struct ls_fate_report report = {o->kind, o->seqno, o->error, *node};

    if (ls_outcome_is_failure(o->kind) && o->seqno > f->cut) {
        f->errors = ls_resize_array(f->errors, f->error_count + 1, sizeof(report));
        f->errors[f->error_count++] = report;
    } else if (o->kind == LS_OUTCOME_MISMATCH || o->kind == LS_OUTCOME_RECOVERED) {
        f->doubts = ls_resize_array(f->doubts, f->doubt_count + 1, sizeof(report));
        f->doubts[f->doubt_count++] = report;
    }
}

/* The first result counts. */
static enum ls_rc note_vote(struct ls_fates *f, const struct ls_entry *e, struct ls_error *err)
{
    struct ls_fate_note *note;
    struct ls_record r;

    if (!ls_record_decode(e->payload, e->size, &r)) {
        return ls_error_set(err, LS_E_VERSION, "it is a vote that this lockstepctl cannot read");
    }
    switch (r.kind) {
    case LS_RECORD_KIND_CLEARANCE:
        note = find_or_add(f, r.clearance.seqno);
        ls_ddl_step(&note->ddl,
                    &(struct ls_ddl_event){.type = LS_DDL_WORD, .word = r.clearance.word});
        break;
    case LS_RECORD_KIND_OUTCOME:
        note_outcome(f, &r.outcome, &e->sub.origin);
        break;
    case LS_RECORD_KIND_DIGESTS: /* they decide no statement's fate */
    case LS_RECORD_KIND_SURVEY:
    case LS_RECORD_KIND_SEQUENCE:
    case LS_RECORD_KIND_BUILD:
    case LS_RECORD_KIND_LOCK:
        break;
    case LS_RECORD_KIND_VOTE:
        note = find_or_add(f, r.vote.seqno);
        note->voting = true;
        if (r.vote.is_result && !note->decided) {
            note->decided = true;
            note->result = r.vote.value;
        }
        break;
    }
    return LS_OK;
}

bool ls_fates_need(const struct ls_entry *e)
{
    return e->type == LS_ENTRY_RECORD || e->type == LS_ENTRY_CUT || e->type == LS_ENTRY_CONFIG;
}

enum ls_rc ls_fates_note(struct ls_fates *f, const struct ls_entry *e, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (e->type == LS_ENTRY_RECORD) {
        rc = note_vote(f, e, err);
    } else if (e->type == LS_ENTRY_CUT) {
        rc = ls_cut_decode(e->payload, e->size, &f->cut, err);
        f->settled_view = f->cut >= f->view ? f->view : f->settled_view;
    } else if ((e->flags & LS_EF_SEQNO) != 0) {
        f->view = e->seqno;
    }
    return rc;
}

static void forget_below(struct ls_fates *f, int64_t seqno)
{
    for (size_t i = f->count; i-- > 0;) {
        if (f->notes[i].seqno < seqno) {
            f->notes[i] = f->notes[--f->count];
        }
    }
    size_t kept = 0;
    for (size_t i = 0; i < f->error_count; i++) {
        if (f->errors[i].seqno >= seqno) {
            f->errors[kept++] = f->errors[i];
        }
    }
    f->error_count = kept;
}

struct ls_ending ls_fates_ending(const struct ls_fates *f, const struct ls_entry *e)
{
    const struct ls_fate_note *note = find(f, e->seqno);
    struct ls_ending ending = {.vote = note != NULL ? note->result : LS_VOTE_SUCCESS,
                               .view = f->view > e->seqno ? f->view : 0};

    for (size_t i = f->error_count; i-- > 0;) {
        const struct ls_fate_report *r = &f->errors[i];

        if (r->seqno == e->seqno) {
            *(ls_uuid_equal(&r->node, &e->sub.origin) ? &ending.origin_error
                                                      : &ending.other_error) = r->error;
            ending.had_tables = ending.had_tables || r->kind == LS_OUTCOME_FAILED;
        }
    }
    return ending;
}

bool ls_fates_have_mismatch(const struct ls_fates *f, int64_t seqno, const struct ls_ending *e)
{
    for (size_t i = 0; i < f->doubt_count; i++) {
        const struct ls_fate_report *r = &f->doubts[i];

        if (r->kind == LS_OUTCOME_MISMATCH && r->seqno == seqno &&
            (r->error == e->origin_error || r->error == e->other_error)) {
            return true;
        }
    }
    return false;
}

bool ls_fates_have_recovery(const struct ls_fates *f, int64_t seqno, int64_t view)
{
    for (size_t i = 0; i < f->doubt_count; i++) {
        const struct ls_fate_report *r = &f->doubts[i];

        if (r->kind == LS_OUTCOME_RECOVERED && r->seqno > seqno && r->seqno <= view) {
            return true;
        }
    }
    return false;
}

/* A node whose error is hidden votes for success, so only an error that wins is final. */
enum ls_fate ls_fates_decide(struct ls_fates *f, const struct ls_entry *e, uint32_t flags,
                             bool at_end)
{
    int64_t seqno = e->seqno;
    static const struct ls_fate_note nothing;
    bool statement = (flags & LS_WS_ISOLATION) != 0;

    forget_below(f, seqno);
    const struct ls_fate_note *note = find(f, seqno);
    note = note != NULL ? note : &nothing;
    struct ls_ddl ddl = note->ddl;
    enum ls_ddl_next next =
        (flags & LS_WS_HELD) != 0
            ? ls_ddl_step(&ddl, &(struct ls_ddl_event){.type = LS_DDL_APPLIER_TURN}).next
            : LS_NEXT_EXECUTE;
    if (next == LS_NEXT_SKIP || next == LS_NEXT_DROP) {
        return next == LS_NEXT_SKIP ? LS_FATE_REFUSED : LS_FATE_DROPPED;
    }
    /* At format 3, a statement whose clearance was lost in an outage has been executed. */
    if (next == LS_NEXT_WAIT &&
        (!ls_ddl_old_begins_unconfirmed(flags) || f->settled_view < seqno)) {
        return LS_FATE_OPEN;
    }
    if (statement && note->decided && ls_vote_is_void(note->result)) {
        return LS_FATE_REFUSED;
    }
    f->disputed = note->voting && !statement ? seqno : f->disputed;
    if (note->voting && (!note->decided || note->result != LS_VOTE_SUCCESS || !statement)) {
        return !note->decided                    ? LS_FATE_OPEN
               : note->result != LS_VOTE_SUCCESS ? LS_FATE_FAILED
                                                 : LS_FATE_COMMITTED;
    }
    if (f->cut < seqno && (statement || !at_end)) {
        return LS_FATE_OPEN;
    }
    if (!statement) {
        return LS_FATE_COMMITTED;
    }
    return ls_fates_ending(f, e).origin_error != 0 ? LS_FATE_FAILED : LS_FATE_EXECUTED;
}
