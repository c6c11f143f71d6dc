/* Text that people or other nodes have given. */
#ifndef LS_BASE_TEXT_H
#define LS_BASE_TEXT_H

#include <stdbool.h>
#include <stddef.h>

/* As much of text as fits, with its NUL, cut between two characters (UTF-8): half a one makes
 * whoever reads it elsewhere take all of its text for invalid. size > 0. */
void ls_text_copy(char *out, size_t size, const char *text);

/* One that begins a line or speaks to a terminal: nothing for log lines and status variables. */
bool ls_text_is_control(char c);
/* A letter or digit of ASCII, or one of others. */
bool ls_text_is_word(char c, const char *others);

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
