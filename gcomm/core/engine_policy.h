/* The values of cluster.other_engines (rule 65, the switch): what becomes of a new MyISAM, Aria or
 * MEMORY table, and of a write outside InnoDB. Pure functions. */
#ifndef LS_CORE_ENGINE_POLICY_H
#define LS_CORE_ENGINE_POLICY_H

#define LS_OTHER_ENGINES_OPTION "cluster.other_engines"

/* The numbers are in the log. */
enum ls_engine_policy {
    LS_ENGINES_UNSET = 0,
    LS_ENGINES_CONVERT = 1,
    LS_ENGINES_REFUSE = 2,
    LS_ENGINES_KEEP = 3,
};

/* Returns the chosen value, or the default if none is chosen. */
enum ls_engine_policy ls_engine_policy_in_force(enum ls_engine_policy chosen);

/* Returns the option's word for a value, or "" for LS_ENGINES_UNSET. */
const char *ls_engine_policy_name(enum ls_engine_policy value);
/* Reads a name in any case. Returns LS_ENGINES_UNSET for any other text. */
enum ls_engine_policy ls_engine_policy_parse(const char *name);

#endif
