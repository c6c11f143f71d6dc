/* See encode.h. values.c describes the layouts. */
#include "plugin/binlog/encode.h"

#include <stdlib.h>

#define DIGITS "0123456789"
constexpr int DAY_S = 86'400;

static void put_big(uint8_t *out, uint64_t value, size_t size)
{
    for (size_t i = size; i-- > 0; value >>= 8) {
        out[i] = (uint8_t)value;
    }
}

/* The next `count` digits as one group of a DECIMAL. */
static void put_digits(const char **digits, unsigned count, uint8_t **out)
{
    size_t size = count == 9 ? 4 : (count + 1) / 2;
    uint64_t value = 0;

    for (unsigned i = 0; i < count; i++) {
        value = value * 10 + (uint64_t)(*(*digits)++ - '0');
    }
    put_big(*out, value, size);
    *out += size;
}

static bool encode_decimal(const struct ls_column *c, const char *text, uint8_t *out)
{
    bool negative = text[0] == '-';
    const char *whole = text + negative + strspn(text + negative, "0");
    size_t whole_len = strspn(whole, DIGITS);
    const char *fraction = whole + whole_len + (whole[whole_len] == '.');
    size_t fraction_len = strspn(fraction, DIGITS);
    unsigned places = (unsigned)c->digits - c->scale;
    char digits[UINT8_MAX];
    const char *next = digits;
    uint8_t *at = out;

    if (whole_len > places || fraction_len > c->scale || fraction[fraction_len] != '\0') {
        return false;
    }
    memset(digits, '0', sizeof(digits));
    memcpy(digits + places - whole_len, whole, whole_len);
    memcpy(digits + places, fraction, fraction_len);
    put_digits(&next, places % 9, &at);
    for (unsigned i = 0; i < places / 9 + c->scale / 9U; i++) {
        put_digits(&next, 9, &at);
    }
    put_digits(&next, c->scale % 9U, &at);
    out[0] ^= 0x80;
    for (size_t i = 0; negative && i < c->size; i++) {
        out[i] = (uint8_t)~out[i];
    }
    return true;
}

/* Reads `count` numbers with one character between them, and a fraction as `bytes` store it. */
static bool read_fields(const char *text, uint64_t *fields, size_t count, size_t bytes,
                        uint64_t *fraction)
{
    for (size_t i = 0; i < count; i++) {
        size_t len = strspn(text, DIGITS);

        if (len == 0 || len > 4 || (i + 1 < count && text[len] == '\0')) {
            return false;
        }
        fields[i] = strtoul(text, NULL, 10);
        text += len + (i + 1 < count);
    }
    text += *text == '.';
    *fraction = 0;
    for (size_t i = 0; i < 2 * bytes; i++) {
        *fraction = *fraction * 10 + (strspn(text, DIGITS) > 0 ? (uint64_t)(*text++ - '0') : 0);
    }
    return *text == '\0';
}

/* Counts in years that begin in March, so that a leap day is a year's last. */
static uint64_t unix_time(const uint64_t f[6])
{
    const uint64_t days_to_1970 = 719468;
    uint64_t year = f[0] - (f[1] <= 2), month = (f[1] + 9) % 12;
    uint64_t days =
        year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + f[2] - 1;

    return f[0] == 0 ? 0 : (days - days_to_1970) * DAY_S + f[3] * 3600 + f[4] * 60 + f[5];
}

static bool encode_temporal(const struct ls_column *c, const char *text, uint8_t *out)
{
    size_t bytes = (c->scale + 1U) / 2, whole = c->size - bytes;
    bool negative = c->type == LS_TYPE_TIME && text[0] == '-';
    bool has_both = c->type == LS_TYPE_DATETIME || c->type == LS_TYPE_TIMESTAMP;
    uint64_t f[6] = {}, fraction, n;

    if (!read_fields(text + negative, f, has_both ? 6 : 3, bytes, &fraction)) {
        return false;
    }
    if (c->type == LS_TYPE_DATE) {
        n = f[0] << 9 | f[1] << 5 | f[2];
        memcpy(out, &n, c->size);
    } else if (c->type == LS_TYPE_TIME) {
        n = (f[0] << 12 | f[1] << 6 | f[2]) << (8 * bytes) | fraction;
        put_big(out, (UINT64_C(1) << (8 * (3 + bytes) - 1)) + (negative ? -n : n), c->size);
    } else {
        n = UINT64_C(1) << 39 | (f[0] * 13 + f[1]) << 22 | f[2] << 17 | f[3] << 12 | f[4] << 6 |
            f[5];
        put_big(out, c->type == LS_TYPE_TIMESTAMP ? unix_time(f) : n, whole);
        put_big(out + whole, fraction, bytes);
    }
    return true;
}

static bool encode_real(const struct ls_column *c, const char *text, uint8_t *out)
{
    char *end;
    double value = strtod(text, &end);

    if (c->type == LS_TYPE_FLOAT) {
        float single = (float)value;

        memcpy(out, &single, sizeof(single));
    } else {
        memcpy(out, &value, sizeof(value));
    }
    return end != text && *end == '\0';
}

static bool encode_integer(const struct ls_column *c, const char *text, uint8_t *out)
{
    char *end;
    uint64_t n = strtoull(text, &end, 10); /* which negates as two's complement does */

    n -= c->type == LS_TYPE_YEAR && n != 0 ? 1900 : 0;
    if (c->type == LS_TYPE_BIT) {
        put_big(out, n, c->size);
    } else {
        memcpy(out, &n, c->size);
    }
    return end != text && *end == '\0';
}

bool ls_value_encode(const struct ls_column *c, const char *text, uint8_t out[LS_VALUE_FIXED_MAX])
{
    switch (c->type) {
    case LS_TYPE_DECIMAL:
        return encode_decimal(c, text, out);
    case LS_TYPE_FLOAT:
    case LS_TYPE_DOUBLE:
        return encode_real(c, text, out);
    case LS_TYPE_DATE:
    case LS_TYPE_TIME:
    case LS_TYPE_DATETIME:
    case LS_TYPE_TIMESTAMP:
        return encode_temporal(c, text, out);
    default:
        return c->prefix == 0 && c->size <= sizeof(uint64_t) && encode_integer(c, text, out);
    }
}
