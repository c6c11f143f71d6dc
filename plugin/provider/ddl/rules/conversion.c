/* See conversion.h. */
#include "plugin/provider/ddl/rules/conversion.h"

#include <stddef.h>
#include <string.h>

bool ls_conversion_is_servers_schema(const char *db)
{
    return strcmp(db, "mysql") == 0 || strcmp(db, "sys") == 0 ||
           strcmp(db, "performance_schema") == 0;
}

bool ls_conversion_may_blame_innodb(unsigned error)
{
    static const unsigned errors[] = {
        1005, /* ER_CANT_CREATE_TABLE: options, too many columns */
        1031, /* ER_ILLEGAL_HA */
        1061, /* ER_DUP_KEYNAME: the index of a foreign key */
        1069, /* ER_TOO_MANY_KEYS */
        1070, /* ER_TOO_MANY_KEY_PARTS */
        1071, /* ER_TOO_LONG_KEY */
        1075, /* ER_WRONG_AUTO_KEY: AUTO_INCREMENT within groups */
        1117, /* ER_TOO_MANY_FIELDS */
        1118, /* ER_TOO_BIG_ROWSIZE */
        1166, /* ER_WRONG_COLUMN_NAME: DB_ROW_ID, FTS_DOC_ID */
        1178, /* ER_CHECK_NOT_IMPLEMENTED */
        1214, /* ER_TABLE_CANT_HANDLE_FT */
        1280, /* ER_WRONG_NAME_FOR_INDEX */
        1283, /* ER_BAD_FT_COLUMN */
        1290, /* ER_OPTION_PREVENTS_STATEMENT: enforce_storage_engine */
        1478, /* ER_ILLEGAL_HA_CREATE_OPTION */
        1709, /* ER_INDEX_COLUMN_TOO_LONG */
        1797, /* ER_INNODB_FT_WRONG_DOCID_COLUMN */
        1798, /* ER_INNODB_FT_WRONG_DOCID_INDEX */
        1911, /* ER_UNKNOWN_OPTION */
    };

    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        if (errors[i] == error) {
            return true;
        }
    }
    return false;
}
