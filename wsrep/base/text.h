/* Helpers for text from users and from other nodes. */
#ifndef LS_BASE_TEXT_H
#define LS_BASE_TEXT_H

#include <stddef.h>
#include <stdint.h>

/* Copies as much of text as fits, with a NUL. It cuts between UTF-8 characters, because a partial
 * one makes a reader reject the whole text. size > 0. */
void ls_text_copy(char *out, size_t size, const char *text);

/* Decodes the UTF-8 character (RFC 3629) that the `left` bytes at text begin with; left > 0.
 * Returns its size, or 0 if it is invalid, overlong, a surrogate or cut off. It reads no further
 * than the first byte that does not fit, such as a NUL. */
#define LS_TEXT_UTF8_MAX_BYTES 4
size_t ls_text_decode_utf8(const void *text, size_t left, uint32_t *code);

/* A control character, which could break a line or control a terminal. Log lines and status
 * variables must not contain one. */
bool ls_text_is_control(char c);
/* An ASCII letter or digit, or a character of `others`. */
bool ls_text_is_word(char c, const char *others);

/* Reads `size` bytes from twice as many hex digits of either case. False: another character, such
 * as a NUL, is among them. It reads no further than that one. */
bool ls_text_from_hex(const char *digits, void *bytes, size_t size);

/* Returns the size of the UTF-8 byte-order mark with which text begins; 0 if it has none. The text
 * ends after len bytes or at a NUL. */
size_t ls_text_mark_size(const char *text, size_t len);

/* Cuts the next line out of the NUL-terminated text at *cursor, in place, and moves *cursor behind
 * it. A line ends with LF, CRLF or CR. The result has neither the line end nor a UTF-8 byte-order
 * mark at its start; blanks stay. NULL: no line is left. */
char *ls_text_next_line(char **cursor);

/* Removes white space from both ends, in place, and returns the new start. That includes the
 * no-break space (U+00A0) of text copied from a web page, and byte-order marks. */
char *ls_text_trim(char *text);

/* Removes one pair of quotes that encloses all of text, in place, and returns the new start: single
 * or double, straight or typographic. */
char *ls_text_unquote(char *text);

/* Whether a file that begins with these bytes was saved as UTF-16, which no reader of ours takes.
 */
bool ls_text_is_utf16(const void *bytes, size_t len);

/* How many characters must be inserted, deleted, replaced or swapped with their neighbour to turn
 * a into b, ignoring case. SIZE_MAX if either is longer than LS_TEXT_DISTANCE_MAX_BYTES. */
#define LS_TEXT_DISTANCE_MAX_BYTES 127
size_t ls_text_distance(const char *a, const char *b);

/* Finds the name to offer for a misspelt word: call it for each known name, with the previous
 * result as best (NULL at first). Returns candidate if it is close to word and closer than best. */
const char *ls_text_nearer(const char *word, const char *best, const char *candidate);

#endif
