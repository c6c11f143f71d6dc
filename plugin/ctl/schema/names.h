/* Parts of the queries that list a server's tables from information_schema. */
#ifndef LS_CTL_SCHEMA_NAMES_H
#define LS_CTL_SCHEMA_NAMES_H

/* Has the table on which a conversion is being tried. */
#define LS_TRIAL_DATABASE "#lockstep-trial"
/* Has the tables for which a dump names no database. Their names are shown without it. */
#define LS_UNNAMED_DATABASE "#lockstep-dump"

#define LS_USER_DATABASES                                                                          \
    "TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', "            \
    "'" LS_TRIAL_DATABASE "')"
#define LS_QUOTED(column) "CONCAT('`', REPLACE(" column ", '`', '``'), '`')"
/* Binary, because information_schema takes the tables t and T for one. */
#define LS_TABLE_NAME                                                                              \
    "BINARY CONCAT_WS('.', " LS_QUOTED("NULLIF(TABLE_SCHEMA, '" LS_UNNAMED_DATABASE                \
                                       "')") ", " LS_QUOTED("TABLE_NAME") ")"

#endif
