/* See value_text.h. */
#include "plugin/ctl/schema/value_text.h"

#include <ctype.h>
#include <string.h>

#define INET6_GROUPS 8

static bool is_printable(const struct ls_ctl_buf *b, bool utf8)
{
    const unsigned char *bytes = (const unsigned char *)b->text;
    json_auto_t *string = json_stringn(b->text, b->size);
    bool text = string != NULL;

    for (size_t i = 0; i < b->size && text; i++) {
        text = bytes[i] >= 0x80 ? utf8 : bytes[i] >= ' ' || isspace(bytes[i]);
    }
    return text;
}

static uint32_t get_unit(const uint8_t *bytes, size_t size, bool little_endian)
{
    uint32_t unit = 0;

    for (size_t i = 0; i < size; i++) {
        unit = unit << 8 | bytes[little_endian ? size - 1 - i : i];
    }
    return unit;
}

/* A number that is no character becomes invalid UTF-8. */
static void add_utf8(struct ls_ctl_buf *out, uint32_t c)
{
    static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
    size_t more = (c >= 0x80) + (c >= 0x800) + (c >= 0x10000);
    uint8_t bytes[4] = {c > 0x10ffff ? 0xff : (uint8_t)(leads[more] | c >> 6 * more)};

    for (size_t i = 1; i <= more; i++) {
        bytes[i] = 0x80 | (c >> 6 * (more - i) & 0x3f);
    }
    ls_ctl_buf_bytes(out, bytes, more + 1);
}

static void add_wide(struct ls_ctl_buf *out, const uint8_t *bytes, size_t size, size_t unit,
                     bool little_endian)
{
    ls_ctl_buf_bytes(out, "", size % unit != 0); /* a NUL makes the text unprintable */
    for (size_t at = 0; at + unit <= size; at += unit) {
        uint32_t c = get_unit(bytes + at, unit, little_endian);
        uint32_t next =
            unit == 2 && at + 4 <= size ? get_unit(bytes + at + 2, 2, little_endian) : 0;

        if (c >> 10 == 0xd800 >> 10 && next >> 10 == 0xdc00 >> 10) {
            c = 0x10000 + ((c & 0x3ff) << 10 | (next & 0x3ff));
            at += unit;
        }
        add_utf8(out, c);
    }
}

static void add_inet4(struct ls_ctl_buf *out, const uint8_t *bytes)
{
    ls_ctl_buf_add(out, "%u.%u.%u.%u", bytes[0], bytes[1], bytes[2], bytes[3]);
}

/* Unlike inet_ntop(), the server also writes a single group of zeros as "::". */
static void add_inet6(struct ls_ctl_buf *out, const uint8_t *bytes)
{
    size_t gap = INET6_GROUPS, gap_size = 0, zeros = 0;

    for (size_t i = 0; i < INET6_GROUPS; i++) {
        zeros = get_unit(bytes + 2 * i, 2, false) == 0 ? zeros + 1 : 0;
        if (zeros > gap_size) {
            gap = i + 1 - zeros;
            gap_size = zeros;
        }
    }
    if (gap == 0 &&
        (gap_size == 6 || (gap_size == 5 && get_unit(bytes + 10, 2, false) == 0xffff))) {
        ls_ctl_buf_add(out, "::%s", gap_size == 5 ? "ffff:" : "");
        add_inet4(out, bytes + 12);
        return;
    }
    for (size_t i = 0; i < INET6_GROUPS; i += i == gap ? gap_size : 1) {
        if (i == gap) {
            ls_ctl_buf_add(out, "::");
        } else {
            ls_ctl_buf_add(out, "%s%x", i == 0 || i == gap + gap_size ? "" : ":",
                           get_unit(bytes + 2 * i, 2, false));
        }
    }
}

static void add_uuid(struct ls_ctl_buf *out, const uint8_t *bytes)
{
    for (size_t i = 0; i < 16; i++) {
        ls_ctl_buf_add(out, "%s%02x", i >= 4 && i <= 10 && i % 2 == 0 ? "-" : "", bytes[i]);
    }
}

bool ls_make_readable(struct ls_ctl_buf *bytes, const struct ls_table_column *column)
{
    const char *charset = column != NULL ? column->charset : "";
    const char *type = column != NULL ? column->type : "";
    const uint8_t *raw = (const uint8_t *)bytes->text;
    struct ls_ctl_buf text = {};

    if (ls_is_among(type, "inet4") && bytes->size == 4) {
        add_inet4(&text, raw);
    } else if (ls_is_among(type, "inet6") && bytes->size == 16) {
        add_inet6(&text, raw);
    } else if (ls_is_among(type, "uuid") && bytes->size == 16) {
        add_uuid(&text, raw);
    } else if (strncmp(charset, "utf16", 5) == 0 || strcmp(charset, "ucs2") == 0) {
        add_wide(&text, raw, bytes->size, 2, strcmp(charset, "utf16le") == 0);
    } else if (strcmp(charset, "utf32") == 0) {
        add_wide(&text, raw, bytes->size, 4, false);
    } else { /* swe7 has letters in the places of ASCII's brackets */
        return strcmp(charset, "swe7") != 0 &&
               is_printable(bytes, column == NULL || strncmp(charset, "utf8", 4) == 0);
    }
    bool printable = is_printable(&text, true);
    ls_ctl_buf_free(printable ? bytes : &text);
    if (printable) {
        *bytes = text;
    }
    return printable;
}
