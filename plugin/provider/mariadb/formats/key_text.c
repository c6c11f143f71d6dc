/* Splits a key into its columns, and decodes numbers, times labels and the texts of usual
 * collations. */
#include "plugin/provider/mariadb/formats/key_text.h"

#include "certification/traits/collation.h"
#include "plugin/provider/mariadb/formats/uca.h"
#include "plugin/server/constants.h"

#include "wsrep/base/cursor.h"
#include "wsrep/base/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define DECIMAL_GROUP_DIGITS 9 /* in four bytes */

struct line {
    char text[2 * LS_KEY_TEXT_SIZE];
    size_t used;
    struct ls_uca_tables uca;
};

static void put(struct line *l, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

static void put(struct line *l, const char *fmt, ...)
{
    va_list args;

    if (l->used > LS_KEY_TEXT_SIZE) {
        return;
    }
    va_start(args, fmt);
    (void)vsnprintf(l->text + l->used, sizeof(l->text) - l->used, fmt, args);
    va_end(args);
    l->used += strlen(l->text + l->used);
}

static void put_hex(struct line *l, const uint8_t *bytes, size_t len)
{
    put(l, "0x");
    for (size_t i = 0; i < len; i++) {
        put(l, "%02x", bytes[i]);
    }
}

static uint64_t little_endian(const uint8_t *bytes, size_t len)
{
    uint64_t n = 0;

    while (len > 0) {
        n = n << 8 | bytes[--len];
    }
    return n;
}

/* ---- numbers ---- */

static bool put_integer(struct line *l, bool is_signed, const uint8_t *bytes, size_t len)
{
    if (len == 0 || len > sizeof(uint64_t)) {
        return false;
    }
    uint64_t n = little_endian(bytes, len), sign = UINT64_C(1) << (8 * len - 1);
    if (is_signed && (n & sign) != 0) {
        put(l, "-%" PRIu64, sign - (n - sign));
    } else {
        put(l, "%" PRIu64, n);
    }
    return true;
}

/* Appends a group of so many digits. The bytes of a negative number are inverted. */
static void read_digits(struct ls_reader *r, unsigned digits, struct line *out)
{
    static const uint8_t bytes_of[DECIMAL_GROUP_DIGITS + 1] = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
    const uint8_t *bytes = ls_get_view(r, bytes_of[digits]);

    if (digits > 0 && bytes != NULL) {
        put(out, "%0*" PRIu64, (int)digits, ls_big_endian(bytes, bytes_of[digits]));
    }
}

/* Groups of nine digits, big endian, counted from the point. The first bit is set, and then all
 * are inverted if the number is negative. */
static bool put_decimal(struct line *l, const struct ls_index_part *part, const uint8_t *bytes,
                        size_t len)
{
    int whole = part->width - part->scale - (part->scale > 0) - part->is_signed;
    uint8_t plain[LS_DECIMAL_MAX_PRECISION];
    struct line digits = {.text = "0", .used = 1};

    if (whole < 0 || whole > LS_DECIMAL_MAX_PRECISION || len == 0 || len > sizeof(plain)) {
        return false;
    }
    bool negative = (bytes[0] & 0x80) == 0;
    for (size_t i = 0; i < len; i++) {
        plain[i] = (uint8_t)(bytes[i] ^ (negative ? 0xff : 0) ^ (i == 0 ? 0x80 : 0));
    }
    struct ls_reader r = ls_reader_init(plain, len);
    read_digits(&r, (unsigned)whole % DECIMAL_GROUP_DIGITS, &digits);
    for (int i = 0; i < whole / DECIMAL_GROUP_DIGITS; i++) {
        read_digits(&r, DECIMAL_GROUP_DIGITS, &digits);
    }
    size_t zeros = strspn(digits.text, "0");
    zeros -= zeros == digits.used;
    put(&digits, "%s", part->scale > 0 ? "." : "");
    for (int i = 0; i < part->scale / DECIMAL_GROUP_DIGITS; i++) {
        read_digits(&r, DECIMAL_GROUP_DIGITS, &digits);
    }
    read_digits(&r, part->scale % DECIMAL_GROUP_DIGITS, &digits);
    put(l, "%s%s", negative ? "-" : "", digits.text + zeros);
    return !r.failed && ls_reader_left(&r) == 0;
}

/* ---- times ---- */

static bool put_date(struct line *l, const uint8_t *bytes, size_t len)
{
    unsigned n = (unsigned)little_endian(bytes, len);

    put(l, "'%04u-%02u-%02u'", n >> 9, (n >> 5) & 15, n & 31);
    return len == 3;
}

/* Each byte stands for two digits. */
static bool put_fraction(struct line *l, const uint8_t *bytes, size_t len)
{
    if (len > 0 && len <= 3) {
        put(l, ".%0*" PRIu64, (int)(2 * len), ls_big_endian(bytes, len));
    }
    return len <= 3;
}

/* 40 bits, big endian: a set bit, year * 13 + month (17), day (5), hour (5), minute, second. */
static bool put_datetime(struct line *l, const uint8_t *bytes, size_t len)
{
    if (len < 5) {
        return false;
    }
    uint64_t n = ls_big_endian(bytes, 5);
    unsigned months = (n >> 22) & 0x1ffff, rest = n & 0x3fffff;
    put(l, "'%04u-%02u-%02u %02u:%02u:%02u", months / 13, months % 13, rest >> 17,
        (rest >> 12) & 31, (rest >> 6) & 63, rest & 63);
    bool ok = put_fraction(l, bytes + 5, len - 5);
    put(l, "'");
    return ok;
}

/* As a call, because a literal would depend on the reader's time zone. */
static bool put_timestamp(struct line *l, const uint8_t *bytes, size_t len)
{
    if (len < 4) {
        return false;
    }
    put(l, "FROM_UNIXTIME(%" PRIu64, ls_big_endian(bytes, 4));
    bool ok = put_fraction(l, bytes + 4, len - 4);
    put(l, ")");
    return ok;
}

/* ---- texts ---- */

/* The bytes of one weight, if each is the code point of a character with that weight; else 0. With
 * one byte that holds for ASCII only. */
static size_t weight_size(unsigned collation)
{
    switch (collation >= LS_COLLATION_NO_PAD ? collation - LS_COLLATION_NO_PAD : collation) {
    case 8:  /* latin1_swedish_ci */
    case 11: /* ascii_general_ci */
    case 47: /* latin1_bin */
    case LS_COLLATION_BINARY:
    case 65: /* ascii_bin */
        return 1;
    case 33: /* utf8mb3_general_ci */
    case 45: /* utf8mb4_general_ci */
    case 83: /* utf8mb3_bin */
        return 2;
    case 46: /* utf8mb4_bin */
        return 3;
    default:
        return 0;
    }
}

static bool put_character(struct line *l, unsigned c)
{
    /* general_ci gives U+FFFD to all characters beyond U+FFFF. */
    if (c < ' ' || (c >= 0x7f && c < 0xa0) || (c >= 0xd800 && c < 0xe000) || c == 0xfffd ||
        c > 0x10ffff) {
        return false;
    }
    if (c == '\'' || c == '\\') {
        put(l, "%c%c", c, c);
    } else if (c < 0x80) {
        put(l, "%c", c);
    } else {
        unsigned more = c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
        put(l, "%c", (0xff80U >> more & 0xff) | c >> (6 * more));
        while (more > 0) {
            put(l, "%c", 0x80 | (c >> (6 * --more) & 0x3f));
        }
    }
    return true;
}

static bool put_uca_text(struct line *l, const struct ls_uca *uca, bool padded,
                         const uint8_t *bytes, size_t len)
{
    bool ok = true;
    unsigned c;

    while (padded && len >= 2 && ls_uca_decode(uca, bytes + len - 2, 2, &c) > 0 && c == ' ') {
        len -= 2;
    }
    put(l, "'");
    for (size_t at = 0, used; ok && at < len && l->used <= LS_KEY_TEXT_SIZE; at += used) {
        used = ls_uca_decode(uca, bytes + at, len - at, &c);
        ok = used > 0 && put_character(l, c);
    }
    put(l, "'");
    return ok;
}

static bool put_text(struct line *l, const struct ls_index_part *part, const uint8_t *bytes,
                     size_t len)
{
    size_t size = weight_size(part->collation);
    bool padded = part->type == LS_TYPE_CHAR && part->collation != LS_COLLATION_BINARY;
    const struct ls_uca *uca = ls_uca_of(&l->uca, part->collation);
    bool ok = size > 0 && len % size == 0;

    if (uca != NULL) {
        return put_uca_text(l, uca, padded, bytes, len);
    }
    while (ok && padded && len > 0 && ls_big_endian(bytes + len - size, size) == ' ') {
        len -= size;
    }
    put(l, "'");
    for (size_t i = 0; ok && i < len; i += size) {
        unsigned c = (unsigned)ls_big_endian(bytes + i, size);
        ok = (size > 1 || c < 0x80) && put_character(l, c);
    }
    put(l, "'");
    return ok;
}

/* ---- labels ---- */

/* In another character set than UTF-8, only ASCII is shown. */
static bool put_label_text(struct line *l, bool utf8, const uint8_t *bytes, size_t len)
{
    for (size_t i = 0; i < len;) {
        uint32_t c = 0;
        size_t size = ls_text_decode_utf8(bytes + i, len - i, &c);
        if (size == 0 || (size > 1 && !utf8) || !put_character(l, c)) {
            return false;
        }
        i += size;
    }
    return true;
}

/* An ENUM is the number of its label, from 1. A SET has a bit for each label. */
static bool put_labels(struct line *l, const struct ls_index *index,
                       const struct ls_index_part *part, uint64_t value)
{
    const uint8_t *at = index->labels + part->labels_at, *end = at + part->labels_len;
    bool utf8 = ls_collation_is_utf8(part->collation), is_set = part->type == LS_TYPE_SET;
    const char *comma = "";

    /* The file has the labels of UTF-16 and UTF-32 in hex. */
    if (at == end || value == 0 ||
        (!utf8 && ls_collation_of(part->collation).space > LS_SPACE_30)) {
        return false;
    }
    uint8_t separator = *at++;
    put(l, "'");
    for (const uint8_t *next; value != 0; at = next + 1, value = is_set ? value >> 1 : value - 1) {
        next = memchr(at, separator, (size_t)(end - at));
        if (next == NULL) {
            return false;
        }
        if (is_set ? (value & 1) != 0 : value == 1) {
            put(l, "%s", comma);
            comma = ",";
            if (!put_label_text(l, utf8, at, (size_t)(next - at))) {
                return false;
            }
        }
    }
    put(l, "'");
    return true;
}

/* Without labels it is their number, which SQL accepts too. */
static bool put_enumerated(struct line *l, const struct ls_index *index,
                           const struct ls_index_part *part, const uint8_t *bytes, size_t len)
{
    size_t start = l->used;

    if (put_labels(l, index, part, little_endian(bytes, len))) {
        return true;
    }
    l->used = start;
    return put_integer(l, false, bytes, len);
}

/* ---- columns ---- */

static bool put_decoded(struct line *l, const struct ls_index *index,
                        const struct ls_index_part *part, const uint8_t *bytes, size_t len)
{
    switch (part->type) {
    case LS_TYPE_TINY:
    case LS_TYPE_SHORT:
    case LS_TYPE_INT24:
    case LS_TYPE_LONG:
    case LS_TYPE_LONGLONG:
        return put_integer(l, part->is_signed, bytes, len);
    case LS_TYPE_ENUM:
    case LS_TYPE_SET:
        return put_enumerated(l, index, part, bytes, len);
    case LS_TYPE_YEAR:
        put(l, "%u", len == 1 && bytes[0] != 0 ? 1900U + bytes[0] : 0);
        return len == 1;
    case LS_TYPE_DECIMAL:
        return put_decimal(l, part, bytes, len);
    case LS_TYPE_DATE:
        return put_date(l, bytes, len);
    case LS_TYPE_DATETIME:
        return put_datetime(l, bytes, len);
    case LS_TYPE_TIMESTAMP:
        return put_timestamp(l, bytes, len);
    default:
        return ls_index_part_is_text(part) && put_text(l, part, bytes, len);
    }
}

static bool put_column(struct line *l, const struct ls_index *index,
                       const struct ls_index_part *part, struct ls_reader *r, size_t len)
{
    unsigned is_null = part->nullable ? ls_get_u8(r) : 0;
    const uint8_t *bytes = ls_get_view(r, len);
    size_t start = l->used;

    if (r->failed || is_null > 1) {
        return false;
    }
    if (is_null) {
        put(l, "NULL");
    } else if (!put_decoded(l, index, part, bytes, len)) {
        l->used = start;
        put_hex(l, bytes, len);
    }
    return true;
}

static bool put_columns(struct line *l, const struct ls_index *index, struct ls_piece key)
{
    struct ls_reader r = ls_reader_init(key.data, key.len);
    size_t fixed = 0, varying = 0;

    for (size_t i = 0; i < index->part_count; i++) {
        const struct ls_index_part *part = &index->parts[i];
        varying += ls_index_part_varies(part);
        fixed += (size_t)part->nullable + (ls_index_part_varies(part) ? 0U : part->bytes);
    }
    bool ok =
        !index->hashed && (varying == 0 ? key.len == fixed : varying == 1 && key.len >= fixed);
    for (size_t i = 0; ok && i < index->part_count; i++) {
        const struct ls_index_part *part = &index->parts[i];
        put(l, "%s", i > 0 ? ", " : index->part_count > 1 ? "(" : "");
        ok = put_column(l, index, part, &r,
                        ls_index_part_varies(part) ? key.len - fixed : part->bytes);
    }
    put(l, "%s", index->part_count > 1 ? ")" : "");
    return ok;
}

void ls_key_text(struct ls_uca_tables uca, const struct ls_index *index, struct ls_piece key,
                 char out[LS_KEY_TEXT_SIZE])
{
    static const char more[] = "...";
    struct line l = {.uca = uca};

    if (index == NULL || !put_columns(&l, index, key)) {
        l.used = 0;
        put_hex(&l, key.data, key.len);
    }
    bool fits = l.used < LS_KEY_TEXT_SIZE;
    ls_text_copy(out, fits ? LS_KEY_TEXT_SIZE : LS_KEY_TEXT_SIZE - strlen(more), l.text);
    if (!fits) {
        memcpy(out + strlen(out), more, sizeof(more));
    }
}
