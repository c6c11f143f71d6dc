/* Classes of the server's errors. */
#include "plugin/provider/ddl/rules/error_classes.h"

#include <stddef.h>

enum {
    ER_DBACCESS_DENIED_ERROR = 1044,
    ER_ACCESS_DENIED_ERROR = 1045,
    ER_TABLE_NOT_LOCKED_FOR_WRITE = 1099,
    ER_TABLE_NOT_LOCKED = 1100,
    ER_TOO_BIG_SELECT = 1104,
    ER_TABLEACCESS_DENIED_ERROR = 1142,
    ER_COLUMNACCESS_DENIED_ERROR = 1143,
    ER_NO_SUCH_TABLE = 1146,
    ER_UPDATE_WITHOUT_KEY_IN_SAFE_MODE = 1175,
    ER_LOCK_OR_ACTIVE_TRANSACTION = 1192,
    ER_CANT_UPDATE_WITH_READLOCK = 1223,
    ER_SPECIFIC_ACCESS_DENIED_ERROR = 1227,
    ER_OPTION_PREVENTS_STATEMENT = 1290,
    ER_VIEW_INVALID = 1356,
    ER_PROCACCESS_DENIED_ERROR = 1370,
    ER_CANT_CREATE_USER_WITH_GRANT = 1410,
    ER_BINLOG_UNSAFE_ROUTINE = 1418,
    ER_BINLOG_CREATE_ROUTINE_NEED_SUPER = 1419,
    ER_MALFORMED_DEFINER = 1446,
    ER_NEED_REPREPARE = 1615,
    ER_LOCK_ABORTED = 1689,
    ER_ACCESS_DENIED_NO_PASSWORD_ERROR = 1698,
    ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION = 1792,
    ER_ALTER_OPERATION_NOT_SUPPORTED = 1845,
    ER_ALTER_OPERATION_NOT_SUPPORTED_REASON = 1846,
};

enum ls_refusal ls_refusal_of(unsigned error)
{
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
    case ER_CANT_CREATE_USER_WITH_GRANT:
    case ER_BINLOG_CREATE_ROUTINE_NEED_SUPER:
    case ER_ACCESS_DENIED_NO_PASSWORD_ERROR:
    case ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION:
    case ER_LOCK_ABORTED: /* a KILL before the statement ends its first wait for a table lock */
    case ER_MALFORMED_DEFINER: /* CURRENT_ROLE without a role; an applier takes the account */
    case ER_NEED_REPREPARE:    /* the server prepares the statement again, and then repeats it */
    case ER_TOO_BIG_SELECT:
    case ER_UPDATE_WITHOUT_KEY_IN_SAFE_MODE:
        return LS_REFUSAL_SESSION;
    case ER_OPTION_PREVENTS_STATEMENT:
    case ER_BINLOG_UNSAFE_ROUTINE:
    case ER_ALTER_OPERATION_NOT_SUPPORTED:
    case ER_ALTER_OPERATION_NOT_SUPPORTED_REASON:
        return LS_REFUSAL_METHOD;
    default:
        return LS_REFUSAL_NONE;
    }
}

static bool is_among(unsigned error, const unsigned *errors, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (errors[i] == error) {
            return true;
        }
    }
    return false;
}

bool ls_refusal_is_of_existence(unsigned error)
{
    static const unsigned errors[] = {
        1007, 1008, 1049,       /* database */
        1050, 1051, 1146, 1356, /* table */
        1965, 4091, 4092,       /* view, sequence */
        1060, 1061, 1068, 1091, /* column, index */
        1113,                   /* any column: sql_if_exists makes the server forget a LIKE */
        1826,                   /* constraint */
        1304, 1305,             /* routine */
        1359, 1360,             /* trigger */
        1537, 1539,             /* event */
        1396, 1141, 1147, 1403, /* account, privilege */
        1290,                   /* all accounts, under skip-grant-tables */
        1476, 1477,             /* server */
        1125, 1968,             /* loadable function, plugin */
        4165,                   /* a table that is not replicated, under STRICT_REPLICATION */
    };

    return is_among(error, errors, sizeof(errors) / sizeof(errors[0]));
}

bool ls_refusal_is_of_rows(unsigned error)
{
    static const unsigned errors[] = {
        1022, 1062, 1169, 1586, 1859,                   /* duplicates */
        1048, 1138, 1263, 1364,                         /* NULL, or no value */
        1264, 1265, 1292, 1366, 1367, 1406, 1416,       /* a value that its column cannot take */
        1300, 1365, 1411, 1441, 1690, 1916, 1918, 1977, /* or that an expression cannot */
        167,  1467,                                     /* AUTO_INCREMENT runs out */
        1526, 1737, 4025,                               /* partitions, CHECK */
    };

    return is_among(error, errors, sizeof(errors) / sizeof(errors[0]));
}

bool ls_refusal_is_of_orphan(unsigned error)
{
    return error == 1216 || error == 1452; /* ER_NO_REFERENCED_ROW, and its second form */
}

bool ls_refusal_is_of_kill(unsigned error)
{
    return error == 1053 || error == 1927 || error == 1969; /* shutdown, connection, time */
}

bool ls_refusal_is_of_function_body(unsigned error)
{
    return error == ER_BINLOG_UNSAFE_ROUTINE;
}

bool ls_refusal_misses_table(unsigned error)
{
    return error == ER_NO_SUCH_TABLE || error == ER_VIEW_INVALID;
}

bool ls_refusal_is_of_swap(unsigned error)
{
    return error == 1025; /* ER_ERROR_ON_RENAME */
}
