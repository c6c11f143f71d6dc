/* See units.h. */
#include "plugin/problems/units.h"

#include "wsrep/os/machine.h"

#define ADVICE(unit, ending, journal)                                                              \
    (ls_machine_is_container() ? "'lockstep-service status " unit "' and the container's log"      \
                               : "that " unit ending " runs, and see " journal)

const char *ls_advice_on_archiver(void)
{
    return ADVICE("lockstep-archive", ".service", "its journal");
}

const char *ls_advice_on_backup_timer(void)
{
    return ADVICE("lockstep-backup", ".timer", "the journal of lockstep-backup.service");
}

const char *ls_advice_on_scrub(void)
{
    return ADVICE("lockstep-scrub", ".service", "its journal");
}
