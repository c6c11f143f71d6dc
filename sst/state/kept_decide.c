/* Only the seal permits putting files back, and only the lack of a stamp permits deleting them. */
#include "sst/state/kept_decide.h"

/* A position in grastate.dat, or no such file, is the SST's end or an operator's work. So is
 * safe_to_bootstrap beside a database without the script's traces. */
static bool is_in_sst(const struct ls_kept_evidence *e)
{
    return e->no_position && (!e->safe_to_bootstrap || !e->has_schemas || e->has_script_files);
}

enum ls_kept_action ls_kept_decide(const struct ls_kept_evidence *e)
{
    if (e->stage == LS_KEPT_SEALED && e->script_runs) {
        return LS_KEPT_WAIT;
    }
    if (e->unreadable) {
        return LS_KEPT_STOP;
    }
    if (e->stage == LS_KEPT_ABSENT) {
        return LS_KEPT_NOTHING;
    }
    if (e->stage == LS_KEPT_SPARE) {
        return LS_KEPT_DROP;
    }
    if (e->stage == LS_KEPT_SHARED || e->tampered || !is_in_sst(e)) {
        return LS_KEPT_SET_ASIDE;
    }
    return e->storage_open ? LS_KEPT_STOP : LS_KEPT_PUT_BACK;
}
