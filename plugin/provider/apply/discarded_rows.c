/* See discarded_rows.h. The excerpt has the configurations before the transaction, which name its
 * origin, its write-sets, the clearance of a TOI statement, and a commit cut. It has no vote, so
 * `lockstepctl log` reads the transaction as committed. */
#include "plugin/provider/apply/discarded_rows.h"

#include "plugin/records/entry.h"

#include "gcomm/log/copy.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/writeset/format.h"
#include "wsrep/writeset/writeset.h"

#include <stdlib.h>

constexpr size_t SUMMARY_BYTES = (size_t)256 << 10;  /* of a fragment's events */
constexpr size_t RECORD_BYTES = LS_OUTCOME_SIZE_MAX; /* no vote or clearance is larger */

struct scan {
    struct ls_log_files files;
    struct ls_log_reader *reader;
    struct ls_entry entry; /* the last one read */
    struct ls_config config;
    struct ls_record record;
    uint8_t bytes[SUMMARY_BYTES];
};
static_assert(SUMMARY_BYTES >= LS_CONFIG_MAX_BYTES, "a configuration fits");

static void close_scan(struct scan *s)
{
    if (s != NULL) {
        ls_log_reader_destroy(s->reader);
        ls_log_files_free(&s->files);
        free(s);
    }
}

/* Close it in any case. */
static enum ls_rc open_scan(const struct ls_discarded_log *log, struct scan **out,
                            struct ls_error *err)
{
    struct scan *s = *out = calloc(1, sizeof(*s));

    if (s == NULL || (s->reader = ls_log_reader_create(&s->files)) == NULL) {
        (void)ls_error_set(err, LS_E_NOMEM, "no memory to read the write-set log");
        return LS_E_NOMEM;
    }
    enum ls_rc rc = ls_log_files_list(log->dir, log->key_file, &s->files, err);
    s->files.unconfirmed = true; /* a crash can lose a certification result */
    return rc;
}

static bool is_from_origin(const struct scan *s, const struct ls_discarded_commit *c)
{
    return ls_uuid_equal(&s->entry.sub.origin, &c->origin) &&
           s->entry.sub.incarnation == c->incarnation;
}

static bool read_payload(struct scan *s, size_t most)
{
    return s->entry.size <= most &&
           ls_log_reader_read(s->reader, s->bytes, s->entry.size, NULL) == LS_OK &&
           ls_log_reader_finish(s->reader, NULL) == LS_OK;
}

static bool read_record(struct scan *s)
{
    return s->entry.type == LS_ENTRY_RECORD && read_payload(s, RECORD_BYTES) &&
           ls_record_decode(s->bytes, s->entry.size, &s->record);
}

int64_t ls_discarded_error_in(const struct ls_record *r)
{
    if (r->kind == LS_RECORD_KIND_VOTE) {
        return !r->vote.is_result && r->vote.value != LS_VOTE_SUCCESS ? r->vote.seqno : 0;
    }
    return r->kind == LS_RECORD_KIND_OUTCOME && ls_outcome_is_failure(r->outcome.kind)
               ? r->outcome.seqno
               : 0;
}

bool ls_discarded_failed_on_origin(const struct ls_discarded_log *log,
                                   const struct ls_discarded_commit *c)
{
    struct scan *s = NULL;
    bool failed = false;

    if (open_scan(log, &s, NULL) == LS_OK &&
        ls_log_reader_seek(s->reader, ls_log_files_find_seqno(&s->files, c->seqno - 1), NULL) ==
            LS_OK) {
        while (!failed && ls_log_reader_next(s->reader, &s->entry, NULL) == LS_OK) {
            failed = s->entry.seqno >= c->seqno && is_from_origin(s, c) && read_record(s) &&
                     ls_discarded_error_in(&s->record) == c->seqno;
        }
    }
    close_scan(s);
    return failed;
}

/* ---- the transaction's write-sets ---- */

