/* Reads the token from its file, and compares a request's with it. */
#include "plugin/health/token.h"

#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t FILE_MAX_BYTES = 4096;

bool ls_health_token_is_valid(const char *text)
{
    size_t size = 0;

    while (text[size] != '\0' && ls_text_is_word(text[size], "-._~+/=")) {
        size++;
    }
    return text[size] == '\0' && size >= LS_HEALTH_TOKEN_MIN && size < LS_HEALTH_TOKEN_SIZE;
}

enum ls_rc ls_health_token_read(const char *path, char out[LS_HEALTH_TOKEN_SIZE],
                                struct ls_error *err)
{
    const char *token = "";
    char *text, *line;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path, FILE_MAX_BYTES, &text, &size, err);

    if (rc != LS_OK) {
        return rc;
    }
    for (char *rest = text; token[0] == '\0' && (line = ls_text_next_line(&rest)) != NULL;) {
        token = ls_text_unquote(ls_text_trim(line));
    }
    if (ls_health_token_is_valid(token)) {
        ls_text_copy(out, LS_HEALTH_TOKEN_SIZE, token);
    } else {
        rc = ls_error_set(err, LS_E_INVAL,
                          "%.300s has no token: that is one line of %d to %d letters, digits "
                          "and -._~+/=",
                          path, LS_HEALTH_TOKEN_MIN, LS_HEALTH_TOKEN_SIZE - 1);
    }
    explicit_bzero(text, size);
    free(text);
    return rc;
}

/* Its time does not tell how much of a guess is right. */
static bool is_equal(const char *given, const char *token)
{
    const size_t size = strlen(token);
    volatile unsigned char difference = 0;

    if (strlen(given) != size) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        difference |= (unsigned char)(given[i] ^ token[i]);
    }
    return difference == 0;
}

enum ls_token_state ls_health_token_check(const char *path, const char *given)
{
    char token[LS_HEALTH_TOKEN_SIZE];

    if (given == NULL) {
        return LS_TOKEN_NONE;
    }
    if (ls_health_token_read(path, token, NULL) != LS_OK) {
        return LS_TOKEN_UNSET;
    }
    return is_equal(given, token) ? LS_TOKEN_RIGHT : LS_TOKEN_WRONG;
}
