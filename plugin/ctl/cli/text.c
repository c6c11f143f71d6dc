/* Growing strings, quoting for SQL and the shell, and text made safe for terminals and JSON. */
#include "plugin/ctl/cli/text.h"

#include "plugin/ctl/cli/command.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

char *ls_ctl_format(const char *fmt, ...)
{
    struct ls_ctl_buf b = {};
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&b, fmt, args);
    va_end(args);
    return b.text;
}

/* Returns the end of the text, with space for that many bytes and a NUL. */
static char *reserve(struct ls_ctl_buf *b, size_t more)
{
    if (b->text == NULL || b->size + more >= b->capacity) {
        b->capacity = 2 * (b->size + more) + 32;
        b->text = ls_resize_array(b->text, b->capacity, 1);
    }
    return b->text + b->size;
}

void ls_ctl_buf_bytes(struct ls_ctl_buf *b, const void *bytes, size_t size)
{
    char *end = reserve(b, size);

    if (size > 0) {
        memcpy(end, bytes, size);
    }
    end[size] = '\0';
    b->size += size;
}

void ls_ctl_buf_vadd(struct ls_ctl_buf *b, const char *fmt, va_list args)
{
    char *text;
    int size = vasprintf(&text, fmt, args);

    LS_ASSERT(size >= 0);
    ls_ctl_buf_bytes(b, text, (size_t)size);
    free(text);
}

void ls_ctl_buf_add(struct ls_ctl_buf *b, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(b, fmt, args);
    va_end(args);
}

const char *ls_ctl_buf_text(const struct ls_ctl_buf *b)
{
    return b->text != NULL ? b->text : "";
}

void ls_ctl_buf_free(struct ls_ctl_buf *b)
{
    free(b->text);
    *b = (struct ls_ctl_buf){};
}

/* quote is the quote character that encloses the text, or NUL. */
static void add_escaped(struct ls_ctl_buf *b, const char *text, char quote)
{
    if (quote == '\0') {
        ls_ctl_buf_bytes(b, text, strlen(text));
        return;
    }
    for (; *text != '\0'; text++) {
        if (*text == quote || (*text == '\\' && quote == '\'')) {
            ls_ctl_buf_bytes(b, text, 1);
        }
        ls_ctl_buf_bytes(b, text, 1);
    }
}

/* Formats the one argument that spec, a whole conversion such as "%5lld", stands for. */
static void add_converted(struct ls_ctl_buf *b, const char *spec, char quote, va_list *args)
{
    char kind = spec[strlen(spec) - 1];

    if (kind == '%') {
        ls_ctl_buf_bytes(b, "%", 1);
    } else if (kind == 's') {
        LS_AUTO char *text = ls_ctl_format(spec, va_arg(*args, const char *));

        add_escaped(b, text, quote);
    } else if (strchr("efg", kind) != NULL) {
        ls_ctl_buf_add(b, spec, va_arg(*args, double));
    } else if (strstr(spec, "ll") != NULL) {
        ls_ctl_buf_add(b, spec, va_arg(*args, long long));
    } else if (strpbrk(spec, "lz") != NULL) {
        ls_ctl_buf_add(b, spec, va_arg(*args, long));
    } else {
        LS_ASSERT(strchr("cdiuxX", kind) != NULL);
        ls_ctl_buf_add(b, spec, va_arg(*args, int));
    }
}

void ls_ctl_buf_vsql(struct ls_ctl_buf *b, const char *fmt, va_list args)
{
    char quote = '\0';
    va_list rest;

    va_copy(rest, args);
    ls_ctl_buf_bytes(b, "", 0);
    while (*fmt != '\0') {
        size_t size = 1;

        if (*fmt == '%') {
            char spec[16] = "";

            size = 2 + strspn(fmt + 1, "0123456789.-+lz");
            LS_ASSERT(size < sizeof(spec) && fmt[size - 1] != '\0');
            memcpy(spec, fmt, size);
            add_converted(b, spec, quote, &rest);
        } else {
            if (*fmt == '\\' && quote == '\'' && (fmt[1] == '\'' || fmt[1] == '\\')) {
                size = 2;
            } else if (*fmt == quote) {
                quote = '\0';
            } else if (quote == '\0' && (*fmt == '\'' || *fmt == '`')) {
                quote = *fmt;
            }
            ls_ctl_buf_bytes(b, fmt, size);
        }
        fmt += size;
    }
    va_end(rest);
}

void ls_ctl_buf_sql(struct ls_ctl_buf *b, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vsql(b, fmt, args);
    va_end(args);
}

