/* Lists the errors that are known to depend on the data. Whatever is not listed here starts no
 * vote, because a vote can discard an acknowledged commit. */
#include "plugin/provider/apply/error_rule.h"

#include "plugin/provider/mariadb/server/schema/table_files.h"
#include "plugin/records/error_classes.h"
#include "plugin/server/constants.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define CODE_LABEL " Error_code: "
#define ERRNO_LABEL "(Errcode: "
#define CODE_DIGITS 5
#define FIRST_SERVER_ERROR 1000 /* those of its file layer and of the storage engines lie below */
#define IS_AMONG(code, list) is_among(code, list, sizeof(list) / sizeof((list)[0]))

/* Beside those of ls_refusal_is_of_rows(). */
static const unsigned of_data[] = {
    /* the row is missing */
    LS_HA_ERR_KEY_NOT_FOUND, LS_ER_KEY_NOT_FOUND,
    /* a duplicate, also in a child */
    LS_HA_ERR_FOUND_DUPP_KEY, LS_HA_ERR_FOUND_DUPP_UNIQUE,
    LS_ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO, LS_ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO,
    /* a foreign key */
    LS_HA_ERR_NO_REFERENCED_ROW, LS_HA_ERR_ROW_IS_REFERENCED, LS_ER_NO_REFERENCED_ROW,
    LS_ER_ROW_IS_REFERENCED, LS_ER_ROW_IS_REFERENCED_2, LS_ER_NO_REFERENCED_ROW_2,
    /* its cascade is too deep */
    LS_HA_ERR_FK_DEPTH_EXCEEDED,
    /* CREATE TABLE ... SELECT cannot have that key */
    LS_HA_ERR_CANNOT_ADD_FOREIGN, LS_ER_CANNOT_ADD_FOREIGN, LS_ER_FK_NO_INDEX_CHILD,
    LS_ER_FK_NO_INDEX_PARENT, LS_ER_DUP_CONSTRAINT_NAME,
    /* the table is missing, exists, or is a view */
    LS_ER_BAD_DB_ERROR, LS_ER_TABLE_EXISTS_ERROR, LS_ER_NO_SUCH_TABLE, LS_ER_WRONG_OBJECT,
    /* it has another definition */
    LS_ER_BAD_FIELD_ERROR, LS_ER_BINLOG_ROW_WRONG_TABLE_DEF, LS_ER_SLAVE_CONVERSION_FAILED,
    LS_ER_SLAVE_CANT_CREATE_CONVERSION, LS_ER_ILLEGAL_HA,
    /* DDL misses an account, a role or a partition */
    LS_ER_PASSWORD_NO_MATCH, LS_ER_INVALID_ROLE, LS_ER_PARTITION_MGMT_ON_NONPARTITIONED,
    LS_ER_PARTITION_DOES_NOT_EXIST,
    /* or meets a foreign key */
    LS_ER_DROP_INDEX_FK, LS_ER_TRUNCATE_ILLEGAL_FK, LS_ER_FK_COLUMN_CANNOT_DROP,
    LS_ER_FK_COLUMN_CANNOT_DROP_CHILD, LS_ER_FK_COLUMN_CANNOT_CHANGE,
    LS_ER_FK_COLUMN_CANNOT_CHANGE_CHILD,
    /* the row fits no page, or no partition */
    LS_HA_ERR_TO_BIG_ROW, LS_ER_TOO_BIG_ROWSIZE, LS_ER_NO_PARTITION_FOR_GIVEN_VALUE_SILENT,
    LS_ER_ROW_DOES_NOT_MATCH_GIVEN_PARTITION_SET,
    /* a full-text document's id; a sequence's values */
    LS_HA_FTS_INVALID_DOCID, LS_ER_SEQUENCE_RUN_OUT, LS_ER_SEQUENCE_INVALID_TABLE_STRUCTURE,
    /* a trigger, under slave_run_triggers_for_rbr */
    LS_ER_SUBQUERY_NO_1_ROW, LS_ER_CANT_UPDATE_USED_TABLE_IN_SF_OR_TRG, LS_ER_SIGNAL_EXCEPTION};

