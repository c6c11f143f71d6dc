/* Takes the literals out of a statement, so that it can be shown without rows or passwords. */
#ifndef LS_SQL_LITERALS_H
#define LS_SQL_LITERALS_H

#include <stddef.h>

#define LS_LITERALS_SHOWN_SIZE 320

/* Writes the statement as one line, with its keywords, names and operators. A literal becomes ?,
 * and a list of them "?, ...". Comments are left out. The result ends with "..." if the text is too
 * long, or where an unknown sql_mode or character set could make a literal look like a name. The
 * text may be any bytes, and may be cut off anywhere. */
void ls_literals_strip(const char *text, size_t len, char out[LS_LITERALS_SHOWN_SIZE]);

#endif
