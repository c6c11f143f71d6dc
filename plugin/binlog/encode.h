/* Turns values as SQL prints them into those of a row event: the reverse of values.h. */
#ifndef LS_BINLOG_ENCODE_H
#define LS_BINLOG_ENCODE_H

#include "plugin/binlog/rows.h"

#define LS_VALUE_FIXED_MAX 32

/* Writes the c->size bytes of a column without a prefix. ENUM, SET, BIT and YEAR are given as
 * numbers, and a TIMESTAMP in UTC. False: the text is no such value. */
bool ls_value_encode(const struct ls_column *c, const char *text, uint8_t out[LS_VALUE_FIXED_MAX]);

#endif
