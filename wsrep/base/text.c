/* Helpers for text from users and other nodes: safe copies, lines, blanks and misspelt names. */
#include "wsrep/base/text.h"

#include "wsrep/base/assert.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define NO_BREAK_SPACE "\xc2\xa0"

void ls_text_copy(char *out, size_t size, const char *text)
{
    size_t len = strnlen(text, size);

    LS_ASSERT(size > 0);
    if (len == size) {
        len--;
        while (len > 0 && ((uint8_t)text[len] & 0xc0) == 0x80) {
            len--;
        }
    }
    memcpy(out, text, len);
    out[len] = '\0';
}

size_t ls_text_decode_utf8(const void *text, size_t left, uint32_t *code)
{
    static const uint32_t smallest[] = {0, 0, 0x80, 0x800, 0x10000};
    const uint8_t *p = text;
    size_t size = p[0] < 0x80 ? 1 : p[0] < 0xc0 ? 0 : p[0] < 0xe0 ? 2 : p[0] < 0xf0 ? 3 : 4;

    if (size == 0 || size > left || p[0] > 0xf4) {
        return 0;
    }
    *code = size == 1 ? p[0] : p[0] & (0xffU >> (size + 1));
    for (size_t i = 1; i < size; i++) {
        if ((p[i] & 0xc0) != 0x80) {
            return 0;
        }
        *code = *code << 6 | (p[i] & 0x3fU);
    }
    if (*code < smallest[size] || *code > 0x10ffff || (*code >= 0xd800 && *code <= 0xdfff)) {
        return 0;
    }
    return size;
}

bool ls_text_is_control(char c)
{
    return (uint8_t)c < 0x20 || c == 0x7f;
}

bool ls_text_is_word(char c, const char *others)
{
    uint8_t u = (uint8_t)c;

    return u != '\0' && ((u < 0x80 && isalnum(u)) || strchr(others, c) != NULL);
}

bool ls_text_from_hex(const char *digits, void *bytes, size_t size)
{
    uint8_t *out = bytes;

    for (size_t i = 0; i < 2 * size; i++) {
        const int c = (uint8_t)digits[i];

        if (!isxdigit(c)) {
            return false;
        }
        const int digit = c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10;
        out[i / 2] = (uint8_t)(i % 2 == 0 ? digit << 4 : out[i / 2] | digit);
    }
    return true;
}

size_t ls_text_mark_size(const char *text, size_t len)
{
    const size_t size = strlen(BYTE_ORDER_MARK);

    return len >= size && strncmp(text, BYTE_ORDER_MARK, size) == 0 ? size : 0;
}

char *ls_text_next_line(char **cursor)
{
    /* On any line, because files get concatenated. */
    char *line = *cursor + ls_text_mark_size(*cursor, SIZE_MAX), *end;

    if (*line == '\0') {
        *cursor = line;
        return NULL;
    }
    end = line + strcspn(line, "\r\n");
    *cursor = end + (end[0] == '\r' && end[1] == '\n') + (end[0] != '\0');
    *end = '\0';
    return line;
}

/* The length of the white space character at one end of the len bytes at text; 0 if it has none. */
static size_t blank_length(const char *text, size_t len, bool at_end)
{
    static const char *const blanks[] = {" ",  "\t", "\r",           "\n",
                                         "\v", "\f", NO_BREAK_SPACE, BYTE_ORDER_MARK};

    for (size_t i = 0; i < sizeof(blanks) / sizeof(blanks[0]); i++) {
        size_t n = strlen(blanks[i]);
        if (n <= len && memcmp(at_end ? text + len - n : text, blanks[i], n) == 0) {
            return n;
        }
    }
    return 0;
}

char *ls_text_trim(char *text)
{
    size_t len = strlen(text), n;

    while ((n = blank_length(text, len, false)) > 0) {
        text += n;
        len -= n;
    }
    while ((n = blank_length(text, len, true)) > 0) {
        len -= n;
    }
    text[len] = '\0';
    return text;
}

char *ls_text_unquote(char *text)
{
    static const char *const pairs[][2] = {
        {"\"", "\""}, {"'", "'"}, {"\u201c", "\u201d"}, {"\u2018", "\u2019"}};

    for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
        size_t n = strlen(pairs[i][0]);
        char *end = strncmp(text, pairs[i][0], n) == 0 ? strstr(text + n, pairs[i][1]) : NULL;

        if (end != NULL && end[strlen(pairs[i][1])] == '\0') {
            *end = '\0';
            return text + n;
        }
    }
    return text;
}

bool ls_text_is_utf16(const void *bytes, size_t len)
{
    const uint8_t *b = bytes;

    if (len >= 2 && ((b[0] == 0xff && b[1] == 0xfe) || (b[0] == 0xfe && b[1] == 0xff))) {
        return true;
    }
    /* Without a byte-order mark: every other byte of ASCII text is zero. */
    return len >= 4 && (b[0] == 0) != (b[1] == 0) && (b[0] == 0) == (b[2] == 0) &&
           (b[1] == 0) == (b[3] == 0);
}

static bool same_letter(char a, char b)
{
    return tolower((unsigned char)a) == tolower((unsigned char)b);
}

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* Optimal string alignment distance, keeping the last three rows of its matrix. SIZE_MAX as soon
 * as it is known to exceed `limit`, which for most pairs of names takes few rows or none. */
static size_t distance_within(const char *a, const char *b, size_t limit)
{
    uint8_t rows[3][LS_TEXT_DISTANCE_MAX_BYTES + 1] = {{0}};
    size_t a_len = strlen(a), b_len = strlen(b);

    if (a_len > LS_TEXT_DISTANCE_MAX_BYTES || b_len > LS_TEXT_DISTANCE_MAX_BYTES ||
        (a_len > b_len ? a_len - b_len : b_len - a_len) > limit) {
        return SIZE_MAX;
    }
    for (size_t j = 0; j <= b_len; j++) {
        rows[0][j] = (uint8_t)j;
    }
    for (size_t i = 1; i <= a_len; i++) {
        uint8_t *row = rows[i % 3];
        const uint8_t *above = rows[(i + 2) % 3], *two_above = rows[(i + 1) % 3];
        size_t least = i;

        row[0] = (uint8_t)i;
        for (size_t j = 1; j <= b_len; j++) {
            size_t cost = smaller(smaller(above[j], row[j - 1]) + 1,
                                  (size_t)above[j - 1] + !same_letter(a[i - 1], b[j - 1]));
            if (i > 1 && j > 1 && same_letter(a[i - 1], b[j - 2]) &&
                same_letter(a[i - 2], b[j - 1])) {
                cost = smaller(cost, (size_t)two_above[j - 2] + 1);
            }
            row[j] = (uint8_t)cost;
            least = smaller(least, cost);
        }
        if (least > limit) { /* the minimum of a row never falls */
            return SIZE_MAX;
        }
    }
    return rows[a_len % 3][b_len];
}

size_t ls_text_distance(const char *a, const char *b)
{
    return distance_within(a, b, SIZE_MAX);
}

const char *ls_text_nearer(const char *word, const char *best, const char *candidate)
{
    /* One slip in three characters at most: beyond that the offer would mislead. */
    size_t limit = (strlen(word) + 1) / 3;
    size_t distance = distance_within(word, candidate, limit);

    if (distance > limit) {
        return best;
    }
    return best == NULL || distance < ls_text_distance(word, best) ? candidate : best;
}
