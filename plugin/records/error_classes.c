/* Classes of the server's errors. */
#include "plugin/records/error_classes.h"

#include "plugin/server/constants.h"

#include <stddef.h>

enum ls_refusal ls_refusal_of(unsigned error)
{
    switch (error) {
    case LS_ER_DBACCESS_DENIED_ERROR:
    case LS_ER_ACCESS_DENIED_ERROR:
    case LS_ER_TABLE_NOT_LOCKED_FOR_WRITE:
    case LS_ER_TABLE_NOT_LOCKED:
    case LS_ER_TABLEACCESS_DENIED_ERROR:
    case LS_ER_COLUMNACCESS_DENIED_ERROR:
    case LS_ER_LOCK_OR_ACTIVE_TRANSACTION:
    case LS_ER_CANT_UPDATE_WITH_READLOCK:
    case LS_ER_SPECIFIC_ACCESS_DENIED_ERROR:
    case LS_ER_PROCACCESS_DENIED_ERROR:
    case LS_ER_CANT_CREATE_USER_WITH_GRANT:
    case LS_ER_BINLOG_CREATE_ROUTINE_NEED_SUPER:
    case LS_ER_ACCESS_DENIED_NO_PASSWORD_ERROR:
    case LS_ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION:
    case LS_ER_LOCK_ABORTED: /* a KILL before the statement ends its first wait for a table lock */
    case LS_ER_MALFORMED_DEFINER: /* CURRENT_ROLE without a role; an applier takes the account */
    case LS_ER_NEED_REPREPARE:    /* the server prepares the statement again, and then repeats it */
    case LS_ER_TOO_BIG_SELECT:
    case LS_ER_UPDATE_WITHOUT_KEY_IN_SAFE_MODE:
        return LS_REFUSAL_SESSION;
    case LS_ER_OPTION_PREVENTS_STATEMENT:
    case LS_ER_BINLOG_UNSAFE_ROUTINE:
    case LS_ER_BAD_LOG_STATEMENT:
    case LS_ER_ALTER_OPERATION_NOT_SUPPORTED:
    case LS_ER_ALTER_OPERATION_NOT_SUPPORTED_REASON:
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

bool ls_refusal_is_of_object(unsigned error)
{
    static const unsigned errors[] = {
        /* database */
        LS_ER_DB_CREATE_EXISTS, LS_ER_DB_DROP_EXISTS, LS_ER_BAD_DB_ERROR,
        /* table */
        LS_ER_TABLE_EXISTS_ERROR, LS_ER_BAD_TABLE_ERROR, LS_ER_NO_SUCH_TABLE, LS_ER_VIEW_INVALID,
        /* view, sequence */
        LS_ER_IT_IS_A_VIEW, LS_ER_UNKNOWN_SEQUENCES, LS_ER_UNKNOWN_VIEW,
        /* column, index */
        LS_ER_DUP_FIELDNAME, LS_ER_DUP_KEYNAME, LS_ER_MULTIPLE_PRI_KEY,
        LS_ER_CANT_DROP_FIELD_OR_KEY,
        /* any column: sql_if_exists makes the server forget a LIKE */
        LS_ER_TABLE_MUST_HAVE_COLUMNS,
        /* constraint */
        LS_ER_DUP_CONSTRAINT_NAME,
        /* routine */
        LS_ER_SP_ALREADY_EXISTS, LS_ER_SP_DOES_NOT_EXIST,
        /* trigger */
        LS_ER_TRG_ALREADY_EXISTS, LS_ER_TRG_DOES_NOT_EXIST,
        /* event */
        LS_ER_EVENT_ALREADY_EXISTS, LS_ER_EVENT_DOES_NOT_EXIST,
        /* account, privilege */
        LS_ER_CANNOT_USER, LS_ER_NONEXISTING_GRANT, LS_ER_NONEXISTING_TABLE_GRANT,
        LS_ER_NONEXISTING_PROC_GRANT,
        /* server */
        LS_ER_FOREIGN_SERVER_EXISTS, LS_ER_FOREIGN_SERVER_DOESNT_EXIST,
        /* loadable function, plugin */
        LS_ER_UDF_EXISTS, LS_ER_PLUGIN_INSTALLED};

    return is_among(error, errors, sizeof(errors) / sizeof(errors[0]));
}

/* skip-grant-tables hides all accounts, and STRICT_REPLICATION a table that is not replicated. */
bool ls_refusal_is_of_existence(unsigned error)
{
    return ls_refusal_is_of_object(error) || error == LS_ER_OPTION_PREVENTS_STATEMENT ||
           error == LS_ER_GALERA_REPLICATION_NOT_SUPPORTED;
}

bool ls_refusal_is_of_password(unsigned error)
{
    return error == LS_ER_NOT_VALID_PASSWORD || error == LS_ER_PASSWD_LENGTH ||
           error == LS_ER_PLUGIN_IS_NOT_LOADED;
}

bool ls_refusal_is_of_validation(unsigned error)
{
    return error == LS_ER_NOT_VALID_PASSWORD || error == LS_ER_OPTION_PREVENTS_STATEMENT;
}

bool ls_refusal_is_of_rows(unsigned error)
{
    static const unsigned errors[] = {
        /* duplicates */
        LS_ER_DUP_KEY, LS_ER_DUP_ENTRY, LS_ER_DUP_UNIQUE, LS_ER_DUP_ENTRY_WITH_KEY_NAME,
        LS_ER_DUP_UNKNOWN_IN_INDEX,
        /* NULL, or no value */
        LS_ER_BAD_NULL_ERROR, LS_ER_INVALID_USE_OF_NULL, LS_ER_WARN_NULL_TO_NOTNULL,
        LS_ER_NO_DEFAULT_FOR_FIELD,
        /* a value that its column cannot take */
        LS_ER_WARN_DATA_OUT_OF_RANGE, LS_WARN_DATA_TRUNCATED, LS_ER_TRUNCATED_WRONG_VALUE,
        LS_ER_TRUNCATED_WRONG_VALUE_FOR_FIELD, LS_ER_ILLEGAL_VALUE_FOR_TYPE, LS_ER_DATA_TOO_LONG,
        LS_ER_CANT_CREATE_GEOMETRY_OBJECT,
        /* or that an expression cannot */
        LS_ER_INVALID_CHARACTER_STRING, LS_ER_DIVISION_BY_ZERO, LS_ER_WRONG_VALUE_FOR_TYPE,
        LS_ER_DATETIME_FUNCTION_OVERFLOW, LS_ER_DATA_OUT_OF_RANGE, LS_ER_DATA_OVERFLOW,
        LS_ER_BAD_DATA, LS_ER_CANNOT_CONVERT_CHARACTER,
        /* AUTO_INCREMENT runs out */
        LS_HA_ERR_AUTOINC_ERANGE, LS_ER_AUTOINC_READ_FAILED,
        /* partitions, CHECK */
        LS_ER_NO_PARTITION_FOR_GIVEN_VALUE, LS_ER_ROW_DOES_NOT_MATCH_PARTITION,
        LS_ER_CONSTRAINT_FAILED};

    return is_among(error, errors, sizeof(errors) / sizeof(errors[0]));
}

bool ls_refusal_is_of_orphan(unsigned error)
{
    return error == LS_ER_NO_REFERENCED_ROW || error == LS_ER_NO_REFERENCED_ROW_2;
}

bool ls_refusal_is_of_kill(unsigned error)
{
    return error == LS_ER_SERVER_SHUTDOWN || error == LS_ER_CONNECTION_KILLED ||
           error == LS_ER_STATEMENT_TIMEOUT;
}

bool ls_refusal_is_of_function_body(unsigned error)
{
    return error == LS_ER_BINLOG_UNSAFE_ROUTINE;
}

bool ls_refusal_misses_table(unsigned error)
{
    return error == LS_ER_NO_SUCH_TABLE || error == LS_ER_VIEW_INVALID;
}

bool ls_refusal_is_of_swap(unsigned error)
{
    return error == LS_ER_ERROR_ON_RENAME;
}
