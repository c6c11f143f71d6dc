/* Fetches the answer of the status socket, and splits it into variables. */
#include "wsrep/service/status_reader.h"

#include "wsrep/base/text.h"
#include "wsrep/os/unix_socket.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t MAX_ANSWER_BYTES = 1 << 20;

enum ls_rc ls_service_read_status(const char *server_socket, bool starting_only, int64_t timeout_us,
                                  void (*fn)(void *ctx, const char *name, const char *value),
                                  void *ctx, struct ls_error *err)
{
    size_t head = strlen(LS_STATUS_SOCKET_FIRST_LINE);
    char path[256], *text;
    enum ls_rc rc;

    snprintf(path, sizeof(path), "%.200s" LS_STATUS_SOCKET_SUFFIX, server_socket);
    rc = ls_unix_fetch(path, MAX_ANSWER_BYTES, timeout_us, &text, err);
    if (rc != LS_OK) {
        return rc;
    }
    if (strncmp(text, LS_STATUS_SOCKET_FIRST_LINE, head) != 0 || strstr(text, "\n\n") == NULL) {
        rc = ls_error_set(err, LS_E_PROTO, "the answer at %s is incomplete or of a newer version",
                          path);
    } else if (starting_only && strstr(text, "\n" LS_STATUS_STARTING "\tON\n") == NULL) {
        rc = ls_error_set(err, LS_E_NOTFOUND, "the server is not starting");
    } else {
        for (char *cursor = text + head, *line; (line = ls_text_next_line(&cursor)) != NULL;) {
            char *tab = strchr(line, '\t');

            if (tab != NULL) {
                *tab = '\0';
                fn(ctx, line, tab + 1);
            }
        }
    }
    free(text);
    return rc;
}
