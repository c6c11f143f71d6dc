/* "utf8" means utf8mb3 or utf8mb4, by the old_mode of the thread that parses the statement. An
 * applier or a restore may have another one, and SET STATEMENT takes effect only after parsing. */
#ifndef LS_CTL_CMD_ALTER_UTF8_H
#define LS_CTL_CMD_ALTER_UTF8_H

#include "plugin/ctl/cli/text.h"

/* Adds the clauses, with `meaning` in place of "utf8" in the names of character sets and
 * collations. They have no comments, as in struct ls_alter_change. */
void ls_alter_utf8_spell_out(const char *clauses, const char *meaning, struct ls_ctl_buf *out);

#endif
