/* The statements that lockstepctl orders for its own ends. Each drops a table that does not exist,
 * so every release executes it, and it changes nothing:
 *
 *   DROP TABLE IF EXISTS `lockstepctl`.`verify_barrier_ID`      a pause of all commits
 *   DROP TABLE IF EXISTS `lockstepctl`.`repair_barrier_ID`      one in which rows are repaired
 *   DROP TABLE IF EXISTS `mysql`.`repair_rows_ID`               with those rows in a comment
 *
 * plugin/ctl/compare/align.h describes the pause, and archive/history/repair_record.h the rows.
 * A restore writes what the last one says to any table, so it needs DROP on the database mysql. */
#ifndef LS_RECORDS_BARRIER_H
#define LS_RECORDS_BARRIER_H

#include <stddef.h>

#define LS_BARRIER_ID_DIGITS 16 /* hexadecimal, in lower case, as the comment is */
#define LS_BARRIER_REPAIR_TABLE "repair_barrier_"
#define LS_BARRIER_ROWS_BEGIN "DROP TABLE IF EXISTS `mysql`.`repair_rows_"
#define LS_BARRIER_COMMENT_BEGIN " /* "
#define LS_BARRIER_COMMENT_END " */"

enum ls_barrier_kind { LS_BARRIER_VERIFY, LS_BARRIER_REPAIR, LS_BARRIER_ROWS };

struct ls_barrier {
    enum ls_barrier_kind kind;
    char id[LS_BARRIER_ID_DIGITS + 1];
    const char *digits; /* of the comment, within the text */
    size_t digit_count;
};

/* False for any other text, also one that only begins like these. */
bool ls_barrier_read(const char *text, size_t len, struct ls_barrier *out);
bool ls_barrier_is(const char *text, size_t len);

#endif
