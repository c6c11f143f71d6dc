/* Makes text from the server safe for JSON, metrics and HTTP bodies. */
#include "plugin/health/text.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <string.h>

#define DIGITS "0123456789"

void ls_health_text_tidy(char *text)
{
    while (*text != '\0') {
        uint32_t code;
        size_t n = ls_text_decode_utf8(text, LS_TEXT_UTF8_MAX_BYTES, &code);
        if (n == 0 || ls_text_is_control(*text)) {
            *text = '?';
        }
        text += n > 0 ? n : 1;
    }
}

static bool follows(const char *text, const char *at, const char *word)
{
    return (size_t)(at - text) >= strlen(word) &&
           memcmp(at - strlen(word), word, strlen(word)) == 0;
}

/* Returns the length of a number that is a word of its own, and names nothing; 0: there is none. */
static size_t figure_at(const char *text, const char *at)
{
    size_t size = strspn(at, DIGITS);

    if (size == 0 || (at > text && strchr(" (", at[-1]) == NULL) ||
        follows(text, at, "connection ") || follows(text, at, "KILL ") ||
        follows(text, at, "error ")) {
        return 0;
    }
    if (at[size] == '.' && strspn(at + size + 1, DIGITS) > 0) {
        size += 1 + strspn(at + size + 1, DIGITS);
    }
    const char *rest = at + size + strspn(at + size, "%),.:;");
    return *rest == '\0' || *rest == ' ' ? size : 0;
}

char *ls_health_text_without_figures(const char *text)
{
    char *result = ls_alloc(strlen(text) + 1), *to = result;

    for (const char *at = text; *at != '\0';) {
        const size_t size = figure_at(text, at);

        *to++ = (char)(size > 0 ? 'N' : *at);
        at += size > 0 ? size : 1;
    }
    return result;
}
