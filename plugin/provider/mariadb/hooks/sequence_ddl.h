/* Lets CREATE SEQUENCE and ALTER SEQUENCE have both a cache and an increment while
 * cluster.transparent is on. The server refuses that in any cluster, with error 1235. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_DDL_H
#define LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_DDL_H

/* Installs the hook, for hooks.c. Returns false if this server lacks something. */
bool ls_hook_sequence_ddl(void);

#endif
