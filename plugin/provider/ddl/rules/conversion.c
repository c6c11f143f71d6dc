/* See conversion.h. */
#include "plugin/provider/ddl/rules/conversion.h"

#include "plugin/server/constants.h"

#include <stddef.h>
#include <string.h>

bool ls_conversion_is_servers_schema(const char *db)
{
    return strcmp(db, "mysql") == 0 || strcmp(db, "sys") == 0 ||
           strcmp(db, "performance_schema") == 0;
}

bool ls_conversion_may_blame_innodb(unsigned error)
{
    static const unsigned errors[] = {LS_ER_CANT_CREATE_TABLE, /* options, too many columns */
                                      LS_ER_ILLEGAL_HA,
                                      LS_ER_DUP_KEYNAME, /* the index of a foreign key */
                                      LS_ER_TOO_MANY_KEYS,
                                      LS_ER_TOO_MANY_KEY_PARTS,
                                      LS_ER_TOO_LONG_KEY,
                                      LS_ER_WRONG_AUTO_KEY, /* AUTO_INCREMENT within groups */
                                      LS_ER_TOO_MANY_FIELDS,
                                      LS_ER_TOO_BIG_ROWSIZE,
                                      LS_ER_WRONG_COLUMN_NAME, /* DB_ROW_ID, FTS_DOC_ID */
                                      LS_ER_CHECK_NOT_IMPLEMENTED,
                                      LS_ER_TABLE_CANT_HANDLE_FT,
                                      LS_ER_WRONG_NAME_FOR_INDEX,
                                      LS_ER_BAD_FT_COLUMN,
                                      LS_ER_OPTION_PREVENTS_STATEMENT, /* enforce_storage_engine */
                                      LS_ER_ILLEGAL_HA_CREATE_OPTION,
                                      LS_ER_INDEX_COLUMN_TOO_LONG,
                                      LS_ER_INNODB_FT_WRONG_DOCID_COLUMN,
                                      LS_ER_INNODB_FT_WRONG_DOCID_INDEX,
                                      LS_ER_UNKNOWN_OPTION};

    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        if (errors[i] == error) {
            return true;
        }
    }
    return false;
}
