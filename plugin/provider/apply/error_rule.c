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

/* These follow from the write-set's own text or values, so waiting cures none. An unknown engine,
 * collation, type or option is not among them, because a plugin or an upgrade supplies it. Nor are
 * 1478 and 1709, which depend on InnoDB's settings. */
static const unsigned of_contents[] = {
    1064, 1065, 1149, 1221, 1302, 1382, 1610,       /* syntax; a malformed row event */
    1046, 1059, 1102, 1103, 1166, 1280, 1567,       /* a name */
    1060, 1061, 1068, 1517, 1652,                   /* the same one twice */
    1063, 1074, 1097, 1253, 1291, 1425, 1426, 1427, /* a column's type */
    1439, 1818, 3013, 1067, 1294, 1978, 4108,       /* its width, or its default */
    1069, 1070, 1071, 1072, 1073, 1075, 1089, 1121, /* an index */
    1167, 1170, 1171, 1391, 4097, 4159, 4169, 4174, /* its columns */
    1252, 1283, 1687, 1795, 1797, 1798,             /* a spatial or full-text one */
    1239, 1506, 1824, 1825, 1830, 1905,             /* a foreign key */
    1113, 1117, 1967, 1628, 1629, 1688, 1793,       /* the size of a table or a comment */
    1901, 1903, 1904, 1970, 4026, 4029,             /* a formula */
    1479, 1480, 1481, 1492, 1493, 1495, 1499, 4030, /* partitions */
    1486, 1488, 1491, 1502, 1503, 1563, 1564, 1659, /* their function */
    1653, 1654, 1697, 1562, 1735, 1747, 160,        /* their values, or their use */
    4153, 4154, 4155, 4156, 4170, 4171,             /* a period */
    1052, 1055, 1058, 1066, 1093, 1109, 1110, 1111, /* DML that is logged as text */
    1136, 1140, 1172, 1222, 1241, 1906,             /* its columns or rows */
    1176, 1191, 1305, 1318, 1582, 1583, 4089, 4091, /* its index, function or sequence */
    1288, 1348, 1356, 1369, 1471, 1643,             /* its view, or a trigger's signal */
    1139, 1210, 1267, 1270, 1271, 3020, 4078, 4079, /* an operand */
    1525, 1917, 1919, 1921, 1958, 4027, 4028, 4085, /* a value */
    3033, 3034, 3037, 3055, 4048, 4049, 4050, 4076, /* geometry */
    4035, 4036, 4037, 4038, 4039, 4040, 4176, 4178, /* JSON */
    4041, 4042, 4043, 4044, 4045, 4046, 4051, 4179, /* its paths */
    1713, 3008,                                     /* a change or a cascade is too large */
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
        const enum ls_error_cause own = ls_error_cause_of(code, "");
        cause = own > cause ? own : cause;
        has_code = true;
    }
    return has_code ? cause : LS_CAUSE_LOCAL;
}
