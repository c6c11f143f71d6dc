/* Notes the rows that clients read FOR UPDATE, update or delete while cluster.transparent is on,
 * for rule 72 (locking reads). server/transparent/row_claims.h keeps them. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_LOCKING_READS_H
#define LS_PROVIDER_MARIADB_HOOKS_LOCKING_READS_H

#include <stdint.h>

/* Begins to note rows, for hooks.c. Returns false if it cannot. */
bool ls_hook_locking_reads(void);

/* For handler.c. Each notes the type of a lock: that of external_lock(), and of start_stmt(). */
void ls_locking_reads_note_lock(const void *handler, int type);
void ls_locking_reads_note_statement(const void *handler, int type);
/* Returns whether the handler's next read locks its row. If so, pass the result of that read to the
 * second function, which returns it. */
bool ls_locking_reads_begin(const void *handler);
int ls_locking_reads_end(void *handler, const uint8_t *row, int error);
/* Notes that the handler's last row has failed the statement's condition. */
void ls_locking_reads_reject(const void *handler);
/* Notes a row that the handler has updated or deleted. */
void ls_locking_reads_note_write(void *handler, const uint8_t *row);

/* Passes on the last rows that this thread's statement has read. Call it before a commit, which can
 * precede the end of that statement. */
void ls_locking_reads_flush(void);

#endif
