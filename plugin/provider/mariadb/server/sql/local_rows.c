/* See local_rows.h. */
#include "plugin/provider/mariadb/server/sql/local_rows.h"

#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "plugin/binlog/write.h"
#include "wsrep/os/base64.h"

#include <stdlib.h>
#include <string.h>

#define HEAD "BINLOG '"

/* The server reads several chunks of base64 from one string. */
unsigned ls_local_rows_apply(const void *events, size_t size)
{
    uint8_t format[LS_EVENT_MADE_MAX];
    char *query = malloc(sizeof(HEAD) + LS_BASE64_SIZE(sizeof(format)) + LS_BASE64_SIZE(size));

    if (query == NULL) {
        return LS_ER_OUTOFMEMORY;
    }
    char *at = ls_base64_encode(stpcpy(query, HEAD), format, ls_event_make_format(false, format));
    (void)stpcpy(ls_base64_encode(stpcpy(at, "\n"), events, size), "'");
    const unsigned error = ls_local_sql_ask(query, LS_PATIENT, NULL, NULL);
    free(query);
    return error;
}
