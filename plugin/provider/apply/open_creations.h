/* Knows whether a client's CREATE TABLE ... SELECT with a foreign key is open on this node. InnoDB
 * reserves the constraint's name before the statement is ordered, and no lock shows that. An
 * earlier write-set with that name then fails here alone, although the data do not differ. So its
 * failure counts as local, and the client's statement gives way: it is replayed, and fails
 * everywhere. */
#ifndef LS_PROVIDER_APPLY_OPEN_CREATIONS_H
#define LS_PROVIDER_APPLY_OPEN_CREATIONS_H

/* Around such a statement, on its thread. Its table is committed or dropped by the end. */
void ls_open_creations_begin(void);
void ls_open_creations_end(void);
/* Whether this thread is in one. */
bool ls_open_creations_has_own(void);

/* Call it before this thread applies a write-set, or executes a TOI statement. */
void ls_open_creations_watch(void);
/* Whether one that was open since then may have caused this error. */
bool ls_open_creations_may_cause(unsigned code, const char *message);

#endif
