/* Controls the writes of the log's background thread. Link with --wrap=ls_file_write_pieces_at and
 * --wrap=ls_clock_us. */
#ifndef LS_TEST_LOG_HELD_WRITE_H
#define LS_TEST_LOG_HELD_WRITE_H

/* Files below dir ("": all) stop at the second slice of each large entry. The log takes such a
 * write for one that makes progress, however long the test waits, unless it is `stalled`. */
void held_write_hold(const char *dir, bool stalled);
/* Waits until so many writes are stopped. False after 20 s. */
bool held_write_await(int count);
/* Lets one of them finish. */
void held_write_pass_one(void);
/* Lets all go on, or fail with an I/O error. */
void held_write_release(bool fail);

#endif