/* These follow from the write-set's own text or values, so waiting cures none. An unknown engine,
 * collation, type or option is not among them, because a plugin or an upgrade supplies it. Nor are
 * ER_ILLEGAL_HA_CREATE_OPTION and ER_INDEX_COLUMN_TOO_LONG, which depend on InnoDB's settings. */
static const unsigned of_contents[] = {
    /* syntax; a malformed row event */
    LS_ER_PARSE_ERROR, LS_ER_EMPTY_QUERY, LS_ER_SYNTAX_ERROR, LS_ER_WRONG_USAGE,
    LS_ER_CONFLICTING_DECLARATIONS, LS_ER_RESERVED_SYNTAX, LS_ER_SLAVE_CORRUPT_EVENT,
    /* a name */
    LS_ER_NO_DB_ERROR, LS_ER_TOO_LONG_IDENT, LS_ER_WRONG_DB_NAME, LS_ER_WRONG_TABLE_NAME,
    LS_ER_WRONG_COLUMN_NAME, LS_ER_WRONG_NAME_FOR_INDEX, LS_ER_WRONG_PARTITION_NAME,
    /* the same one twice */
    LS_ER_DUP_FIELDNAME, LS_ER_DUP_KEYNAME, LS_ER_MULTIPLE_PRI_KEY, LS_ER_SAME_NAME_PARTITION,
    LS_ER_SAME_NAME_PARTITION_FIELD,
    /* a column's type */
    LS_ER_WRONG_FIELD_SPEC, LS_ER_TOO_BIG_FIELDLENGTH, LS_ER_TOO_BIG_SET,
    LS_ER_COLLATION_CHARSET_MISMATCH, LS_ER_DUPLICATED_VALUE_IN_TYPE, LS_ER_TOO_BIG_SCALE,
    LS_ER_TOO_BIG_PRECISION, LS_ER_M_BIGGER_THAN_D,
    /* its width, or its default */
    LS_ER_TOO_BIG_DISPLAYWIDTH, LS_ER_INVALID_YEAR_COLUMN_LENGTH, LS_ER_INVALID_FIELD_SIZE,
    LS_ER_INVALID_DEFAULT, LS_ER_INVALID_ON_UPDATE, LS_ER_INVALID_DEFAULT_VALUE_FOR_FIELD,
    LS_ER_INVISIBLE_NOT_NULL_WITHOUT_DEFAULT,
    /* an index */
    LS_ER_TOO_MANY_KEYS, LS_ER_TOO_MANY_KEY_PARTS, LS_ER_TOO_LONG_KEY,
    LS_ER_KEY_COLUMN_DOES_NOT_EXIST, LS_ER_BLOB_USED_AS_KEY, LS_ER_WRONG_AUTO_KEY,
    LS_ER_WRONG_SUB_KEY, LS_ER_NULL_COLUMN_IN_INDEX,
    /* its columns */
    LS_ER_WRONG_KEY_COLUMN, LS_ER_BLOB_KEY_WITHOUT_LENGTH, LS_ER_PRIMARY_CANT_HAVE_NULL,
    LS_ER_KEY_PART_0, LS_ER_COMPRESSED_COLUMN_USED_AS_KEY, LS_ER_TOO_LONG_KEYPART,
    LS_ER_NO_AUTOINCREMENT_WITH_UNIQUE, LS_ER_PK_INDEX_CANT_BE_IGNORED,
    /* a spatial or full-text one */
    LS_ER_SPATIAL_CANT_HAVE_NULL, LS_ER_BAD_FT_COLUMN, LS_ER_SPATIAL_MUST_HAVE_GEOM_COL,
    LS_ER_INNODB_FT_LIMIT, LS_ER_INNODB_FT_WRONG_DOCID_COLUMN, LS_ER_INNODB_FT_WRONG_DOCID_INDEX,
    /* a foreign key */
    LS_ER_WRONG_FK_DEF, LS_ER_FEATURE_NOT_SUPPORTED_WITH_PARTITIONING, LS_ER_FK_CANNOT_OPEN_PARENT,
    LS_ER_FK_INCORRECT_OPTION, LS_ER_FK_COLUMN_NOT_NULL, LS_ER_WRONG_FK_OPTION_FOR_GENERATED_COLUMN,
    /* the size of a table or a comment */
    LS_ER_TABLE_MUST_HAVE_COLUMNS, LS_ER_TOO_MANY_FIELDS, LS_ER_TABLE_DEFINITION_TOO_BIG,
    LS_ER_TOO_LONG_TABLE_COMMENT, LS_ER_TOO_LONG_FIELD_COMMENT, LS_ER_TOO_LONG_INDEX_COMMENT,
    LS_ER_TOO_LONG_TABLE_PARTITION_COMMENT,
    /* a formula */
    LS_ER_GENERATED_COLUMN_FUNCTION_IS_NOT_ALLOWED, LS_ER_PRIMARY_KEY_BASED_ON_GENERATED_COLUMN,
    LS_ER_KEY_BASED_ON_GENERATED_VIRTUAL_COLUMN, LS_ER_SUBQUERIES_NOT_SUPPORTED,
    LS_ER_EXPRESSION_IS_TOO_BIG, LS_ER_EXPRESSION_REFERS_TO_UNINIT_FIELD,
    /* partitions */
    LS_ER_PARTITION_REQUIRES_VALUES_ERROR, LS_ER_PARTITION_WRONG_VALUES_ERROR,
    LS_ER_PARTITION_MAXVALUE_ERROR, LS_ER_PARTITIONS_MUST_BE_DEFINED_ERROR,
    LS_ER_RANGE_NOT_INCREASING_ERROR, LS_ER_MULTIPLE_DEF_CONST_IN_LIST_PART_ERROR,
    LS_ER_TOO_MANY_PARTITIONS_ERROR, LS_ER_PARTITION_DEFAULT_ERROR,
    /* their function */
    LS_ER_WRONG_EXPR_IN_PARTITION_FUNC_ERROR, LS_ER_FIELD_NOT_FOUND_PART_ERROR,
    LS_ER_PARTITION_FUNC_NOT_ALLOWED_ERROR, LS_ER_BLOB_FIELD_IN_PART_FUNC_ERROR,
    LS_ER_UNIQUE_KEY_NEED_ALL_FIELDS_IN_PF, LS_ER_PARTITION_CONST_DOMAIN_ERROR,
    LS_ER_PARTITION_FUNCTION_IS_NOT_ALLOWED, LS_ER_FIELD_TYPE_NOT_ALLOWED_AS_PARTITION_FIELD,
    /* their values, or their use */
    LS_ER_PARTITION_COLUMN_LIST_ERROR, LS_ER_WRONG_TYPE_COLUMN_VALUE_ERROR,
    LS_ER_VALUES_IS_NOT_INT_TYPE_ERROR, LS_ER_PARTITION_NO_TEMPORARY, LS_ER_UNKNOWN_PARTITION,
    LS_ER_PARTITION_CLAUSE_ON_NONPARTITIONED, LS_HA_ERR_NO_PARTITION_FOUND,
    /* a period */
    LS_ER_PERIOD_TYPES_MISMATCH, LS_ER_MORE_THAN_ONE_PERIOD, LS_ER_PERIOD_FIELD_WRONG_ATTRIBUTES,
    LS_ER_PERIOD_NOT_FOUND, LS_ER_KEY_CONTAINS_PERIOD_FIELDS, LS_ER_KEY_CANT_HAVE_WITHOUT_OVERLAPS,
    /* DML that is logged as text */
    LS_ER_NON_UNIQ_ERROR, LS_ER_WRONG_FIELD_WITH_GROUP, LS_ER_WRONG_VALUE_COUNT,
    LS_ER_NONUNIQ_TABLE, LS_ER_UPDATE_TABLE_USED, LS_ER_UNKNOWN_TABLE, LS_ER_FIELD_SPECIFIED_TWICE,
    LS_ER_INVALID_GROUP_FUNC_USE,
    /* its columns or rows */
    LS_ER_WRONG_VALUE_COUNT_ON_ROW, LS_ER_MIX_OF_GROUP_FUNC_AND_FIELDS, LS_ER_TOO_MANY_ROWS,
    LS_ER_WRONG_NUMBER_OF_COLUMNS_IN_SELECT, LS_ER_OPERAND_COLUMNS,
    LS_ER_WARNING_NON_DEFAULT_VALUE_FOR_GENERATED_COLUMN,
    /* its index, function or sequence */
    LS_ER_KEY_DOES_NOT_EXISTS, LS_ER_FT_MATCHING_KEY_NOT_FOUND, LS_ER_SP_DOES_NOT_EXIST,
    LS_ER_SP_WRONG_NO_OF_ARGS, LS_ER_WRONG_PARAMCOUNT_TO_NATIVE_FCT,
    LS_ER_WRONG_PARAMETERS_TO_NATIVE_FCT, LS_ER_NOT_SEQUENCE, LS_ER_UNKNOWN_SEQUENCES,
    /* its view, or a trigger's signal */
    LS_ER_NON_UPDATABLE_TABLE, LS_ER_NONUPDATEABLE_COLUMN, LS_ER_VIEW_INVALID,
    LS_ER_VIEW_CHECK_FAILED, LS_ER_NON_INSERTABLE_TABLE, LS_ER_SIGNAL_NOT_FOUND,
    /* an operand */
    LS_ER_REGEXP_ERROR, LS_ER_WRONG_ARGUMENTS, LS_ER_CANT_AGGREGATE_2COLLATIONS,
    LS_ER_CANT_AGGREGATE_3COLLATIONS, LS_ER_CANT_AGGREGATE_NCOLLATIONS,
    LS_ER_INVALID_ARGUMENT_FOR_LOGARITHM, LS_ER_ILLEGAL_PARAMETER_DATA_TYPES2_FOR_OPERATION,
    LS_ER_ILLEGAL_PARAMETER_DATA_TYPE_FOR_OPERATION,
    /* a value */
    LS_ER_WRONG_VALUE, LS_ER_DATA_TRUNCATED, LS_ER_DYN_COL_WRONG_FORMAT, LS_ER_DYN_COL_DATA,
    LS_ER_BAD_BASE64_DATA, LS_ER_ERROR_EVALUATING_EXPRESSION, LS_ER_CALCULATING_DEFAULT_VALUE,
    LS_ER_SEQUENCE_INVALID_DATA,
    /* geometry */
    LS_ER_GIS_DIFFERENT_SRIDS, LS_ER_GIS_UNSUPPORTED_ARGUMENT, LS_ER_GIS_INVALID_DATA,
    LS_ER_GIS_DATA_WRONG_ENDIANESS, LS_ER_GEOJSON_INCORRECT, LS_ER_GEOJSON_TOO_FEW_POINTS,
    LS_ER_GEOJSON_NOT_CLOSED, LS_ER_GEOJSON_EMPTY_COORDINATES,
    /* JSON */
    LS_ER_JSON_BAD_CHR, LS_ER_JSON_NOT_JSON_CHR, LS_ER_JSON_EOS, LS_ER_JSON_SYNTAX,
    LS_ER_JSON_ESCAPING, LS_ER_JSON_DEPTH, LS_ER_JSON_TABLE_ERROR_ON_FIELD,
    LS_ER_JSON_TABLE_SCALAR_EXPECTED,
    /* its paths */
    LS_ER_JSON_PATH_EOS, LS_ER_JSON_PATH_SYNTAX, LS_ER_JSON_PATH_DEPTH, LS_ER_JSON_PATH_NO_WILDCARD,
    LS_ER_JSON_PATH_ARRAY, LS_ER_JSON_ONE_OR_ALL, LS_ER_JSON_PATH_EMPTY,
    LS_ER_JSON_TABLE_MULTIPLE_MATCHES,
    /* a change or a cascade is too large */
    LS_ER_UNDO_RECORD_TOO_BIG, LS_ER_FK_DEPTH_EXCEEDED};

