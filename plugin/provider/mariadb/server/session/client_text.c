/* The server describes a connection in one line, and appends as much of its statement as it is
 * asked for. It leaves the statement out while another thread has the connection's lock. */
#include "plugin/provider/mariadb/server/session/client_text.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t LINE_SIZE = 2048;
#define READ_ATTEMPTS 200
constexpr int64_t RETRY_US = 500;

/* Returns the length of the line with its newline, or 0. A user's name can have a newline too. */
static size_t measure_line(void *connection)
{
    char one[LINE_SIZE], two[LINE_SIZE];
    const size_t len = strlen(ls_symbols.describe(connection, one, sizeof(one), 1));

    return len > 1 && one[len - 2] == '\n' &&
                   strlen(ls_symbols.describe(connection, two, sizeof(two), 2)) == len + 1
               ? len - 1
               : 0;
}

/* A statement can have NULs, so its end is the last one in the buffer. */
static char *read_once(void *connection, size_t enough, size_t *len)
{
    const size_t line = measure_line(connection);

    for (size_t size = (size_t)2 * LINE_SIZE; line > 0 && size <= UINT_MAX; size *= 4) {
        char *all = memset(ls_alloc_raw(size), 1, size);

        (void)ls_symbols.describe(connection, all, (unsigned)size, (unsigned)(size - LINE_SIZE));
        const size_t end = (size_t)((char *)memrchr(all, '\0', size) - all);
        if (end <= line) {
            free(all);
            return NULL;
        }
        if (end - line < size - LINE_SIZE || end - line >= enough) {
            *len = end - line;
            return memmove(all, all + line, *len + 1);
        }
        free(all);
    }
    return NULL;
}

static char *read_text(size_t enough, size_t *len)
{
    void *connection = ls_symbols.describe != NULL ? ls_server_connection() : NULL;

    *len = 0;
    for (int i = 0; connection != NULL && i < READ_ATTEMPTS; i++) {
        char *text = read_once(connection, enough, len);

        if (text != NULL) {
            return text;
        }
        ls_thread_sleep(RETRY_US);
    }
    return NULL;
}

char *ls_client_text(size_t *len)
{
    return read_text(SIZE_MAX, len);
}

void ls_client_text_beginning(char *out, size_t size)
{
    size_t len = 0;
    char *text = read_text(size, &len);

    ls_text_copy(out, size, text != NULL ? text : "");
    free(text);
}
