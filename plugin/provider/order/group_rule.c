/* See group_rule.h. Widen these lists only with test/races. */
#include "plugin/provider/order/group_rule.h"

#include "wsrep/base/assert.h"
#include "wsrep/writeset/writeset.h"

#define WHOLE_TRANSACTION (LS_WS_TRX_START | LS_WS_TRX_END)
/* Only certification reads these. */
#define CERTIFIED_FLAGS (LS_WS_IMPLICIT_DEPS | LS_WS_IDS_ON | LS_WS_IDS_OFF | LS_WS_HOLDER)
/* A rollback takes back all of such a row, and no setting or time decides its values. */
#define GROUPED_TRAITS (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY)

bool ls_group_suits_server(const struct ls_group_server *s)
{
    return s->has_no_binlog && s->runs_no_triggers && s->is_strict && s->can_withhold_position &&
           s->can_count_gtids && s->has_no_table_locks;
}

bool ls_group_suits_writeset(uint32_t flags, size_t size)
{
    return (flags & ~(uint32_t)CERTIFIED_FLAGS) == WHOLE_TRANSACTION &&
           size <= LS_GROUP_MEMBER_BYTES;
}

bool ls_group_suits_table(const struct ls_table_traits *t)
{
    return t->has == GROUPED_TRAITS;
}

struct ls_group_span ls_group_span_begin(const struct ls_group_seqno *member)
{
    LS_ASSERT(member->is_member && member->depends_on < member->seqno);
    return (struct ls_group_span){member->seqno, member->seqno, member->depends_on, 1,
                                  member->size};
}

/* A dependency stands for all seqnos up to it, so one inside the span reaches to its beginning. */
static int64_t needed_for(const struct ls_group_span *s, const struct ls_group_seqno *next)
{
    const int64_t outside = next->depends_on < s->first ? next->depends_on : s->first - 1;

    return next->is_member && outside > s->depends_on ? outside : s->depends_on;
}

bool ls_group_span_takes(const struct ls_group_span *s, const struct ls_group_seqno *next,
                         int64_t patience)
{
    const int64_t needed = needed_for(s, next);

    return next->seqno == s->last + 1 && next->seqno - s->first < LS_GROUP_SEQNOS &&
           s->bytes < LS_GROUP_BYTES && (!next->is_member || next->size <= LS_GROUP_MEMBER_BYTES) &&
           (needed == s->depends_on || needed <= patience);
}

void ls_group_span_add(struct ls_group_span *s, const struct ls_group_seqno *next)
{
    LS_ASSERT(next->seqno == s->last + 1 && next->seqno - s->first < LS_GROUP_SEQNOS);
    s->depends_on = needed_for(s, next);
    s->last = next->seqno;
    s->members += next->is_member;
    s->bytes += next->is_member ? next->size : 0;
    LS_ASSERT(s->depends_on < s->first);
}
