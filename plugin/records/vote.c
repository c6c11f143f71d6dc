/* See vote.h. */
#include "plugin/records/vote.h"

#include "gcomm/core/entry.h"
#include "wsrep/base/hash.h"

#include <stdio.h>

#define SERVER_ERROR_MAX 4999
/* A value that names a failure: 40 bits of "LSERR", 8 of flags, 16 of the error. */
#define NAMED_TAG UINT64_C(0x4c53455252)
#define TAG_SHIFT 24
#define NAMED_LOCAL UINT64_C(0x10000)
#define NAMED_TRACELESS UINT64_C(0x20000)
#define ERROR_MASK 0xffffU

bool ls_vote_encode(const struct ls_vote *v, struct ls_writer *w)
{
    ls_put_u8(w, LS_RECORD_KIND_VOTE);
    ls_put_u8(w, v->is_result);
    ls_put_i64(w, v->seqno);
    ls_put_u64(w, v->value);
    ls_put_bytes(w, v->writer.b, sizeof(v->writer.b));
    return !w->failed;
}

enum ls_rc ls_vote_decode(const void *data, size_t size, struct ls_vote *out, struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t record_kind = ls_get_u8(&r);
    uint8_t is_result = ls_get_u8(&r);

    out->is_result = is_result == 1;
    out->seqno = ls_get_i64(&r);
    out->value = ls_get_u64(&r);
    ls_get_bytes(&r, out->writer.b, sizeof(out->writer.b));
    if (r.failed || ls_reader_left(&r) > 0 || record_kind != LS_RECORD_KIND_VOTE || is_result > 1 ||
        out->seqno <= 0) {
        return ls_error_set(err, LS_E_PROTO, "a vote on a write-set has impossible fields");
    }
    return LS_OK;
}

uint64_t ls_vote_of_error(const void *text, size_t size)
{
    uint64_t hash = ls_hash64(text, size);

    return hash != LS_VOTE_SUCCESS ? hash : 1;
}

/* The words are those that earlier releases vote with. */
size_t ls_vote_hidden_text(unsigned error, char out[LS_VOTE_HIDDEN_SIZE])
{
    return (size_t)snprintf(out, LS_VOTE_HIDDEN_SIZE, "Killed, Error_code: %u;", error);
}

uint64_t ls_vote_of_failure(struct ls_vote_failure f)
{
    return NAMED_TAG << TAG_SHIFT | (f.is_local ? NAMED_LOCAL : 0) |
           (f.is_traceless ? NAMED_TRACELESS : 0) | (f.error & ERROR_MASK);
}

static bool is_named(uint64_t value)
{
    return value >> TAG_SHIFT == NAMED_TAG;
}

struct ls_vote_failure ls_vote_failure_of(uint64_t value)
{
    return is_named(value) ? (struct ls_vote_failure){(unsigned)(value & ERROR_MASK),
                                                      (value & NAMED_LOCAL) != 0,
                                                      (value & NAMED_TRACELESS) != 0}
                           : (struct ls_vote_failure){};
}

bool ls_vote_is_void(uint64_t result)
{
    const struct ls_vote_failure f = ls_vote_failure_of(result);

    return f.is_local && f.is_traceless;
}

static bool is_hidden(uint64_t value, unsigned error)
{
    char text[LS_VOTE_HIDDEN_SIZE];

    return ls_vote_of_error(text, ls_vote_hidden_text(error, text)) == value;
}

/* The server's text for a statement includes its NUL. */
static bool is_passed(uint64_t value, unsigned error)
{
    char text[LS_VOTE_HIDDEN_SIZE];
    const size_t len = (size_t)snprintf(text, sizeof(text), " Error_code: %u;", error);

    return ls_vote_of_error(text, len + 1) == value;
}

unsigned ls_vote_error(uint64_t value)
{
    if (value == LS_VOTE_SUCCESS || is_named(value)) {
        return ls_vote_failure_of(value).error;
    }
    unsigned error = SERVER_ERROR_MAX;

    while (error > 0 && !is_hidden(value, error) && !is_passed(value, error)) {
        error--;
    }
    return error;
}

bool ls_vote_is_hidden(uint64_t value)
{
    const unsigned error = ls_vote_error(value);

    return error != 0 && (is_named(value) || is_hidden(value, error));
}

bool ls_vote_is_alike(uint64_t a, uint64_t b)
{
    if (a == b || a == LS_VOTE_SUCCESS || b == LS_VOTE_SUCCESS) {
        return a == b;
    }
    const unsigned error = ls_vote_error(a);

    return error != 0 && error == ls_vote_error(b);
}
