/* Computes and formats the progress of a state transfer. */
#include "sst/transport/meter.h"

#include <stdio.h>
#include <string.h>

constexpr int64_t LOG_INTERVAL_US = 10'000'000;
#define NEW_SAMPLE_WEIGHT 0.3
#define LEFT_MAX_S (30 * 86400.0) /* a longer estimate only means that the transfer is stalled */
constexpr size_t PRELUDE_BYTES = 16 << 20; /* a script sends little until the copy has begun */
#define PAUSE_SHARE 0.1                    /* of the mean rate, below which a transfer pauses */

void ls_meter_start(struct ls_meter *m, enum ls_meter_phase phase, int64_t now_us)
{
    *m = (struct ls_meter){.phase = phase,
                           .transport = "",
                           .started_us = now_us,
                           .sampled_us = now_us,
                           .logged_us = now_us};
}

bool ls_meter_sample(struct ls_meter *m, int64_t now_us)
{
    if (m->phase == LS_METER_OFF || now_us <= m->sampled_us) {
        return false;
    }
    if (m->phase == LS_METER_WAITING && m->done > 0) {
        m->phase = LS_METER_COPYING;
    }
    double moved = m->done > m->sampled ? (double)(m->done - m->sampled) : 0;
    double rate = moved * 1e6 / (double)(now_us - m->sampled_us);
    m->rate = m->sampled == 0 ? rate : m->rate + NEW_SAMPLE_WEIGHT * (rate - m->rate);
    m->sampled = m->done;
    m->sampled_us = now_us;
    if (now_us - m->logged_us < LOG_INTERVAL_US) {
        return false;
    }
    m->logged_us = now_us;
    return true;
}

uint64_t ls_meter_total(const struct ls_meter *m)
{
    return m->phase == LS_METER_PREPARING || (m->total > 0 && m->done > m->total) ? m->done
                                                                                  : m->total;
}

/* The rate of a prelude or a pause says nothing about the rest. */
static bool has_telling_rate(const struct ls_meter *m, uint64_t total)
{
    double elapsed_s = (double)(m->sampled_us - m->started_us) / 1e6;

    if (m->phase != LS_METER_APPLYING && m->done < PRELUDE_BYTES && m->done < total / 100) {
        return false;
    }
    return m->rate > 0 && (elapsed_s <= 0 || m->rate >= PAUSE_SHARE * (double)m->done / elapsed_s);
}

int64_t ls_meter_seconds_left(const struct ls_meter *m)
{
    uint64_t total = ls_meter_total(m);

    if (m->done >= total || !has_telling_rate(m, total)) {
        return -1;
    }
    double left = (double)(total - m->done) / m->rate;
    return left < LEFT_MAX_S ? (int64_t)left + 1 : -1;
}

const char *ls_meter_phase_name(enum ls_meter_phase phase)
{
    static const char *const names[] = {"", "waiting", "copying", "preparing", "applying"};

    return names[phase];
}

const char *ls_meter_bytes(double bytes, char out[LS_METER_BYTES_SIZE])
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    size_t unit = 0;

    for (; bytes >= 1024 && unit + 1 < sizeof(units) / sizeof(units[0]); unit++) {
        bytes /= 1024;
    }
    snprintf(out, LS_METER_BYTES_SIZE, "%.*f %s", unit > 0, bytes, units[unit]);
    return out;
}

static void format_left(const struct ls_meter *m, char *out, size_t size)
{
    long long s = ls_meter_seconds_left(m);

    if (s < 0) {
        out[0] = '\0';
    } else if (s < 120) {
        snprintf(out, size, ", %lld s left", s);
    } else if (s < 7200) {
        snprintf(out, size, ", %lld min left", (s + 30) / 60);
    } else {
        snprintf(out, size, ", %lld h %lld min left", s / 3600, s % 3600 / 60);
    }
}

static void format_amounts(const struct ls_meter *m, char *out, size_t size)
{
    char done[LS_METER_BYTES_SIZE], all[LS_METER_BYTES_SIZE], rate[LS_METER_BYTES_SIZE], left[64];
    uint64_t total = ls_meter_total(m);
    int percent = total > 0 ? (int)(100.0 * (double)m->done / (double)total) : 0;

    ls_meter_bytes((double)m->done, done);
    ls_meter_bytes((double)total, all);
    ls_meter_bytes(m->rate, rate);
    format_left(m, left, sizeof(left));
    if (m->phase == LS_METER_APPLYING) {
        snprintf(out, size, "%llu of %llu write-sets (%d%%), %.0f write-sets/s%s",
                 (unsigned long long)m->done, (unsigned long long)total, percent, m->rate, left);
    } else if (m->phase == LS_METER_PREPARING) {
        snprintf(out, size, "%s received, preparing the data", done);
    } else if (m->done > 0 && total > 0) {
        snprintf(out, size, "%s of about %s (%d%%), %s/s%s", done, all, percent, rate, left);
    } else if (m->done > 0) {
        snprintf(out, size, "%s, %s/s", done, rate);
    } else if (total > 0) {
        snprintf(out, size, "about %s to copy, no progress reported yet", all);
    } else {
        snprintf(out, size, "%s",
                 m->peer[0] != '\0' ? "no progress reported yet" : "waiting for a donor");
    }
}

const char *ls_meter_text(const struct ls_meter *m, char out[LS_METER_TEXT_SIZE])
{
    out[0] = '\0';
    if (m->phase != LS_METER_OFF) {
        const char *direction = m->sends ? " to " : " from ";
        snprintf(out, LS_METER_TEXT_SIZE, "%s%s%s: ", m->phase == LS_METER_APPLYING ? "IST" : "SST",
                 m->peer[0] != '\0' ? direction : "", m->peer);
        format_amounts(m, out + strlen(out), LS_METER_TEXT_SIZE - strlen(out));
    }
    if (m->phase == LS_METER_APPLYING && m->sst_faster) {
        snprintf(out + strlen(out), LS_METER_TEXT_SIZE - strlen(out),
                 ". A restart of this node with rejoin.method=sst would be much faster, and loses "
                 "whatever only this node has");
    }
    return out;
}