struct part {
    uint32_t flags; /* 0 also for an entry that is no part of the transaction */
    bool found;
    uint64_t key_bytes;
    uint32_t data_size;
};

/* Reads the header of the entry at hand, if that can be a part of the transaction. */
static enum ls_rc read_part(struct scan *s, const struct ls_discarded_commit *c, struct part *out,
                            struct ls_error *err)
{
    const struct ls_entry *e = &s->entry;

    *out = (struct part){};
    if (e->type != LS_ENTRY_WRITESET || e->verdict == LS_VERDICT_FAIL || !is_from_origin(s, c) ||
        e->size < LS_WS_HEADER_SIZE || e->seqno > c->seqno ||
        (e->seqno < c->seqno && !c->streamed)) {
        return LS_OK;
    }
    LS_TRY(ls_log_reader_read(s->reader, s->bytes, LS_WS_HEADER_SIZE, err));
    struct ls_reader in = ls_reader_init(s->bytes, LS_WS_HEADER_SIZE);

    (void)ls_get_u32(&in); /* version and pa_range */
    uint32_t flags = ls_get_u32(&in);
    (void)ls_get_i64(&in); /* last_seen */
    uint64_t trx_id = ls_get_u64(&in);
    (void)ls_get_u64(&in); /* connection */
    uint64_t keys = ls_get_u32(&in);
    bool earlier = (flags & (LS_WS_TRX_END | LS_WS_ROLLBACK)) == 0 && trx_id == c->trx_id;
    if (earlier || e->seqno == c->seqno) {
        *out = (struct part){flags, true, keys * LS_WS_KEY_SIZE, ls_get_u32(&in)};
    }
    return LS_OK;
}

/* Whether the transaction begins in this segment. */
static enum ls_rc begins_in(struct scan *s, size_t segment, const struct ls_discarded_commit *c,
                            bool *begins, struct ls_error *err)
{
    uint64_t end = segment + 1 < s->files.count ? s->files.parts[segment + 1].index : UINT64_MAX;
    struct part part = {};

    LS_TRY(ls_log_reader_seek(s->reader, segment, err));
    while ((part.flags & LS_WS_TRX_START) == 0 && ls_log_reader_pos(s->reader).index < end &&
           ls_log_reader_pos(s->reader).seqno < c->seqno) {
        LS_TRY(ls_log_reader_next(s->reader, &s->entry, err));
        LS_TRY(read_part(s, c, &part, err));
    }
    *begins = (part.flags & LS_WS_TRX_START) != 0;
    return LS_OK;
}

/* Moves the reader to the start of the segment in which the transaction begins. */
static enum ls_rc seek_beginning(struct scan *s, const struct ls_discarded_commit *c,
                                 struct ls_error *err)
{
    for (size_t i = ls_log_files_find_seqno(&s->files, c->seqno - 1) + 1; i-- > 0;) {
        bool begins = false;

        LS_TRY(begins_in(s, i, c, &begins, err));
        if (begins) {
            return ls_log_reader_seek(s->reader, i, err);
        }
    }
    return LS_E_NOTFOUND;
}

/* The origin may have left the cluster by now, so its name comes from the log. */
static void note_name(const struct scan *s, struct ls_discarded_commit *c)
{
    const struct ls_member *m = ls_config_find(&s->config, &c->origin);

    if (m != NULL) {
        ls_text_copy(c->node, sizeof(c->node), m->name);
    }
}

/* The commit of a streaming transaction need not have rows, so its first fragment describes it. */
static void note_summary(struct scan *s, const struct part *part, struct ls_discarded_commit *c)
{
    size_t size = part->data_size < SUMMARY_BYTES ? part->data_size : SUMMARY_BYTES;

    if (ls_log_reader_read(s->reader, NULL, part->key_bytes, NULL) == LS_OK &&
        ls_log_reader_read(s->reader, s->bytes, size, NULL) == LS_OK) {
        ls_summary_of(s->bytes, size, c->what);
    }
}

