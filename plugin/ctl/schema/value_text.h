/* Turns the bytes of a column into the text that a client would see. */
#ifndef LS_CTL_SCHEMA_VALUE_TEXT_H
#define LS_CTL_SCHEMA_VALUE_TEXT_H

#include "plugin/ctl/cli/text.h"

#include <stdbool.h>

/* Replaces the bytes with their text in UTF-8. False: they have none that can be printed, and are
 * unchanged. column is NULL, or one of ls_schema_columns(). */
bool ls_make_readable(struct ls_ctl_buf *bytes, const json_t *column);

#endif
