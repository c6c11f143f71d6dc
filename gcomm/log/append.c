/* Checks that an entry continues the log, and passes it to the backlog. */
#include "gcomm/log/write.h"

#include <inttypes.h>

static enum ls_rc check_entry(struct ls_log *log, const struct ls_entry *e,
                              const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    struct ls_log_pos tail = ls_backlog_tail(log);
    enum ls_rc rc = ls_log_check_failed(log, err);
    uint64_t size = 0;

    if (rc != LS_OK) {
        return rc;
    }
    for (size_t i = 0; i < count; i++) {
        size += pieces[i].len;
    }
    if (size != e->size || e->size > LS_LOG_PAYLOAD_CAP || count > LS_LOG_PIECES_MAX) {
        return ls_error_set(err, LS_E_INVAL,
                            "log entry %" PRIu64 " says %u bytes and has %" PRIu64 " in %zu pieces",
                            e->index, e->size, size, count);
    }
    if (e->index != tail.index + 1 || e->seqno < tail.seqno || e->type == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "log entry %" PRIu64 " (seqno %" PRId64 ", type %u) cannot follow "
                            "entry %" PRIu64 " (seqno %" PRId64 ")",
                            e->index, e->seqno, e->type, tail.index, tail.seqno);
    }
    if (!ls_hash128_equal(e->chain, ls_entry_chain(tail.chain, e))) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "the chain hash of log entry %" PRIu64 " does not follow from entry "
                            "%" PRIu64 " as this node has it",
                            e->index, tail.index);
    }
    return LS_OK;
}

static enum ls_rc wrong_payload(const struct ls_entry *e, struct ls_error *err)
{
    return ls_error_set(err, LS_E_CORRUPT,
                        "the payload of log entry %" PRIu64
                        " does not match its hash: it was corrupted in transit",
                        e->index);
}

/* The pieces are not needed after the call. */
static enum ls_rc append_in_order(struct ls_log *log, const struct ls_entry *e,
                                  const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    if (log->backlog.count > 0) {
        if (ls_backlog_has_capacity(log, e->size)) {
            return ls_backlog_add_copy(log, e, pieces, count, err);
        }
        enum ls_rc rc = ls_log_drain(log, err);
        if (rc != LS_OK) {
            return rc;
        }
    }
    return ls_backlog_bypass(log, e, pieces, count, err);
}

enum ls_rc ls_log_append(struct ls_log *log, const struct ls_entry *entry,
                         const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    enum ls_rc rc = check_entry(log, entry, pieces, count, err);

    if (rc != LS_OK) {
        return rc;
    }
    if (ls_hash64_pieces(pieces, count) != entry->payload_hash) {
        return wrong_payload(entry, err);
    }
    return append_in_order(log, entry, pieces, count, err);
}

enum ls_rc ls_log_append_lent(struct ls_log *log, const struct ls_entry *entry,
                              const struct ls_log_loan *loan, struct ls_error *err)
{
    struct ls_piece piece = {.data = loan->payload, .len = entry->size};
    bool large = entry->size > LS_LOG_LARGE_BYTES;
    enum ls_rc rc = check_entry(log, entry, &piece, 1, err);

    if (rc == LS_OK && large && !ls_backlog_has_capacity(log, LS_LOG_LARGE_BYTES)) {
        rc = ls_log_drain(log, err);
    }
    if (rc == LS_OK && large) {
        return ls_backlog_add_lent(log, entry, loan, err);
    }
    if (rc == LS_OK) {
        rc = append_in_order(log, entry, &piece, 1, err);
    }
    loan->release(loan->ctx, loan->payload);
    return rc;
}
