/* The decisions about a TOI statement on which data depend, as functions of the evidence (rules 22,
 * 29, 33 and 42). test/sim/ddl runs them. */
#ifndef LS_PROVIDER_DDL_RULES_DECISIONS_H
#define LS_PROVIDER_DDL_RULES_DECISIONS_H

#include "plugin/provider/ddl/rules/clearances.h"

/* What a statement has done to the definition files of the objects that it names. */
enum ls_ddl_change {
    LS_CHANGE_UNKNOWN, /* they cannot be read, or differ in any other way than the next two */
    LS_CHANGE_NOTHING,
    LS_CHANGE_DROPPED, /* the table that it was to replace is gone, and nothing else differs */
};

/* How a held statement has ended on its origin. */
struct ls_ddl_ending {
    bool refused; /* by the session's locks, account or settings, which no applier has */
    enum ls_ddl_change change;
    bool claims; /* LS_WS_CLAIMS */
};

struct ls_ddl_report {
    enum ls_clearance_word says;
    enum ls_clearance_state matches; /* the final state with which this database can be right */
    bool compares;                   /* whether it is, the comparison of outcomes shows (rule 33) */
};

struct ls_ddl_report ls_ddl_conclude(const struct ls_ddl_ending *e);
/* Has the origin say it. If "execute" was said before, while the statement ran, that stands, and
 * *report becomes it. */
void ls_ddl_report(struct ls_clearances *all, int64_t seqno, struct ls_ddl_report *report);

/* What a second execution would do. The numbers are those of a statement's note. */
enum ls_ddl_repeat {
    LS_REPEAT_NEVER = 0,        /* it may change the data again, and leaves no sign of a first */
    LS_REPEAT_IF_UNCHANGED = 1, /* likewise, but it is atomic, and changes a definition file */
    LS_REPEAT_ALWAYS = 2,       /* nothing more than the first */
};

#define LS_FINGERPRINT_NONE 0

/* Whether the recovery source executes the statement that it crashed in. The fingerprints are those
 * of the definition files before the first execution, and now. */
bool ls_ddl_repeats(enum ls_ddl_repeat repeat, uint64_t before, uint64_t now);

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
