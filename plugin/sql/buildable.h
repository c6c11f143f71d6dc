/* Decides whether a statement may be built ahead, as far as its text tells. The rest of that rule
 * is in plugin/records/build_rule.h. */
#ifndef LS_SQL_BUILDABLE_H
#define LS_SQL_BUILDABLE_H

#include "plugin/sql/lexer.h"

struct ls_buildable {
    bool is_of_kind;      /* ALTER, OPTIMIZE or ANALYZE TABLE, or a statement on an index */
    const char *obstacle; /* why it must stay in the order, as a static text; NULL: it need not */
    /* How often the server names the table itself among its keys, before all its parents. 0: the
     * keys lack the parents, so the table must not be copied. */
    unsigned own_keys;
    bool locks_table; /* a row that is written meanwhile would get other values than at its end */
    bool partitions;  /* it has PARTITION BY */
};

struct ls_buildable ls_buildable_of(const struct ls_sql_text *text);

#endif
