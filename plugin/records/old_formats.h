/* What HELD means in a log of cluster format 3 or 4, which a restart or a restore may apply. In
 * format 3 the origin begins at once, and other nodes end a wait by executing. In format 4 it
 * always confirms first, because other nodes soon withdraw a statement. */
#ifndef LS_RECORDS_OLD_FORMATS_H
#define LS_RECORDS_OLD_FORMATS_H

#include "plugin/records/clearances.h"

constexpr int64_t LS_DDL_FORMAT3_US = 5'000'000; /* from this node's turn */
constexpr int64_t LS_DDL_FORMAT4_US = 1'000'000; /* from the delivery of the statement */

/* flags: of a held statement. Whether it can be executed, on any node, without a confirmation. */
bool ls_ddl_old_begins_unconfirmed(uint32_t flags);
/* What a node says that has waited so long for such a statement, which is not confirmed. */
enum ls_clearance_word ls_ddl_old_word(uint32_t flags, int64_t waited_us);

#endif
