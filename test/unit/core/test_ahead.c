/* Rule 56: which logs prove a database that was found beyond its own. */
#include "gcomm/core/database_past_log.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <string.h>

/* A log is a string of terms. Each entry has the seqno of its index, and its term as its hash. */
struct row {
    const char *terms;
    uint64_t base;
    uint64_t last_term; /* of the node's log, which ends at entry 2 */
    bool same_epoch;
    enum ls_lineage_result result;
};

static struct ls_log_pos pos_of(const struct row *r, uint64_t index)
{
    uint64_t term = index > 0 ? (uint64_t)(r->terms[index - 1] - '0') : 0;

    return (struct ls_log_pos){index, term, (int64_t)index, {.lo = term}};
}

static bool entry_get(void *ctx, uint64_t index, struct ls_entry *out)
{
    const struct row *r = ctx;

    if (index <= r->base || index > strlen(r->terms)) {
        return false;
    }
    const struct ls_log_pos p = pos_of(r, index);
    *out = (struct ls_entry){.index = index, .term = p.term, .seqno = p.seqno, .chain = p.chain};
    return true;
}

static bool find_seqno(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    const struct row *r = ctx;
    uint64_t last = strlen(r->terms);

    *out = pos_of(r, (uint64_t)seqno < last ? (uint64_t)seqno : last);
    return (uint64_t)seqno >= r->base;
}

static void test_database_at_seqno_4_in_term_2(void **state)
{
    struct row rows[] = {
        {"12223", 0, 2, true, LS_LINEAGE_PROVEN},
        {"11112", 0, 1, true, LS_LINEAGE_PROVEN}, /* it was catching up */
        {"12233", 0, 2, true, LS_LINEAGE_DIVERGED},
        {"122", 0, 2, true, LS_LINEAGE_AHEAD},
        {"12223", 4, 2, true, LS_LINEAGE_PROVEN},
        {"12233", 4, 2, true, LS_LINEAGE_PURGED},
        {"12223", 5, 2, true, LS_LINEAGE_PURGED},
        {"12223", 0, 2, false, LS_LINEAGE_PROVEN},
        {"12223", 2, 2, false, LS_LINEAGE_PROVEN},
        {"12223", 3, 2, false, LS_LINEAGE_PURGED},
        {"12333", 0, 2, false, LS_LINEAGE_DIVERGED},
        {"11222", 0, 2, false, LS_LINEAGE_DIVERGED},   /* a bootstrap has used term 2 again */
        {"11222", 0, 1, false, LS_LINEAGE_UNRECORDED}, /* it may have */
    };
    const struct ls_uuid epoch = {{1}}, other = {{2}};

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct row *r = &rows[i];
        const struct ls_ahead ahead = {2, epoch, {2, r->last_term, 2, {.lo = r->last_term}}};
        const struct ls_core_log log = {.entry_get = entry_get, .find_seqno = find_seqno, .ctx = r};
        const struct ls_log_pos base = pos_of(r, r->base);

        if (ls_ahead_check(&ahead, 4, &log, &base, r->same_epoch ? &epoch : &other) != r->result) {
            fail_msg("row %zu", i);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_database_at_seqno_4_in_term_2)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
