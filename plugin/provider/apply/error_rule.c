/* Lists the errors that are known to depend on the data. Whatever is not listed here starts no
 * vote, because a vote can discard an acknowledged commit. */
#include "plugin/provider/apply/error_rule.h"

#include "plugin/provider/ddl/rules/error_classes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define CODE_LABEL " Error_code: "
#define ERRNO_LABEL "(Errcode: "
#define CODE_DIGITS 5
#define IS_AMONG(code, list) is_among(code, list, sizeof(list) / sizeof((list)[0]))

enum {
    EE_FILENOTFOUND = 29,
    ER_CANT_CREATE_TABLE = 1005,
    ER_GET_ERRNO = 1030,
    ER_ERROR_DURING_COMMIT = 1180,
    ER_OPTION_PREVENTS_STATEMENT = 1290,
    ER_GET_ERRMSG = 1296,
};

/* Beside those of ls_refusal_is_of_rows(). The numbers below 200 are a storage engine's. */
static const unsigned of_data[] = {
    120,  1032,                         /* the row is missing */
    121,  141,  1761, 1762,             /* a duplicate, also in a child */
    151,  152,  1216, 1217, 1451, 1452, /* a foreign key */
    193,                                /* its cascade is too deep */
    150,  1215, 1821, 1822, 1826,       /* CREATE TABLE ... SELECT cannot have that key */
    1049, 1050, 1146, 1347,             /* the table is missing, exists, or is a view */
    1054, 1535, 1677, 1678, 1031,       /* it has another definition */
    139,  1118, 1591, 1748,             /* the row fits no page, or no partition */
    182,  4084, 4086,                   /* a full-text document's id; a sequence's values */
    1242, 1442, 1644,                   /* a trigger, under slave_run_triggers_for_rbr */
};

static const unsigned of_damage[] = {
    126, 127,  134,  144,  145,  1034, 1035, 1194, 1195, /* MyISAM and Aria */
    180, 1712, 1877,                                     /* InnoDB */
    29,  155,  194,  1017, 1033, 1696, 1812, 1814, 1932, /* a file is missing or invalid */
};

static const unsigned of_shortage[] = {
    1,    3,    20,   1021, 1026, 1114, /* a file cannot be created or written */
    5,    1037, 1041, 1290,             /* memory */
    1197, 1705,                         /* the cache for the binary log */
    1205, 1213, 1969,                   /* a lock, or time */
};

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
    const char *name_end = code == ER_CANT_CREATE_TABLE ? strrchr(message, '`') : NULL;
    const char *digits = strpbrk(name_end != NULL ? name_end : message, "0123456789");

    return digits != NULL && (digits == message || digits[-1] != '-')
               ? (unsigned)strtoul(digits, NULL, 10)
               : 0;
}

static bool is_wrapper(unsigned code)
{
    return code == ER_CANT_CREATE_TABLE || code == ER_GET_ERRNO || code == ER_ERROR_DURING_COMMIT ||
           code == ER_GET_ERRMSG;
}

/* The server says "not found" of any file that it cannot open or create, such as a cache of the
 * binary log on MariaDB 11.8. Only the operating system's number tells whether it is missing. */
static bool is_file_refused(unsigned code, const char *message)
{
    static const unsigned of_system[] = {ENOMEM, ENFILE, EMFILE, ENOSPC, EDQUOT, EACCES, EROFS};
    const char *label = code == EE_FILENOTFOUND ? strstr(message, ERRNO_LABEL) : NULL;

    return label != NULL && IS_AMONG(wrapped_code(code, label), of_system);
}

bool ls_error_is_shortage(unsigned code, const char *message)
{
    static const unsigned of_system[] = {ENOMEM, EMFILE, ENOSPC, EDQUOT};

    return is_wrapper(code) ? IS_AMONG(wrapped_code(code, message), of_system)
                            : IS_AMONG(code, of_shortage) || is_file_refused(code, message);
}

bool ls_error_is_local_to_ddl(unsigned code, const char *message)
{
    static const unsigned of_engine[] = {
        EACCES, EROFS, ENFILE, EFBIG, /* beside those of a shortage */
        59,     128,   135,    136,   /* InnoDB's temporary file; memory; a data or index file */
    };
    static const unsigned of_server[] = {23, 1004, 1016, 1038, 1878}; /* files, or a sort */

    return (code != ER_OPTION_PREVENTS_STATEMENT && ls_error_is_shortage(code, message)) ||
           (is_wrapper(code) ? IS_AMONG(wrapped_code(code, message), of_engine)
                             : IS_AMONG(code, of_server));
}

enum ls_error_cause ls_error_cause_of(unsigned code, const char *message)
{
    if (is_file_refused(code, message)) {
        return LS_CAUSE_LOCAL;
    }
    if (is_wrapper(code)) {
        code = wrapped_code(code, message);
        /* The numbers of the operating system lie below the storage engines'. */
        if (code < 120) {
            return LS_CAUSE_LOCAL;
        }
    }
    return IS_AMONG(code, of_damage)                                ? LS_CAUSE_DAMAGE
           : IS_AMONG(code, of_data) || ls_refusal_is_of_rows(code) ? LS_CAUSE_DATA
                                                                    : LS_CAUSE_LOCAL;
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
        const enum ls_error_cause own = ls_error_cause_of(code, "");
        cause = own > cause ? own : cause;
        has_code = true;
    }
    return has_code ? cause : LS_CAUSE_LOCAL;
}
