/* The values of cluster.other_engines (rule 65, the switch): what becomes of a new MyISAM, Aria or
 * MEMORY table, and of a write outside InnoDB. Pure functions. */
#ifndef LS_CORE_ENGINE_POLICY_H
#define LS_CORE_ENGINE_POLICY_H

#define LS_OTHER_ENGINES_OPTION "cluster.other_engines"
/* The first that refuses by default, and refuses writes too. */
#define LS_FORMAT_REFUSED_ENGINES 10
/* lockstep_format_enables has these words if the raise to that format begins the refusal. */
#define LS_REFUSED_ENGINES_TEXT "the refusal of writes outside InnoDB"

/* The numbers are in the log. */
enum ls_engine_policy {
    LS_ENGINES_UNSET = 0,
    LS_ENGINES_CONVERT = 1,
    LS_ENGINES_REFUSE = 2,
    LS_ENGINES_KEEP = 3,
};

/* Returns the value in force at this cluster format. Below LS_FORMAT_REFUSED_ENGINES it follows
 * cluster.transparent while none is chosen. */
enum ls_engine_policy ls_engine_policy_in_force(enum ls_engine_policy chosen, bool is_transparent,
                                                unsigned format);

/* Returns the option's word for a value, or "" for LS_ENGINES_UNSET. */
const char *ls_engine_policy_name(enum ls_engine_policy value);
/* Reads a name in any case. Returns LS_ENGINES_UNSET for any other text. */
enum ls_engine_policy ls_engine_policy_parse(const char *name);

#endif
