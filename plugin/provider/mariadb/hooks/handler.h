/* Wraps the functions of InnoDB's handler, and of the handler of partitioned tables. The wrappers
 * belong to the safety patches. A user from another set does nothing until its own hook is in. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_HANDLER_H
#define LS_PROVIDER_MARIADB_HOOKS_HANDLER_H

/* Installs the wrappers, for hooks.c. Returns false if it cannot. */
bool ls_hook_handler(void);

/* Whether they are installed, so that each insert calls ls_first_attempt_note(). */
bool ls_handler_is_hooked(void);

#endif