void ls_ctl_buf_hex(struct ls_ctl_buf *b, const void *bytes, size_t size)
{
    static const char digits[] = "0123456789ABCDEF";
    const unsigned char *p = bytes;

    ls_ctl_buf_bytes(b, "X'", 2);
    for (size_t i = 0; i < size; i++) {
        char pair[2] = {digits[p[i] >> 4], digits[p[i] & 15]};

        ls_ctl_buf_bytes(b, pair, 2);
    }
    ls_ctl_buf_bytes(b, "'", 1);
}

void ls_ctl_buf_shell(struct ls_ctl_buf *b, const char *word)
{
    bool plain = *word != '\0';

    for (const char *p = word; *p != '\0'; p++) {
        plain = plain && ls_text_is_word(*p, "-_./:=,@+%");
    }
    if (plain) {
        ls_ctl_buf_add(b, "%s", word);
        return;
    }
    ls_ctl_buf_add(b, "'");
    for (; *word != '\0'; word++) {
        ls_ctl_buf_bytes(b, *word == '\'' ? "'\\''" : word, *word == '\'' ? 4 : 1);
    }
    ls_ctl_buf_add(b, "'");
}

static bool controls_terminal(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

static void add_valid(struct ls_ctl_buf *b, const char *text, size_t size, bool for_terminal)
{
    ls_ctl_buf_bytes(b, "", 0);
    for (size_t at = 0; at < size;) {
        uint32_t code = 0;
        size_t n = ls_text_decode_utf8(text + at, size - at, &code);

        if (n == 0 || (for_terminal && controls_terminal(code))) {
            ls_ctl_buf_add(b, "\\x%02x", (unsigned char)text[at++]);
        } else {
            ls_ctl_buf_bytes(b, text + at, n);
            at += n;
        }
    }
}

void ls_ctl_buf_safe(struct ls_ctl_buf *b, const char *text, size_t size)
{
    add_valid(b, text, size, true);
}

size_t ls_ctl_text_width(const char *text)
{
    size_t width = 0, size = strlen(text);

    for (size_t at = 0; at < size;) {
        uint32_t code = 0;
        size_t n = ls_text_decode_utf8(text + at, size - at, &code);
        int columns = n > 0 ? wcwidth((wchar_t)code) : -1;

        width += columns >= 0 ? (size_t)columns : 1;
        at += n > 0 ? n : 1;
    }
    return width;
}

json_t *ls_ctl_json_text(const char *text)
{
    struct ls_ctl_buf b = {};
    json_t *value = text != NULL ? json_string(text) : json_null();

    if (value == NULL && text != NULL) {
        add_valid(&b, text, strlen(text), false);
        value = json_string(b.text);
        ls_ctl_buf_free(&b);
    }
    return value;
}

const char *ls_ctl_json_get(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != NULL ? text : "";
}

bool ls_ctl_json_true(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

bool ls_ctl_json_is(const json_t *object, const char *key, const char *value)
{
    return strcmp(ls_ctl_json_get(object, key), value) == 0;
}

int64_t ls_ctl_json_number(const json_t *object, const char *key, int64_t fallback)
{
    const json_t *value = json_object_get(object, key);
    const char *text = json_string_value(value);
    long long number;
    char *end;

    if (json_is_integer(value)) {
        return json_integer_value(value);
    }
    if (json_is_real(value)) {
        double real = json_real_value(value);

        return real > -9e18 && real < 9e18 ? (int64_t)real : fallback;
    }
    if (text == NULL) {
        return fallback;
    }
    errno = 0;
    number = strtoll(text, &end, 10);
    return errno == 0 && end != text && (*end == '\0' || *end == '.') ? number : fallback;
}

struct ls_ctl_short ls_ctl_bytes(int64_t bytes)
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    struct ls_ctl_short out;
    double value = (double)bytes;
    size_t unit = 0;

    for (; value >= 1024; unit++) {
        value /= 1024;
    }
    snprintf(out.text, sizeof(out.text), "%.*f %s", unit > 0 && value < 100, value, units[unit]);
    return out;
}

struct ls_ctl_short ls_ctl_duration(int64_t us)
{
    struct ls_ctl_short out;
    int64_t s = us / 1000000;

    if (s < 1) {
        snprintf(out.text, sizeof(out.text), "%" PRId64 " ms", us / 1000);
    } else if (s < 10 && us % 1000000 >= 100000) {
        snprintf(out.text, sizeof(out.text), "%.1f s", (double)us / 1e6);
    } else if (s < 120) {
        snprintf(out.text, sizeof(out.text), "%" PRId64 " s", s);
    } else if (s < 3600) {
        snprintf(out.text, sizeof(out.text), "%d min %d s", (int)(s / 60), (int)(s % 60));
    } else if (s < 48 * 3600) {
        snprintf(out.text, sizeof(out.text), "%d h %d min", (int)(s / 3600), (int)(s / 60 % 60));
    } else {
        snprintf(out.text, sizeof(out.text), "%d d %d h", (int)(s / 86400), (int)(s / 3600 % 24));
    }
    return out;
}
