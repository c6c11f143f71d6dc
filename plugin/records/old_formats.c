/* See old_formats.h. */
#include "plugin/records/old_formats.h"

#include "wsrep/writeset/writeset.h"

bool ls_ddl_old_begins_unconfirmed(uint32_t flags)
{
    return (flags & LS_WS_CONFIRMS) == 0;
}

enum ls_clearance_word ls_ddl_old_word(uint32_t flags, int64_t waited_us)
{
    if (ls_ddl_old_begins_unconfirmed(flags)) {
        return waited_us >= LS_DDL_FORMAT3_US ? LS_WORD_EXECUTE : LS_WORD_NONE;
    }
    return waited_us >= LS_DDL_FORMAT4_US ? LS_WORD_WITHDRAW : LS_WORD_NONE;
}
