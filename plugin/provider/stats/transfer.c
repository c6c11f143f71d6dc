/* Turns the progress of a state transfer into JSON; docs/reference/status.md has the fields. */
#include "plugin/provider/stats/transfer.h"

#include "plugin/provider/transfer/watch.h"

#include "wsrep/os/clock.h"

json_t *ls_transfer_table(struct ls_provider *p)
{
    struct ls_meter m;

    ls_watch_get(p, &m);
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
    json_object_set_new(o, "peer", json_string(m.peer));
    json_object_set_new(o, "phase", json_string(ls_meter_phase_name(m.phase)));
    json_object_set_new(o, "rate", json_real(m.phase == LS_METER_PREPARING ? 0 : m.rate));
    json_object_set_new(o, "elapsed_seconds",
                        json_integer((ls_clock_us() - m.started_us) / 1000000));
    json_object_set_new(o, "seconds_left", left >= 0 ? json_integer(left) : json_null());
    if (!ist) {
        json_object_set_new(o, "method", json_string(m.method));
        json_object_set_new(o, "transport", json_string(m.transport));
    }
    if (m.wire_bytes > 0) {
        json_object_set_new(o, "wire_bytes", json_integer((json_int_t)m.wire_bytes));
    }
    return o;
}