static const unsigned of_damage[] = {
    /* MyISAM and Aria */
    LS_HA_ERR_CRASHED, LS_HA_ERR_WRONG_IN_RECORD, LS_HA_ERR_RECORD_DELETED,
    LS_HA_ERR_CRASHED_ON_REPAIR, LS_HA_ERR_CRASHED_ON_USAGE, LS_ER_NOT_KEYFILE, LS_ER_OLD_KEYFILE,
    LS_ER_CRASHED_ON_USAGE, LS_ER_CRASHED_ON_REPAIR,
    /* InnoDB */
    LS_HA_ERR_INDEX_CORRUPT, LS_ER_INDEX_CORRUPT, LS_ER_TABLE_CORRUPT,
    /* a file is missing or invalid */
    LS_EE_FILENOTFOUND, LS_HA_ERR_NO_SUCH_TABLE, LS_HA_ERR_TABLESPACE_MISSING, LS_ER_FILE_NOT_FOUND,
    LS_ER_NOT_FORM_FILE, LS_ER_FAILED_READ_FROM_PAR_FILE, LS_ER_TABLESPACE_MISSING,
    LS_ER_TABLESPACE_DISCARDED, LS_ER_NO_SUCH_TABLE_IN_ENGINE};

static const unsigned of_shortage[] = {
    /* a file cannot be created or written */
    LS_EE_CANTCREATEFILE, LS_EE_WRITE, LS_EE_DISK_FULL, LS_ER_DISK_FULL, LS_ER_ERROR_ON_WRITE,
    LS_ER_RECORD_FILE_FULL,
    /* memory */
    LS_EE_OUTOFMEMORY, LS_ER_OUTOFMEMORY, LS_ER_OUT_OF_RESOURCES, LS_ER_OPTION_PREVENTS_STATEMENT,
    /* the cache for the binary log */
    LS_ER_TRANS_CACHE_FULL, LS_ER_STMT_CACHE_FULL,
    /* a lock, or time */
    LS_ER_LOCK_WAIT_TIMEOUT, LS_ER_LOCK_DEADLOCK, LS_ER_STATEMENT_TIMEOUT};