/* Its payload may have been read already. */
static enum ls_rc copy_entry(struct scan *s, struct ls_log_copy *to, struct ls_error *err)
{
    const struct ls_log_place place = ls_log_reader_place(s->reader);

    LS_TRY(ls_log_reader_revisit(s->reader, &place, &s->entry, err));

    s->entry.verdict = LS_VERDICT_PASS;
    return ls_log_excerpt_append(to, s->reader, &s->entry, err);
}

/* *flags: of the last write-set. */
static enum ls_rc copy_parts(struct scan *s, struct ls_discarded_commit *c, struct ls_log_copy *to,
                             uint32_t *flags, struct ls_error *err)
{
    struct part part = {};
    bool begun = false;

    if (ls_log_reader_config(s->reader, &s->config)) {
        note_name(s, c);
    }
    while (ls_log_reader_pos(s->reader).seqno < c->seqno) {
        LS_TRY(ls_log_reader_next(s->reader, &s->entry, err));
        LS_TRY(read_part(s, c, &part, err));
        bool config = !begun && s->entry.type == LS_ENTRY_CONFIG &&
                      read_payload(s, LS_CONFIG_MAX_BYTES) &&
                      ls_config_decode(s->bytes, s->entry.size, &s->config, NULL) == LS_OK;
        if (config) {
            note_name(s, c);
        } else if (part.found && !begun && c->streamed) {
            note_summary(s, &part, c);
        }
        begun = begun || part.found;
        if (config || part.found) {
            LS_TRY(copy_entry(s, to, err));
        }
    }
    *flags = part.flags;
    return part.found ? LS_OK : LS_E_NOTFOUND;
}

/* The words on a held statement precede the result of the vote on it. */
static enum ls_rc copy_clearances(struct scan *s, int64_t seqno, struct ls_log_copy *to,
                                  struct ls_error *err)
{
    const struct ls_record *r = &s->record;

    for (;;) {
        LS_TRY(ls_log_reader_next(s->reader, &s->entry, err));
        if (!read_record(s)) {
            continue;
        }
        if (r->kind == LS_RECORD_KIND_VOTE && r->vote.is_result && r->vote.seqno == seqno) {
            return LS_OK;
        }
        if (r->kind == LS_RECORD_KIND_CLEARANCE && r->clearance.seqno == seqno) {
            LS_TRY(copy_entry(s, to, err));
        }
    }
}

/* Writes the commit's excerpt to `path`. The caller closes *to, also after a failure. */
static enum ls_rc write_excerpt(struct scan *s, const struct ls_discarded_log *log,
                                struct ls_discarded_commit *c, const char *path,
                                struct ls_log_copy **to, struct ls_error *err)
{
    uint32_t flags = 0;

    LS_TRY(seek_beginning(s, c, err));
    LS_TRY(ls_log_excerpt_open(path, log->encrypts ? log->key_file : "", to, err));
    LS_TRY(copy_parts(s, c, *to, &flags, err));
    if ((flags & LS_WS_HELD) != 0) {
        LS_TRY(copy_clearances(s, c->seqno, *to, err));
    }
    return ls_log_excerpt_finish(*to, err);
}

enum ls_rc ls_discarded_save_rows(const struct ls_discarded_log *log, struct ls_discarded_commit *c,
                                  const char *path, struct ls_error *err)
{
    struct ls_log_copy *to = NULL;
    struct scan *s = NULL;
    enum ls_rc rc = open_scan(log, &s, err);

    rc = rc != LS_OK ? rc : write_excerpt(s, log, c, path, &to, err);
    if (rc != LS_OK && to != NULL) {
        (void)ls_file_unlink(path, NULL);
    }
    ls_log_copy_close(to);
    close_scan(s);
    return rc != LS_E_NOTFOUND
               ? rc
               : ls_error_set(err, rc, "this node's write-set log lacks a part of the transaction");
}
