/* Turns the bytes of a column into the text that a client would see. */
#ifndef LS_CTL_SCHEMA_VALUE_TEXT_H
#define LS_CTL_SCHEMA_VALUE_TEXT_H

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/schema/columns.h"

/* Replaces the bytes with their text in UTF-8. False: they have none that can be printed, and are
 * unchanged. column may be NULL. */
bool ls_make_readable(struct ls_ctl_buf *bytes, const struct ls_table_column *column);

#endif