static bool is_among(unsigned code, const unsigned *list, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (list[i] == code) {
            return true;
        }
    }
    return false;
}

/* Returns the storage engine's number in the message; 0: there is none. It is the first number in
 * every language, except that one message has a table's quoted name before it. */
static unsigned wrapped_code(unsigned code, const char *message)
{
    const char *name_end = code == LS_ER_CANT_CREATE_TABLE ? strrchr(message, '`') : NULL;
    const char *digits = strpbrk(name_end != NULL ? name_end : message, "0123456789");

    return digits != NULL && (digits == message || digits[-1] != '-')
               ? (unsigned)strtoul(digits, NULL, 10)
               : 0;
}

static bool is_wrapper(unsigned code)
{
    return code == LS_ER_CANT_CREATE_TABLE || code == LS_ER_GET_ERRNO ||
           code == LS_ER_ERROR_DURING_COMMIT || code == LS_ER_GET_ERRMSG;
}

/* The server says "not found" of any file that it cannot open or create, such as a cache of the
 * binary log on MariaDB 11.8. Only the operating system's number tells whether it is missing. */
static bool is_file_refused(unsigned code, const char *message)
{
    static const unsigned of_system[] = {ENOMEM, ENFILE, EMFILE, ENOSPC, EDQUOT, EACCES, EROFS};
    const char *label = code == LS_EE_FILENOTFOUND ? strstr(message, ERRNO_LABEL) : NULL;

    return label != NULL && IS_AMONG(wrapped_code(code, label), of_system);
}

