/* Keeps old records out of the end of InnoDB's redo log.
 *
 * InnoDB fills two buffers in turn, and never clears them. While the records fit into the first
 * block, it puts an end mark behind them and writes that block from the buffer in use. Another
 * thread can overwrite the mark during that write. If its records end where an old one begins, a
 * crash recovery applies the old ones again, because their checksums do not cover the LSN. That
 * doubles rows, or rolls committed ones back.
 *
 * A write of more than one block is from a buffer that no thread uses until the write returns.
 * The hook then clears its first block, and a zero is an end mark. What is written stays as it is.
 * InnoDB also changes buffers when the records fill exactly one block. That write looks like one
 * from the buffer in use, so the block keeps its old records for one more turn. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_REDO_WRITE_H
#define LS_PROVIDER_MARIADB_HOOKS_REDO_WRITE_H

/* Allows hooks.c to install the hook. It writes into InnoDB's memory, so it stays out unless this
 * is called first. */
void ls_redo_write_permit(void);

/* For hooks.c. */
bool ls_hook_redo_write(void);
/* Whether that has succeeded. */
bool ls_redo_write_is_hooked(void);

#endif
