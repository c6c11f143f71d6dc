/* What one member's server can do and another's may not, because it takes a hook or a private
 * symbol (rule 70, members whose servers differ). Members announce these bits in REPORT, so they
 * never change their meaning. */
#ifndef LS_RECORDS_ABILITIES_H
#define LS_RECORDS_ABILITIES_H

#include <stddef.h>

enum ls_ability {
    /* An applier needs these for a statement of another node. */
    LS_CAN_CREATE_CACHED_SEQUENCE = 1 << 0,
    LS_CAN_GRANT_PROXY = 1 << 1,
    LS_CAN_TRUST_FUNCTION = 1 << 2,
    LS_CAN_COMPARE_TABLE = 1 << 3,
    LS_CAN_FOLLOW_COLLATIONS = 1 << 4,
    /* The parts of cluster.transparent, which a node needs for its own clients. */
    LS_CAN_SHARE_IDS = 1 << 5,
    LS_CAN_SHARE_LOCKS = 1 << 6,
    LS_CAN_SHARE_SEQUENCES = 1 << 7,
    LS_CAN_SHARE_EVENTS = 1 << 8,
    LS_CAN_CONVERT_ENGINES = 1 << 9,
};

#define LS_ABILITIES_OF_SWITCH                                                                     \
    (LS_CAN_SHARE_IDS | LS_CAN_SHARE_LOCKS | LS_CAN_SHARE_SEQUENCES | LS_CAN_SHARE_EVENTS |        \
     LS_CAN_CONVERT_ENGINES)
#define LS_ABILITIES_ALL (((unsigned)LS_CAN_CONVERT_ENGINES << 1) - 1)
/* No ability, but sent with them: the node can generate consecutive ids, but counts in steps now.
 * Release 0.8.0 also sets the bits 30 and 31, which are ignored. */
#define LS_COUNTS_IN_STEPS (1U << 29)

struct ls_ability_text {
    unsigned bit;
    const char *name;    /* in a member's row */
    const char *lack;    /* follows "its server cannot" */
    const char *without; /* what to do instead, or for a part of the switch what happens */
};

/* Returns the table of all abilities. An entry without a name ends it. */
static inline const struct ls_ability_text *ls_ability_texts(void)
{
    static const struct ls_ability_text all[] = {
        {LS_CAN_CREATE_CACHED_SEQUENCE, "cached-sequences",
         "apply a CREATE SEQUENCE that has both a cache and an increment",
         "Add NOCACHE, or use INCREMENT BY 0"},
        {LS_CAN_GRANT_PROXY, "proxy-grants", "apply GRANT PROXY or REVOKE PROXY",
         "Run the statement on each node after SET wsrep_on=OFF"},
        {LS_CAN_TRUST_FUNCTION, "trusted-functions",
         "apply a function that may write, under log_bin with log_bin_trust_function_creators=OFF",
         "Turn that setting on there, or declare the function DETERMINISTIC, NO SQL or READS SQL "
         "DATA"},
        {LS_CAN_COMPARE_TABLE, "table-comparison",
         "compare its copy of a table with those of the other nodes",
         "Copy the rows into a new table"},
        {LS_CAN_FOLLOW_COLLATIONS, "default-collations",
         "follow the character_set_collations of another node",
         "Run the statement after SET character_set_collations='', and name each collation"},
        {LS_CAN_SHARE_IDS, "transparent-ids", "generate consecutive ids",
         "ids count in steps on all nodes"},
        {LS_CAN_SHARE_LOCKS, "transparent-locks", "share named locks",
         "its GET_LOCK() and FOR UPDATE hold on that node only"},
        {LS_CAN_SHARE_SEQUENCES, "transparent-sequences", "reserve the values of a sequence",
         "it refuses statements that use a sequence"},
        {LS_CAN_SHARE_EVENTS, "transparent-events", "share events",
         "no event runs while it is the writer"},
        {LS_CAN_CONVERT_ENGINES, "transparent-tables", "convert a new table to InnoDB",
         "it converts no table to InnoDB"},
        {0},
    };

    return all;
}

/* Returns the entry of the first ability among these bits, of which there must be one. */
static inline const struct ls_ability_text *ls_ability_first(unsigned abilities)
{
    const struct ls_ability_text *a = ls_ability_texts();

    while (a[1].name != NULL && (a->bit & abilities) == 0) {
        a++;
    }
    return a;
}

#endif
