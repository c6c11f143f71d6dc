/* See unwaited.h. */
#include "certification/order/unwaited.h"

bool ls_unwaited_fits(const struct ls_table_traits *table)
{
    return ls_table_is_plain(table) && ls_table_has(table, LS_TRAIT_PRIMARY_KEY);
}

enum ls_unwaited_phase ls_unwaited_step(enum ls_unwaited_phase phase, enum ls_unwaited_call call)
{
    if (phase == LS_UNWAITED_UNTOUCHED && call == LS_UNWAITED_FIND) {
        return LS_UNWAITED_FOUND;
    }
    if (phase == LS_UNWAITED_FOUND && call == LS_UNWAITED_CHANGE) {
        return LS_UNWAITED_CHANGED;
    }
    if ((phase == LS_UNWAITED_UNTOUCHED || phase == LS_UNWAITED_INSERTED) &&
        call == LS_UNWAITED_INSERT) {
        return LS_UNWAITED_INSERTED;
    }
    return LS_UNWAITED_NONE;
}

bool ls_unwaited_is_provable(enum ls_unwaited_phase phase)
{
    return phase == LS_UNWAITED_CHANGED || phase == LS_UNWAITED_INSERTED;
}
