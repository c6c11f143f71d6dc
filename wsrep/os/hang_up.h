/* The end of a connection that other code in this process serves. */
#ifndef LS_OS_HANG_UP_H
#define LS_OS_HANG_UP_H

/* Lets the owner of the socket write its answer, and then read the end of the stream. Call it on
 * the owner's thread. Returns false if it is no TCP socket, or the peer has already sent more. */
bool ls_hang_up_after_answer(int fd);
/* Hangs up like ls_hang_up_after_answer(), but on any stream socket, and whatever the peer has
 * sent. The owner may still read that. */
bool ls_hang_up_any_after_answer(int fd);
/* Whether the peer has closed the stream socket, and all that it sent has been read. */
bool ls_hang_up_is_by_peer(int fd);

#endif
