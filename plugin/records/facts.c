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

static enum ls_late_refusal late_refusal_of(const struct ls_ddl_facts *f)
{
    if (f->command != LS_COMMAND_OTHER || !f->is_administrator || f->has_only_text ||
        f->under_lock_tables) {
        return LS_REFUSED_ANY_TIME;
    }
    if (f->late_refusal == LS_REFUSED_BY_BINLOG) {
        return f->has_binlog ? LS_REFUSED_ANY_TIME : LS_REFUSED_NEVER;
    }
    if (f->late_refusal == LS_REFUSED_BY_SOURCES) {
        return f->reads_only_tables ? LS_REFUSED_UNTIL_TURN : LS_REFUSED_ANY_TIME;
    }
    return f->late_refusal;
}

bool ls_ddl_is_certain_at_turn(const struct ls_ddl_facts *f)
{
    return late_refusal_of(f) != LS_REFUSED_ANY_TIME;
}

bool ls_ddl_needs_holding(const struct ls_ddl_facts *f)
{
    if (f->has_only_text || f->may_become_unsafe || f->command == LS_COMMAND_ROWS ||
        f->command == LS_COMMAND_RENAME_USER) {
        return true;
    }
    if (f->command == LS_COMMAND_OTHER) {
        return late_refusal_of(f) != LS_REFUSED_NEVER;
    }
    return f->command != LS_COMMAND_UNKNOWN &&
           ((f->under_lock_tables && !f->switches_locked_keys) || f->may_use_sequence ||
            f->limits_algorithm || f->names_second_table || f->uses_other_engine ||
            f->may_be_stale);
}
