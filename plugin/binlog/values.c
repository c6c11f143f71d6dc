/* See values.h. Integers are little endian; DECIMAL, BIT and the temporal types are big endian. */
#include "plugin/binlog/values.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <zlib.h>

constexpr int DAY_S = 86'400;
#define ZLIB_RATIO_MAX 1032

enum ls_value_class ls_column_class(const struct ls_column *c)
{
    switch (c->type) {
    case LS_TYPE_TINY:
    case LS_TYPE_SHORT:
    case LS_TYPE_INT24:
    case LS_TYPE_LONG:
    case LS_TYPE_LONGLONG:
        return LS_CLASS_INTEGER;
    case LS_TYPE_DECIMAL:
    case LS_TYPE_YEAR:
    case LS_TYPE_FLOAT:
    case LS_TYPE_DOUBLE:
        return LS_CLASS_NUMBER;
    case LS_TYPE_ENUM:
    case LS_TYPE_SET:
    case LS_TYPE_BIT:
        return LS_CLASS_BITS;
    default:
        return c->prefix > 0 ? LS_CLASS_BYTES : LS_CLASS_TIME;
    }
}

static uint64_t little(const uint8_t *bytes, size_t size)
{
    uint64_t value = 0;

    memcpy(&value, bytes, size);
    return value;
}

/* Appends `count` digits, which are the next group of a DECIMAL. */
static void take_digits(const uint8_t **bytes, unsigned count, char **out)
{
    size_t size = count == 9 ? 4 : (count + 1) / 2;
    uint64_t value = ls_big_endian(*bytes, size);

    for (unsigned i = count; i-- > 0; value /= 10) {
        (*out)[i] = (char)('0' + value % 10);
    }
    *bytes += size;
    *out += count;
}

/* Groups of nine digits, counted from the point. The first bit is set in a positive number, and a
 * negative one has all bits inverted. */
static void format_decimal(const struct ls_column *c, const struct ls_value *v, char *out)
{
    bool negative = (v->bytes[0] & 0x80) == 0;
    unsigned whole = c->digits - c->scale;
    uint8_t plain[40] = {};
    const uint8_t *bytes = plain;
    char digits[LS_VALUE_TEXT_SIZE - 8] = "0", *at = digits + 1;

    for (size_t i = 0; i < v->size; i++) {
        plain[i] = negative ? (uint8_t)~v->bytes[i] : v->bytes[i];
    }
    plain[0] ^= 0x80;
    take_digits(&bytes, whole % 9, &at);
    for (unsigned i = 0; i < whole / 9; i++) {
        take_digits(&bytes, 9, &at);
    }
    *at++ = c->scale > 0 ? '.' : '\0';
    for (unsigned i = 0; i < c->scale / 9; i++) {
        take_digits(&bytes, 9, &at);
    }
    take_digits(&bytes, c->scale % 9, &at);
    size_t zeros = strspn(digits, "0");
    snprintf(out, LS_VALUE_TEXT_SIZE, "%s%s", negative ? "-" : "",
             digits + (zeros > whole ? whole : zeros));
}

/* The fraction has two digits in each byte. */
static void add_fraction(const struct ls_column *c, uint64_t fraction, char *out)
{
    size_t used = strlen(out);

    if (c->scale > 0) {
        snprintf(out + used, LS_VALUE_TEXT_SIZE - used, ".%0*u", c->scale,
                 (unsigned)(c->scale % 2 != 0 ? fraction / 10 : fraction));
    }
}

static void format_datetime(const unsigned f[6], char *out)
{
    snprintf(out, LS_VALUE_TEXT_SIZE, "%04u-%02u-%02u %02u:%02u:%02u", f[0], f[1], f[2], f[3], f[4],
             f[5]);
}

static unsigned days_of_month(unsigned year, unsigned month)
{
    static const uint8_t days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};

    return days[month - 1] +
           (month == 2 && year % 4 == 0 && (year % 100 != 0 || (year % 400 == 0 && year != 0)));
}

static void format_timestamp(uint32_t s, bool is_zero, char *out)
{
    unsigned year = 1970, month = 1, day = s / DAY_S;

    while (day >= days_of_month(year, month)) {
        day -= days_of_month(year, month);
        year += month == 12;
        month = month % 12 + 1;
    }
    format_datetime(is_zero
                        ? (unsigned[6]){}
                        : (unsigned[]){year, month, day + 1, s / 3600 % 24, s / 60 % 60, s % 60},
                    out);
}

/* One number with its fraction, offset by half of its range. */
static void format_time(const struct ls_column *c, const struct ls_value *v, char *out)
{
    unsigned fraction_bits = (unsigned)(v->size - 3) * 8;
    int64_t value = (int64_t)ls_big_endian(v->bytes, v->size) - ((int64_t)1 << (v->size * 8 - 1));
    uint64_t magnitude = (uint64_t)llabs(value);
    unsigned clock = (unsigned)(magnitude >> fraction_bits);

    snprintf(out, LS_VALUE_TEXT_SIZE, "%s%02u:%02u:%02u", value < 0 ? "-" : "", clock >> 12,
             clock >> 6 & 63, clock & 63);
    add_fraction(c, magnitude & (((uint64_t)1 << fraction_bits) - 1), out);
}

