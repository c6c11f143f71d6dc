/* Turns the values of a row image into text. */
#ifndef LS_BINLOG_VALUES_H
#define LS_BINLOG_VALUES_H

#include "plugin/binlog/rows.h"

enum ls_value_class {
    LS_CLASS_INTEGER,
    LS_CLASS_NUMBER, /* DECIMAL, YEAR, FLOAT and DOUBLE; the last two as their exact DOUBLE */
    LS_CLASS_BITS,   /* ENUM, SET and BIT, as an unsigned number */
    LS_CLASS_TIME,   /* a TIMESTAMP is in UTC */
    LS_CLASS_BYTES,
};

enum ls_value_class ls_column_class(const struct ls_column *c);

#define LS_VALUE_TEXT_SIZE 96
/* For a value that is set, of any class but LS_CLASS_BYTES. */
void ls_value_format(const struct ls_column *c, const struct ls_value *v, bool is_unsigned,
                     char out[LS_VALUE_TEXT_SIZE]);

/* Whether it is a date that the calendar lacks, such as 0000-00-00, 2026-00-01 or 2026-02-31. */
bool ls_value_is_odd_date(const struct ls_column *c, const struct ls_value *v);

/* Makes v the plain value if its column is COMPRESSED. *inflated is for free(). False: corrupt. */
bool ls_value_inflate(const struct ls_column *c, struct ls_value *v, void **inflated);

#endif
