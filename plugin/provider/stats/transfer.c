/* Turns the progress of a state transfer into JSON; docs/reference/status.md has the fields. */
#include "plugin/provider/stats/transfer.h"

#include "plugin/provider/stats/rows.h"
#include "plugin/provider/transfer/watch.h"

#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

static json_t *table_of(struct ls_meter m)
{
    if (m.phase == LS_METER_OFF) {
        return json_null();
    }
    bool ist = m.phase == LS_METER_APPLYING;
    int64_t left = ls_meter_seconds_left(&m);
    json_t *o = json_object();
    json_object_set_new(o, "kind", json_string(ist ? "IST" : "SST"));
    json_object_set_new(o, "done", json_integer((json_int_t)m.done));
    json_object_set_new(o, "total", json_integer((json_int_t)ls_meter_total(&m)));
    json_object_set_new(o, "unit", json_string(ist ? "write-sets" : "bytes"));
    json_object_set_new(o, "role", json_string(m.sends ? "donor" : "joiner"));
    json_object_set_new(o, "peer", ls_rows_string(m.peer));
    json_object_set_new(o, "phase", json_string(ls_meter_phase_name(m.phase)));
    json_object_set_new(o, "rate", json_real(m.phase == LS_METER_PREPARING ? 0 : m.rate));
    json_object_set_new(o, "elapsed_seconds",
                        json_integer((ls_clock_us() - m.started_us) / 1000000));
    json_object_set_new(o, "seconds_left", left >= 0 ? json_integer(left) : json_null());
    if (!ist && m.transport != NULL) {
        json_object_set_new(o, "method", json_string(m.method));
        json_object_set_new(o, "transport", json_string(m.transport));
    }
    if (m.sst_faster) {
        json_object_set_new(o, "sst_faster", json_true());
    }
    if (m.wire_bytes > 0) {
        json_object_set_new(o, "wire_bytes", json_integer((json_int_t)m.wire_bytes));
    }
    return o;
}

json_t *ls_transfer_table(struct ls_provider *p)
{
    struct ls_meter m;

    ls_watch_get(p, &m);
    return table_of(m);
}

struct ls_report_transfer ls_transfer_report(struct ls_provider *p)
{
    struct ls_meter m;

    ls_watch_get(p, &m);
    struct ls_report_transfer t = {
        .phase = (uint8_t)m.phase,
        .sends = m.sends,
        .sst_faster = m.sst_faster,
        .done = m.done,
        .total = m.total,
        .rate = m.rate > 0 ? (uint64_t)m.rate : 0,
        .elapsed_s = (uint32_t)((ls_clock_us() - m.started_us) / 1000000),
    };
    ls_text_copy(t.peer, sizeof(t.peer), m.peer);
    return t;
}

json_t *ls_transfer_reported(const struct ls_report_transfer *t)
{
    char line[LS_METER_TEXT_SIZE];

    if (t->phase == LS_METER_OFF || t->phase > LS_METER_APPLYING) {
        return NULL;
    }
    struct ls_meter m = {
        .phase = t->phase,
        .sends = t->sends,
        .sst_faster = t->sst_faster,
        .done = t->done,
        .total = t->total,
        .rate = (double)t->rate,
        .started_us = ls_clock_us() - (int64_t)t->elapsed_s * 1000000,
    };
    ls_text_copy(m.peer, sizeof(m.peer), t->peer);
    json_t *o = table_of(m);
    json_object_set_new(o, "text", ls_rows_string(ls_meter_text(&m, line)));
    return o;
}