static void format_temporal(const struct ls_column *c, const struct ls_value *v, char *out)
{
    uint64_t n;

    if (c->type == LS_TYPE_TIME) {
        format_time(c, v, out);
    } else if (c->type == LS_TYPE_DATE) {
        n = little(v->bytes, v->size);
        snprintf(out, LS_VALUE_TEXT_SIZE, "%04u-%02u-%02u", (unsigned)(n >> 9),
                 (unsigned)(n >> 5 & 15), (unsigned)(n & 31));
    } else if (c->type == LS_TYPE_TIMESTAMP) {
        format_timestamp((uint32_t)ls_big_endian(v->bytes, 4),
                         ls_big_endian(v->bytes, v->size) == 0, out);
        add_fraction(c, ls_big_endian(v->bytes + 4, v->size - 4), out);
    } else if (c->type == LS_TYPE_DATETIME) {
        n = ls_big_endian(v->bytes, 5);
        unsigned months = n >> 22 & 0x1ffff;
        format_datetime(
            (unsigned[]){months / 13, months % 13, n >> 17 & 31, n >> 12 & 31, n >> 6 & 63, n & 63},
            out);
        add_fraction(c, ls_big_endian(v->bytes + 5, v->size - 5), out);
    } else if (c->type == LS_TYPE_OLD_TIMESTAMP) {
        n = little(v->bytes, v->size);
        format_timestamp((uint32_t)n, n == 0, out);
    } else { /* the old TIME and DATETIME are their digits */
        snprintf(out, LS_VALUE_TEXT_SIZE, "%" PRIu64, little(v->bytes, v->size));
    }
}

/* With the fewest digits that read back as the same DOUBLE, and an exponent: SQL takes a number
 * without one for a DECIMAL. */
static void format_real(const struct ls_value *v, char *out)
{
    double value;
    float single;

    if (v->size == sizeof(single)) {
        memcpy(&single, v->bytes, sizeof(single));
        value = single;
    } else {
        memcpy(&value, v->bytes, sizeof(value));
    }
    for (int digits = 15; digits <= 17; digits++) {
        snprintf(out, LS_VALUE_TEXT_SIZE, "%.*g", digits, value);
        if (strtod(out, NULL) == value) {
            break;
        }
    }
    if (strchr(out, 'e') == NULL) {
        memcpy(out + strlen(out), "e0", sizeof("e0"));
    }
}

void ls_value_format(const struct ls_column *c, const struct ls_value *v, bool is_unsigned,
                     char out[LS_VALUE_TEXT_SIZE])
{
    enum ls_value_class class = ls_column_class(c);

    if (class == LS_CLASS_TIME) {
        format_temporal(c, v, out);
    } else if (c->type == LS_TYPE_DECIMAL) {
        format_decimal(c, v, out);
    } else if (c->type == LS_TYPE_FLOAT || c->type == LS_TYPE_DOUBLE) {
        format_real(v, out);
    } else if (c->type == LS_TYPE_YEAR) {
        snprintf(out, LS_VALUE_TEXT_SIZE, "%u", v->bytes[0] == 0 ? 0 : 1900U + v->bytes[0]);
    } else if (class == LS_CLASS_INTEGER && !is_unsigned) {
        uint64_t sign = (uint64_t)1 << (v->size * 8 - 1);
        snprintf(out, LS_VALUE_TEXT_SIZE, "%" PRId64,
                 (int64_t)((little(v->bytes, v->size) ^ sign) - sign));
    } else {
        snprintf(out, LS_VALUE_TEXT_SIZE, "%" PRIu64,
                 (c->type == LS_TYPE_BIT ? ls_big_endian : little)(v->bytes, v->size));
    }
}

bool ls_value_is_odd_date(const struct ls_column *c, const struct ls_value *v)
{
    char text[LS_VALUE_TEXT_SIZE];
    unsigned long year, month, day;

    if (v->state != LS_VALUE_SET || ls_column_class(c) != LS_CLASS_TIME ||
        c->type == LS_TYPE_TIME || c->type == LS_TYPE_OLD_TIME) {
        return false;
    }
    if (c->type == LS_TYPE_OLD_DATETIME) {
        const uint64_t digits = little(v->bytes, v->size) / 1000000;

        year = digits / 10000;
        month = digits / 100 % 100;
        day = digits % 100;
    } else {
        char *at = text;

        format_temporal(c, v, text);
        year = strtoul(at, &at, 10);
        month = strtoul(at + 1, &at, 10);
        day = strtoul(at + 1, NULL, 10);
    }
    return month < 1 || month > 12 || day < 1 ||
           day > days_of_month((unsigned)year, (unsigned)month);
}

/* The first byte is 0 for a value that is stored as it is. Otherwise it has the method in its upper
 * half, a bit for a stream without zlib's frame, and the number of bytes that give the size. */
bool ls_value_inflate(const struct ls_column *c, struct ls_value *v, void **inflated)
{
    *inflated = NULL;
    if ((c->type != LS_TYPE_BLOB_COMPRESSED && c->type != LS_TYPE_VARCHAR_COMPRESSED) ||
        v->size == 0) {
        return true;
    }
    uint8_t mark = v->bytes[0];
    size_t head = 1 + (mark & 7);
    if (mark == 0) {
        *v = (struct ls_value){LS_VALUE_SET, v->bytes + 1, v->size - 1};
        return true;
    }
    if (mark >> 4 != Z_DEFLATED || head > 5 || head > v->size) {
        return false;
    }
    size_t size = ls_big_endian(v->bytes + 1, head - 1);
    *inflated = size / ZLIB_RATIO_MAX <= v->size ? malloc(size + 1) : NULL;
    z_stream z = {.next_in = (Bytef *)(uintptr_t)(v->bytes + head),
                  .avail_in = (uInt)(v->size - head),
                  .next_out = *inflated,
                  .avail_out = (uInt)size};
    if (*inflated == NULL || inflateInit2(&z, (mark & 8) != 0 ? -MAX_WBITS : MAX_WBITS) != Z_OK) {
        return false;
    }
    bool whole = inflate(&z, Z_FINISH) == Z_STREAM_END && z.total_out == size;
    inflateEnd(&z);
    *v = (struct ls_value){LS_VALUE_SET, *inflated, size};
    return whole;
}
