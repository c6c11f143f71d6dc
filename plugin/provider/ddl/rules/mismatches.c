/* Keeps the list of mismatches, and derives this node's doubt from it. */
#include "plugin/provider/ddl/rules/mismatches.h"

#include <string.h>

/* The place that m has or would take: its own, that of its node's latest, or the end. */
static size_t place_of(const struct ls_mismatches *all, const struct ls_mismatch *m)
{
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->at[i].node, m->node) == 0 &&
            (all->at[i].seqno == m->seqno || i >= LS_MISMATCHES_SHOWN)) {
            return i;
        }
    }
    return all->count;
}

bool ls_mismatches_is_known(const struct ls_mismatches *all, const struct ls_mismatch *m)
{
    size_t i = place_of(all, m);

    return m->seqno <= all->dismissed_upto || (i < all->count && all->at[i].seqno >= m->seqno);
}

bool ls_mismatches_add(struct ls_mismatches *all, const struct ls_mismatch *m)
{
    size_t i = place_of(all, m);

    if (ls_mismatches_is_known(all, m)) {
        return false;
    }
    if (i < LS_MISMATCHES_KEPT) {
        all->at[i] = *m;
        all->count += i == all->count;
    }
    return true;
}

static void keep_between(struct ls_mismatches *all, int64_t above, int64_t upto)
{
    size_t kept = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (all->at[i].seqno > above && all->at[i].seqno <= upto) {
            all->at[kept++] = all->at[i];
        }
    }
    all->count = kept;
}

void ls_mismatches_dismiss(struct ls_mismatches *all, int64_t upto)
{
    all->dismissed_upto = upto > all->dismissed_upto ? upto : all->dismissed_upto;
    all->doubt_upto = all->doubt_upto > upto ? all->doubt_upto : 0;
    keep_between(all, upto, INT64_MAX);
}

void ls_mismatches_truncate(struct ls_mismatches *all, int64_t seqno)
{
    keep_between(all, 0, seqno);
    all->dismissed_upto = all->dismissed_upto < seqno ? all->dismissed_upto : seqno;
    if (all->doubt_upto > seqno) {
        all->doubt_upto = all->count > 0 ? all->at[all->count - 1].seqno : 0;
    }
}

bool ls_mismatches_lists(const struct ls_mismatches *all, const char *node)
{
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->at[i].node, node) == 0) {
            return true;
        }
    }
    return false;
}

void ls_mismatches_assess(struct ls_mismatches *all, const struct ls_mismatch *m, const char *self,
                          const struct ls_config *config, bool acknowledged)
{
    uint32_t failures = 0;

    for (size_t i = 0; i < all->count; i++) {
        failures +=
            all->at[i].seqno == m->seqno && !ls_config_names_replica(config, all->at[i].node);
    }
    bool outnumbered = failures > 1 && 2 * failures > ls_config_databases(config) && !acknowledged;
    if ((outnumbered || strcmp(m->node, self) == 0) && m->seqno > all->doubt_upto) {
        all->doubt_upto = m->seqno;
    }
}
