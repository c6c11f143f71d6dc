/* Finds out what a schema change that settles (plugin/records/change_rule.h) has made of this
 * node's table.
 *
 * The command's session holds a user lock for as long as it may run its statement. The server ends
 * that session when its connection closes or falls silent, but only after a statement that runs has
 * ended. A thread waits until the lock is free, and then compares the table's definition file with
 * the one at BEGIN: each ALTER TABLE writes a new id into it. No statement is admitted afterwards,
 * so the answer is final. */
#ifndef LS_PROVIDER_DDL_CHANGE_TABLE_H
#define LS_PROVIDER_DDL_CHANGE_TABLE_H

#include "plugin/records/change_rule.h"

struct ls_table_watch;

struct ls_table_watch *ls_table_watch_create(void);
void ls_table_watch_destroy(struct ls_table_watch *w);

/* At BEGIN, on an applier: notes the table's file, and stores that and the record in `dir` for a
 * restart. */
enum ls_rc ls_table_watch_begin(struct ls_table_watch *w, const char *data_dir, const char *dir,
                                const struct ls_change_record *begin, struct ls_error *err);
/* At a start with the change's mark. False: nothing is stored. */
bool ls_table_watch_load(struct ls_table_watch *w, const char *data_dir, const char *dir,
                         struct ls_change_record *begin);
/* Forgets the change, also in `dir`. */
enum ls_rc ls_table_watch_end(struct ls_table_watch *w, const char *dir, struct ls_error *err);

/* The session is about to run its statement. False: that is too late. */
bool ls_table_watch_admit(struct ls_table_watch *w);
/* Never waits, and starts the thread if need be; only while the storage engines are up. False: the
 * session may still be there. The table stays unknown if this node has not applied BEGIN, or cannot
 * read the server's locks or the file. */
bool ls_table_watch_result(struct ls_table_watch *w, enum ls_change_table *out);
/* Reads the file now. */
enum ls_change_table ls_table_watch_look(struct ls_table_watch *w);

#endif
