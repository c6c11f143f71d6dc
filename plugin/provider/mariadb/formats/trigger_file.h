/* Reads the definitions in a table's .TRG file, which may be any bytes. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_TRIGGER_FILE_H
#define LS_PROVIDER_MARIADB_FORMATS_TRIGGER_FILE_H

#include "plugin/sql/lexer.h"

typedef bool ls_trigger_test(void *ctx, const struct ls_sql_text *definition);

/* Whether the test holds for each CREATE TRIGGER in the file. Returns false also if the file is
 * invalid, or a definition is not in UTF-8. `file` must end with a NUL, and is changed. */
bool ls_trigger_file_all(char *file, ls_trigger_test *test, void *ctx);

#endif
