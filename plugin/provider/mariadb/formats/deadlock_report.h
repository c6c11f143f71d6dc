/* Reads the latest deadlock from the text of SHOW ENGINE INNODB STATUS, and the description of a
 * connection that it contains. The texts may be any bytes. No row value or literal is copied. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_DEADLOCK_REPORT_H
#define LS_PROVIDER_MARIADB_FORMATS_DEADLOCK_REPORT_H

#include "plugin/provider/mariadb/formats/key_text.h"
#include "plugin/sql/literals.h"

#include <stdint.h>

constexpr size_t LS_ACCOUNT_SIZE = 160;

/* What is unknown is empty, or 0. */
struct ls_party {
    int64_t connection, query;
    char account[LS_ACCOUNT_SIZE]; /* the user, and the host that it has connected from */
    char statement[LS_LITERALS_SHOWN_SIZE];
};

/* Reads "MariaDB thread id N, ...", and the statement on the lines after it. */
bool ls_party_parse(const char *text, size_t len, struct ls_party *out);

struct ls_deadlock_report {
    struct ls_party loser, winner; /* the loser was rolled back, and had waited for the winner */
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE], index[LS_IDENTIFIER_SIZE];
};

/* False: the text reports no deadlock. */
bool ls_deadlock_report_parse(const char *text, size_t len, struct ls_deadlock_report *out);

#endif
