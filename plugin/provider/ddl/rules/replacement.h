/* What a node does after a failed replacement of a table (rule 42). test/sim/ddl runs it. */
#ifndef LS_PROVIDER_DDL_RULES_REPLACEMENT_H
#define LS_PROVIDER_DDL_RULES_REPLACEMENT_H

#include <stdint.h>

/* How a local CREATE OR REPLACE TABLE ... SELECT has ended without a commit, whose table existed.
 */
struct ls_replace_ending {
    bool failed;          /* else the server has chosen not to replicate it */
    bool superseded;      /* a later statement replaces the table */
    bool linked;          /* a statement on this table and another has run meanwhile, as a RENAME */
    bool locked;          /* the session has held the table's lock all the time */
    bool absent;          /* the table is known to be gone */
    uint64_t before, now; /* fingerprints of its definition */
};

enum ls_replace_action {
    LS_REPLACE_EQUAL, /* nothing is left to do */
    LS_REPLACE_DROP,  /* the node is equal once it has ordered a drop of the table */
    LS_REPLACE_LEAVE, /* it cannot prove what its table is, and needs an SST */
};

enum ls_replace_action ls_ddl_after_replace(const struct ls_replace_ending *e);

#endif