static bool is_table_unopened(unsigned code, const char *message, size_t size)
{
    return (code == LS_ER_NO_SUCH_TABLE && ls_absent_table_has_file(message, size)) ||
           (code == LS_ER_UNKNOWN_VIEW && ls_absent_view_has_file(message, size));
}

bool ls_error_is_shortage(unsigned code, const char *message)
{
    static const unsigned of_system[] = {ENOMEM, EMFILE, ENOSPC, EDQUOT};

    return is_wrapper(code) ? IS_AMONG(wrapped_code(code, message), of_system)
                            : IS_AMONG(code, of_shortage) || is_file_refused(code, message) ||
                                  is_table_unopened(code, message, strlen(message));
}

/* In every language the server prints such a number before its meaning: 13 "Permission denied". */
static unsigned quoted_code(const char *message)
{
    for (const char *at = message; (at = strstr(at, " \"")) != NULL; at++) {
        const char *digits = at;

        while (digits > message && digits[-1] >= '0' && digits[-1] <= '9') {
            digits--;
        }
        if (digits < at && digits > message && digits[-1] == ' ') {
            return (unsigned)strtoul(digits, NULL, 10);
        }
    }
    return 0;
}

bool ls_error_is_of_system(unsigned code, const char *message)
{
    const unsigned quoted = quoted_code(message);

    return code < FIRST_SERVER_ERROR || is_wrapper(code) || ls_error_is_shortage(code, message) ||
           code == LS_ER_OUT_OF_SORTMEMORY || code == LS_ER_TEMP_FILE_WRITE_FAILURE ||
           (quoted != 0 && ls_error_cause_of(quoted, "") == LS_CAUSE_LOCAL);
}

