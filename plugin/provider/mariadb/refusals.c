/* The errors of the checks that the server makes before it changes anything, and before it takes an
 * exclusive lock. Both matter: DROP TABLE a, missing drops a and then fails with 1051, and an
 * exclusive lock rolls back other nodes' streaming transactions, which every node must do alike. */
#include "plugin/provider/mariadb/refusals.h"

enum {
    ER_DBACCESS_DENIED_ERROR = 1044,
    ER_ACCESS_DENIED_ERROR = 1045,
    ER_TABLE_NOT_LOCKED_FOR_WRITE = 1099,
    ER_TABLE_NOT_LOCKED = 1100,
    ER_TABLEACCESS_DENIED_ERROR = 1142,
    ER_COLUMNACCESS_DENIED_ERROR = 1143,
    ER_LOCK_OR_ACTIVE_TRANSACTION = 1192,
    ER_CANT_UPDATE_WITH_READLOCK = 1223,
    ER_SPECIFIC_ACCESS_DENIED_ERROR = 1227,
    ER_PROCACCESS_DENIED_ERROR = 1370,
    ER_ACCESS_DENIED_NO_PASSWORD_ERROR = 1698,
    ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION = 1792,
    ER_ALTER_OPERATION_NOT_SUPPORTED = 1845,
    ER_ALTER_OPERATION_NOT_SUPPORTED_REASON = 1846,
};

enum ls_refusal ls_refusal_of(unsigned error, bool writes_rows)
{
    if (writes_rows) {
        return LS_REFUSAL_NONE;
    }
    switch (error) {
    case ER_DBACCESS_DENIED_ERROR:
    case ER_ACCESS_DENIED_ERROR:
    case ER_TABLE_NOT_LOCKED_FOR_WRITE:
    case ER_TABLE_NOT_LOCKED:
    case ER_TABLEACCESS_DENIED_ERROR:
    case ER_COLUMNACCESS_DENIED_ERROR:
    case ER_LOCK_OR_ACTIVE_TRANSACTION:
    case ER_CANT_UPDATE_WITH_READLOCK:
    case ER_SPECIFIC_ACCESS_DENIED_ERROR:
    case ER_PROCACCESS_DENIED_ERROR:
    case ER_ACCESS_DENIED_NO_PASSWORD_ERROR:
    case ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION:
        return LS_REFUSAL_SESSION;
    case ER_ALTER_OPERATION_NOT_SUPPORTED:
    case ER_ALTER_OPERATION_NOT_SUPPORTED_REASON:
        return LS_REFUSAL_METHOD;
    default:
        return LS_REFUSAL_NONE;
    }
}
