/* What the origin knows of a TOI statement before it is ordered, and what follows from that. */
#ifndef LS_PROVIDER_DDL_RULES_FACTS_H
#define LS_PROVIDER_DDL_RULES_FACTS_H

#include "plugin/provider/mariadb/session.h"

struct ls_ddl_facts {
    enum ls_command command;
    bool under_lock_tables;
    bool may_use_sequence;
    bool may_become_unsafe;  /* it is examined again at its turn (origin/unsafe.h) */
    bool limits_algorithm;   /* ALTER TABLE, by the session or by a clause for this node only */
    bool names_second_table; /* ALTER TABLE, whose privileges on that the server checks late */
    bool exchanges;          /* EXCHANGE PARTITION */
};

/* What a second execution would do. The numbers are those of a statement's note. */
enum ls_ddl_repeat {
    LS_REPEAT_NEVER = 0,        /* it may change the data again, and leaves no sign of a first */
    LS_REPEAT_IF_UNCHANGED = 1, /* it has changed no data unless a definition file shows that */
    LS_REPEAT_ALWAYS = 2,       /* nothing more than the first */
};

enum ls_ddl_repeat ls_ddl_repeat_of(const struct ls_ddl_facts *f);
/* Whether the server may yet refuse it for a reason that appliers do not have. If this errs, the
 * vote on the error finds that out. */
bool ls_ddl_needs_holding(const struct ls_ddl_facts *f);

#endif
