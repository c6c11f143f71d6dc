/* The body of a REPORT, read in each wire version. What one version accepts must pass through
 * every version unchanged. */
#include "gcomm/wire/report.h"
#include "wsrep/base/assert.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_limits(const struct ls_report *r)
{
    LS_ASSERT(r->applied >= -1 && r->lag_us >= 0 && r->hooks <= LS_HOOKS_LACKING);
    LS_ASSERT(r->disks.count <= LS_REPORT_DISKS && r->restart.count <= LS_RESTART_MEMBERS_MAX);
    LS_ASSERT(r->job_size < LS_REPORT_JOB_SIZE && (r->job != NULL) == (r->job_size > 0));
    LS_ASSERT(r->excerpt_size < LS_REPORT_EXCERPT_SIZE);
    LS_ASSERT(memchr(r->version, 0, sizeof(r->version)) != NULL);
    LS_ASSERT(strchr(r->version, '\n') == NULL);
}

static void check_round_trip(const struct ls_report *r, uint8_t version)
{
    uint8_t frame[LS_REPORT_FRAME_MAX], before[LS_REPORT_FRAME_MAX], after[LS_REPORT_FRAME_MAX];
    const size_t size = ls_report_encode(r, version, frame) - LS_FRAME_HEADER_SIZE;
    struct ls_report_texts texts;
    struct ls_report again;
    const bool is_valid =
        ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size, version, &again, &texts);

    LS_ASSERT(is_valid);
    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        const size_t before_size = ls_report_encode(r, v, before);
        const size_t after_size = ls_report_encode(&again, v, after);

        LS_ASSERT(before_size == after_size && memcmp(before, after, before_size) == 0);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    for (uint8_t version = LS_WIRE_VERSION_MIN; version <= LS_WIRE_VERSION_MAX; version++) {
        struct ls_report_texts texts;
        struct ls_report r;

        if (ls_report_decode(data, size, version, &r, &texts)) {
            check_limits(&r);
            check_round_trip(&r, LS_WIRE_VERSION_MIN);
            check_round_trip(&r, LS_WIRE_VERSION_MAX);
        }
    }
    return 0;
}
