/* Lists what an applier may take as one transaction; see rule 73 (groups). A *group* is a run of
 * consecutive seqnos, and its *members* are the write-sets among them that have passed
 * certification. Whatever is not listed here is applied singly. The functions are pure. */
#ifndef LS_PROVIDER_ORDER_GROUP_RULE_H
#define LS_PROVIDER_ORDER_GROUP_RULE_H

#include "certification/traits/traits.h"

#include <stddef.h>
#include <stdint.h>

#define LS_GROUP_SEQNOS 64
constexpr size_t LS_GROUP_MEMBER_BYTES = 16u << 10;
constexpr size_t LS_GROUP_BYTES = 128u << 10; /* a group that has reached this takes no more */

/* All zero describes a server of which nothing is known. */
struct ls_group_server {
    bool has_no_binlog;    /* each transaction there needs its own GTID and Xid */
    bool runs_no_triggers; /* they can write rows that no rollback takes back */
    bool is_strict;        /* slave_exec_mode */
    bool can_withhold_position;
    bool can_count_gtids;
    /* No session holds LOCK TABLES. A member that waited for it would hold up the earlier ones. */
    bool has_no_table_locks;
};

bool ls_group_suits_server(const struct ls_group_server *s);
/* flags: the write-set's. Its events must also pass ls_merge_accepts(), with the next test. */
bool ls_group_suits_writeset(uint32_t flags, size_t size);
bool ls_group_suits_table(const struct ls_table_traits *t);

struct ls_group_seqno {
    int64_t seqno, depends_on;
    size_t size;
    bool is_member; /* false: it has failed certification */
};

struct ls_group_span {
    int64_t first, last;
    int64_t depends_on; /* what must be applied before the group begins */
    size_t members, bytes;
};

struct ls_group_span ls_group_span_begin(const struct ls_group_seqno *member);
/* Whether the span has space for this seqno, and needs nothing above `patience` for it that it does
 * not need already. */
bool ls_group_span_takes(const struct ls_group_span *s, const struct ls_group_seqno *next,
                         int64_t patience);
void ls_group_span_add(struct ls_group_span *s, const struct ls_group_seqno *next);

#endif
