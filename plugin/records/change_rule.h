/* The records of a schema change that each node has made by itself, as `lockstepctl alter` did up
 * to release 0.8.0, and what a node that only reads them does at each (rule 39). No node of this
 * release writes one. Pure: no clock, lock or file.
 *
 * A record is the ordered data of a write-set with LS_WS_CHANGE. Version 1, little endian:
 *
 *     u8 version, u8 kind, u8 fenced, u8 number of members, each a UUID and a u64 incarnation,
 *     i64 seqno of the BEGIN (0 in that one), u16 size and the note, u16 size and the names,
 *     u16 size and the statement
 *
 * In version 2 each member ends with a u8 of at most 3, its report on its table, and the end
 * repeats the names and the statement. */
#ifndef LS_RECORDS_CHANGE_RULE_H
#define LS_RECORDS_CHANGE_RULE_H

#include "gcomm/core/config.h"

#define LS_CHANGE_NOTE_SIZE 160
#define LS_CHANGE_NAMES_SIZE 16384
#define LS_CHANGE_STATEMENT_SIZE 32768
#define LS_CHANGE_RECORD_MAX                                                                       \
    (18 + 25 * LS_MAX_MEMBERS + LS_CHANGE_NOTE_SIZE + LS_CHANGE_NAMES_SIZE +                       \
     LS_CHANGE_STATEMENT_SIZE)

enum ls_change_record_kind {
    LS_CHANGE_BEGIN = 1, /* its members make the change */
    LS_CHANGE_OPEN,      /* repeats BEGIN after a view, or with a member's report */
    /* The ends, by the definition that counts: */
    LS_CHANGE_MADE,     /* the new one */
    LS_CHANGE_NOT_MADE, /* the old one */
    LS_CHANGE_ORPHANED, /* that of a node which has outlived all members */
};

struct ls_change_record {
    enum ls_change_record_kind kind;
    int64_t seqno;
    /* Database and table, each with a NUL: the changed table, then those that its statement
     * locks. */
    char names[LS_CHANGE_NAMES_SIZE];
    size_t names_size;
    char statement[LS_CHANGE_STATEMENT_SIZE]; /* the ALTER TABLE as a query event */
    size_t statement_size;
};

[[nodiscard]] bool ls_change_decode(const void *data, size_t size, struct ls_change_record *out);

static inline bool ls_change_is_end(enum ls_change_record_kind kind)
{
    return kind >= LS_CHANGE_MADE;
}

enum ls_change_verdict {
    LS_CHANGE_PASSES,
    LS_CHANGE_EXECUTES, /* the node stays if the statement succeeds now */
    LS_CHANGE_STOPS,    /* the change is open: the node leaves before this record, with its data */
    LS_CHANGE_LEAVES,   /* it cannot get the definition that counts: it needs an SST */
};

/* Judges a record that has passed certification. begun_at: the last BEGIN that this process has
 * applied to its database; 0: none. ended_at: the last end before this node's admission; 0: none.
 */
enum ls_change_verdict ls_change_judge(const struct ls_change_record *r, int64_t seqno,
                                       int64_t begun_at, int64_t ended_at);

/* A database at `position` may be from the middle of a change whose BEGIN this node never applies.
 * Returns the seqno up to which the node must apply to know: a change that was open at `position`
 * has its end by then. calm_at[i]: where member i has reported that none was open; 0: it has not.
 * INT64_MAX: no member has answered yet. */
int64_t ls_change_checked_at(int64_t position, const struct ls_config *c,
                             const struct ls_uuid *self, const int64_t calm_at[]);

#endif
