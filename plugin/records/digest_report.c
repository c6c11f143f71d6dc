/* Encodes and decodes digest reports. */
#include "plugin/records/digest_report.h"

#include "gcomm/core/entry.h"

void ls_digest_report_begin(struct ls_writer *w, int64_t dismissed_upto, const char *node)
{
    ls_put_u8(w, LS_RECORD_KIND_DIGESTS);
    ls_put_i64(w, dismissed_upto);
    ls_put_str(w, node);
}

bool ls_digest_report_add(struct ls_writer *w, const struct ls_object *o,
                          const struct ls_reading *r)
{
    struct ls_writer ahead = *w;

    ls_put_u8(&ahead, (uint8_t)o->kind);
    ls_put_str(&ahead, o->scope);
    ls_put_str(&ahead, o->name);
    ls_put_i64(&ahead, r->seqno);
    ls_put_u64(&ahead, r->digest);
    ls_put_i64(&ahead, r->from);
    ls_put_i64(&ahead, r->to);
    ls_put_u8(&ahead, r->differs);
    ls_put_u8(&ahead, r->asks);
    if (!ahead.failed) {
        *w = ahead;
    }
    return !ahead.failed;
}

bool ls_digest_report_next(struct ls_digest_report *report, struct ls_object *o,
                           struct ls_reading *r)
{
    struct ls_reader *in = &report->readings;
    char scope[LS_OBJECT_SCOPE_SIZE], name[LS_OBJECT_NAME_SIZE];

    if (ls_reader_left(in) == 0) {
        return false;
    }
    uint8_t kind = ls_get_u8(in);
    ls_get_str(in, scope, sizeof(scope));
    ls_get_str(in, name, sizeof(name));
    r->seqno = ls_get_i64(in);
    r->digest = ls_get_u64(in);
    r->from = ls_get_i64(in);
    r->to = ls_get_i64(in);
    r->differs = ls_get_u8(in) != 0;
    r->asks = ls_get_u8(in) != 0;
    in->failed = in->failed || kind >= LS_OBJECT_KINDS || r->seqno <= 0 || r->from < 0 ||
                 r->to < 0 || !ls_object_init(o, (enum ls_object_kind)kind, scope, name);
    return !in->failed;
}

bool ls_digest_report_decode(const void *data, size_t size, struct ls_digest_report *out)
{
    struct ls_reader in = ls_reader_init(data, size);
    struct ls_reading r;
    struct ls_object o;

    if (ls_get_u8(&in) != LS_RECORD_KIND_DIGESTS) {
        return false;
    }
    out->dismissed_upto = ls_get_i64(&in);
    ls_get_str(&in, out->node, sizeof(out->node));
    out->readings = in;
    struct ls_digest_report trial = *out;
    while (!trial.readings.failed && ls_digest_report_next(&trial, &o, &r)) {
    }
    return !trial.readings.failed;
}
