/* Makes text from the server safe for JSON, metrics and HTTP bodies. */
#include "plugin/health/text.h"

#include "wsrep/base/text.h"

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
