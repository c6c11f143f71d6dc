/* Keeps the mark that vouches that all changes to this database were replicated; see
 * sst/state/local_data.h. The state is the process's, because the server's hook has no context and
 * the mark is renewed at exit. */
#ifndef LS_PROVIDER_NODE_REPLICATED_H
#define LS_PROVIDER_NODE_REPLICATED_H

#include <stdbool.h>

/* At init. Removes a mark that is outdated, or that this process could not keep true. */
void ls_replicated_init(const char *data_dir);
/* The database is a donor's copy, or the first of a new cluster. */
void ls_replicated_begin(void);
/* Before a session may change the database on this node only. */
void ls_replicated_end(void);
/* A few times a second. A tablespace that has appeared while no TOI statement ran ends the mark: it
 * may be on this node only, as one that is about to be imported. */
void ls_replicated_look(void);
/* Right before and after the execution of a TOI statement. Both look first. */
void ls_replicated_set_statement(bool runs);
bool ls_replicated_holds(void);

#endif
