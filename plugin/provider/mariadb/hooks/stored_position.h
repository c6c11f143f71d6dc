/* Keeps one thread from storing a position in InnoDB. The server stores a TOI statement's seqno at
 * its end, when an applier that has built a table ahead is far behind the database. It also stores
 * that of rows which have failed, and will be applied again. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_STORED_POSITION_H
#define LS_PROVIDER_MARIADB_HOOKS_STORED_POSITION_H

/* For hooks.c. */
bool ls_hook_stored_position(void);
bool ls_stored_position_is_hooked(void);
/* Whether the server has passed a position through the hook. Only that proves its place. */
bool ls_stored_position_is_proven(void);
/* While this is on, the positions of this thread are discarded. */
void ls_stored_position_discard(bool on);
/* Discards each position of this thread for which the function returns true; NULL ends that. For a
 * TOI statement the function is called when the statement has ended, before the provider hears of
 * that. */
void ls_stored_position_discard_if(bool (*is_unwanted)(void));

#endif
