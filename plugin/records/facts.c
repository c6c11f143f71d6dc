/* See facts.h. */
#include "plugin/records/facts.h"

enum ls_ddl_repeat ls_ddl_repeat_of(const struct ls_ddl_facts *f)
{
    switch (f->command) {
    case LS_COMMAND_ALTER_TABLE:
    case LS_COMMAND_RENAME_TABLE:
    case LS_COMMAND_MAINTAIN:
        return f->exchanges ? LS_REPEAT_NEVER : LS_REPEAT_IF_UNCHANGED;
    case LS_COMMAND_UNKNOWN:
    case LS_COMMAND_ROWS:
    case LS_COMMAND_RENAME_USER:
        return LS_REPEAT_NEVER;
    default:
        return LS_REPEAT_ALWAYS;
    }
}

bool ls_ddl_needs_holding(const struct ls_ddl_facts *f)
{
    if (f->has_only_text || f->may_become_unsafe || f->command == LS_COMMAND_ROWS ||
        f->command == LS_COMMAND_RENAME_USER || f->command == LS_COMMAND_OTHER) {
        return true;
    }
    return f->command != LS_COMMAND_UNKNOWN &&
           (f->under_lock_tables || f->may_use_sequence || f->limits_algorithm ||
            f->names_second_table || f->uses_other_engine || f->may_be_stale);
}
