/* Reads the server's global variables in place, because SET GLOBAL can change them at any time. */
#include "plugin/provider/apply/group_facts.h"

#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/gtid_counter.h"
#include "plugin/provider/mariadb/server/locks/locked_handlers.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/order/group_rule.h"

#include "plugin/binlog/merge.h"

#include <string.h>

/* NULL: unknown. The first value of both is the default: NO, and STRICT. */
static const unsigned long *run_triggers, *exec_mode;

static const unsigned long *find_global(const char *name)
{
    const struct ls_symbols *s = &ls_symbols;
    const void *variable = s->find_variable != NULL && s->global_slot != NULL
                               ? s->find_variable(name, strlen(name))
                               : NULL;

    return variable != NULL ? (const void *)s->global_slot(variable, NULL, NULL) : NULL;
}

void ls_group_facts_find(void)
{
    run_triggers = find_global("slave_run_triggers_for_rbr");
    exec_mode = find_global("slave_exec_mode");
}

static bool has_first_value(const unsigned long *variable)
{
    return variable != NULL && __atomic_load_n(variable, __ATOMIC_RELAXED) == 0;
}

bool ls_group_facts_allow(void)
{
    if (!ls_server_has_tables() || ls_symbols.transaction_state == NULL) {
        return false; /* a failure could not be seen in time (apply_failure.h) */
    }
    return ls_group_suits_server(
        &(struct ls_group_server){.has_no_binlog = !ls_server_has_binlog(),
                                  .runs_no_triggers = has_first_value(run_triggers),
                                  .is_strict = has_first_value(exec_mode),
                                  .can_withhold_position = ls_stored_position_is_hooked(),
                                  .can_count_gtids = ls_gtid_counter_can_draw(),
                                  .has_no_table_locks = !ls_locked_handlers_exist()});
}

static bool suits(const struct ls_piece names[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index(names[0], names[1], 0, &traits, &shape) &&
           ls_group_suits_table(&traits);
}

bool ls_group_facts_admit(uint32_t flags, struct ls_piece events)
{
    return ls_group_suits_writeset(flags, events.len) && ls_merge_accepts(events, suits);
}