bool ls_error_is_of_constraint_name(unsigned code, const char *message)
{
    return code == LS_ER_DUP_CONSTRAINT_NAME ||
           (code == LS_ER_CANT_CREATE_TABLE &&
            wrapped_code(code, message) == LS_HA_ERR_FOUND_DUPP_KEY);
}

enum ls_error_cause ls_error_cause_of(unsigned code, const char *message)
{
    if (is_file_refused(code, message) || is_table_unopened(code, message, strlen(message))) {
        return LS_CAUSE_LOCAL;
    }
    if (is_wrapper(code)) {
        code = wrapped_code(code, message);
        /* The numbers of the operating system lie below the storage engines'. */
        if (code < 120) {
            return LS_CAUSE_LOCAL;
        }
    }
    if (IS_AMONG(code, of_data) || IS_AMONG(code, of_contents) || ls_refusal_is_of_rows(code)) {
        return LS_CAUSE_DATA;
    }
    return IS_AMONG(code, of_damage) ? LS_CAUSE_DAMAGE : LS_CAUSE_LOCAL;
}

enum ls_error_cause ls_error_cause_of_report(const void *report, size_t size)
{
    const char *at = report, *end = at + size;
    enum ls_error_cause cause = LS_CAUSE_DATA;
    bool has_code = false;

    while ((at = memmem(at, (size_t)(end - at), CODE_LABEL, strlen(CODE_LABEL))) != NULL) {
        unsigned code = 0;

        at += strlen(CODE_LABEL);
        for (int i = 0; i < CODE_DIGITS && at < end && *at >= '0' && *at <= '9'; i++) {
            code = 10 * code + (unsigned)(*at++ - '0');
        }
        const enum ls_error_cause own =
            is_table_unopened(code, report, size) ? LS_CAUSE_LOCAL : ls_error_cause_of(code, "");
        cause = own > cause ? own : cause;
        has_code = true;
    }
    return has_code ? cause : LS_CAUSE_LOCAL;
}
