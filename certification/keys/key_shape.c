/* Finds the texts in an index's keys, and trims them. Pure functions. */
#include "certification/keys/key_shape.h"

#include <string.h>

#define COLUMN_WEIGHTS_MAX 3072 /* before 11.8.10 a column's weights are cut here */
#define ACCENT_OF_SPACE 0x0020u /* also the lowest weight of an accent */
#define CASE_OF_SPACE 0x0002u
#define LOWEST_FIRST_LEVEL 0x0200u

/* `opaque` has up to four places of 16 bits: one of these kinds, and an offset. */
#define PLACE_BITS 16
#define PLACE_FROM_START 0x1000u
#define PLACE_FROM_END 0x2000u
#define PLACE_MIDDLE 0x4000u  /* somewhere between head and tail */
#define PLACE_IS_LONG 0x8000u /* 16 bytes, and not 4 */
#define PLACE_OFFSET 0x0fffu
#define EVERYWHERE UINT64_MAX

/* A space on all levels. Of an unknown collation, the usual ones. */
static const struct weight {
    uint8_t len;
    uint8_t bytes[6];
} weights[LS_SPACE_COUNT] = {
    [LS_SPACE_20] = {1, {0x20}},
    [LS_SPACE_2C] = {1, {0x2c}},
    [LS_SPACE_30] = {1, {0x30}},
    [LS_SPACE_0020] = {2, {0x00, 0x20}},
    [LS_SPACE_000020] = {3, {0x00, 0x00, 0x20}},
    [LS_SPACE_0209] = {2, {0x02, 0x09}},
    [LS_SPACE_020A] = {2, {0x02, 0x0a}},
    [LS_SPACE_0209_LEVELS] = {6, {0x02, 0x09, 0x00, 0x20, 0x00, 0x02}},
    [LS_SPACE_LATER_LEVELS] = {4, {0x00, 0x20, 0x00, 0x02}},
    [LS_SPACE_020A_LEVELS] = {4, {0x02, 0x0a, 0x00, 0x20}},
    [LS_SPACE_82_01] = {2, {0x82, 0x01}},
    [LS_SPACE_UNKNOWN] = {5, {0x00, 0x02, 0x09, 0x0a, 0x20}},
};

/* ---- the shape ---- */

/* A CHAR is trimmed in NO PAD collations too: the key of its row has all its padding, and that of a
 * foreign key check only as much as InnoDB stores. */
static enum ls_space trailing_space(const struct ls_index_part *part)
{
    struct ls_collation collation = ls_collation_of(part->collation);

    if (part->type == LS_TYPE_GEOMETRY) {
        return LS_SPACE_NONE;
    }
    if (collation.pads || ls_index_part_is_char(part)) {
        return collation.space;
    }
    return collation.space == LS_SPACE_0209_LEVELS ? LS_SPACE_LATER_LEVELS : LS_SPACE_NONE;
}

static enum ls_space first_space(const struct ls_key_shape *shape)
{
    return (enum ls_space)__builtin_ctz(shape->spaces);
}

static enum ls_trim choose_trim(const struct ls_key_shape *shape, size_t varying, bool only_last)
{
    if (shape->spaces == 0) {
        return LS_TRIM_NOTHING;
    }
    enum ls_space space = first_space(shape);
    if (shape->spaces != 1U << space || space > LS_SPACE_020A_LEVELS) {
        return LS_TRIM_BYTES;
    }
    if (space >= LS_SPACE_0209_LEVELS) {
        return varying == 1 ? LS_TRIM_LEVELS : LS_TRIM_BYTES;
    }
    return only_last ? LS_TRIM_END : LS_TRIM_ANYWHERE;
}

/* Adds the bytes of the parts [first, end) to *size. Returns false if they vary. */
static bool add_fixed(const struct ls_index *index, size_t first, size_t end, unsigned *size)
{
    for (size_t i = first; i < end; i++) {
        if (ls_index_part_varies(&index->parts[i])) {
            return false;
        }
        *size += index->parts[i].nullable + index->parts[i].bytes;
    }
    return true;
}

static uint64_t find_opaque(const struct ls_index *index)
{
    uint64_t places = 0;

    for (size_t i = 0; !index->hashed && i < index->part_count; i++) {
        const struct ls_index_part *part = &index->parts[i];
        unsigned before = 1U + part->nullable, after = part->bytes, place = PLACE_MIDDLE;

        if (part->type != LS_TYPE_OF_PLUGIN || (part->bytes != 4 && part->bytes != 16)) {
            continue;
        }
        if (places >> 3 * PLACE_BITS != 0) {
            return EVERYWHERE;
        }
        if (add_fixed(index, 0, i, &before)) {
            place = PLACE_FROM_START | (before & PLACE_OFFSET);
        } else if (add_fixed(index, i + 1, index->part_count, &after)) {
            place = PLACE_FROM_END | (after & PLACE_OFFSET);
        }
        places = places << PLACE_BITS | place | (part->bytes == 16 ? PLACE_IS_LONG : 0);
    }
    return places;
}

struct ls_key_shape ls_key_shape_of(const struct ls_index *index)
{
    struct ls_key_shape shape = {
        .hashed = index->hashed, .unique = index->unique, .opaque = find_opaque(index)};
    size_t varying = 0;
    uint16_t fixed = 1; /* since the last column that varies */
    bool only_last = true;

    for (size_t i = 0; !index->hashed && i < index->part_count; i++) {
        const struct ls_index_part *part = &index->parts[i];

        fixed = (uint16_t)(fixed + part->nullable);
        if (!ls_index_part_varies(part)) {
            fixed = (uint16_t)(fixed + part->bytes);
            continue;
        }
        if (varying++ == 0) {
            shape.head = fixed;
        }
        fixed = 0;
        only_last = shape.spaces == 0;
        enum ls_space space = trailing_space(part);
        if (space != LS_SPACE_NONE) {
            shape.spaces |= (uint16_t)(1U << space);
        }
    }
    shape.tail = fixed;
    shape.trim = (uint8_t)choose_trim(&shape, varying, only_last);
    return shape;
}

bool ls_key_shape_is_cut(const struct ls_key_shape *shape, size_t len)
{
    return shape->head != 0 && len >= COLUMN_WEIGHTS_MAX;
}

/* ---- trimming: each function shortens text[0, len) in place, and returns the new length ---- */

static bool ends_with(const uint8_t *text, size_t len, const struct weight *space)
{
    return len >= space->len && memcmp(text + len - space->len, space->bytes, space->len) == 0;
}

static size_t trim_end(uint8_t *text, size_t len, const struct weight *space)
{
    while (ends_with(text, len, space)) {
        len -= space->len;
    }
    return len;
}

/* Bytes that close up where a space was may look like one, and go too. No weight overlaps itself,
 * so the result does not depend on how many spaces there were, or where. */
static size_t trim_anywhere(uint8_t *text, size_t len, const struct weight *space)
{
    size_t kept = 0;

    for (size_t i = 0; i < len; i++) {
        text[kept++] = text[i];
        if (ends_with(text, kept, space)) {
            kept -= space->len;
        }
    }
    return kept;
}

static unsigned weight_at(const uint8_t *bytes)
{
    return (unsigned)bytes[0] << 8 | bytes[1];
}

static unsigned level_of(unsigned weight)
{
    return weight >= LOWEST_FIRST_LEVEL ? 1 : weight >= ACCENT_OF_SPACE ? 2 : 3;
}

/* No mark separates the levels, but each one begins with a weight from a range of its own. */
static size_t trim_levels(uint8_t *text, size_t len, const struct weight *space)
{
    const unsigned after_last = 4;
    unsigned next_level = after_last;
    size_t from = len;

    if (len % 2 != 0) {
        return len;
    }
    for (size_t i = len; i > 0; i -= 2) {
        unsigned weight = weight_at(text + i - 2);
        bool is_space = weight == weight_at(space->bytes) || weight == ACCENT_OF_SPACE ||
                        weight == CASE_OF_SPACE;
        if (!is_space || level_of(weight) >= next_level) {
            next_level = level_of(weight);
            from -= 2;
            memmove(text + from, text + i - 2, 2);
        }
    }
    memmove(text, text + from, len - from);
    return len - from;
}

static size_t trim_bytes(uint8_t *text, size_t len, const struct ls_key_shape *shape)
{
    bool goes[UINT8_MAX + 1] = {false};
    size_t kept = 0;

    for (int space = 0; space < LS_SPACE_COUNT; space++) {
        for (size_t i = 0; ls_key_shape_has(shape, space) && i < weights[space].len; i++) {
            goes[weights[space].bytes[i]] = true;
        }
    }
    for (size_t i = 0; i < len; i++) {
        if (!goes[text[i]]) {
            text[kept++] = text[i];
        }
    }
    return kept;
}

size_t ls_key_shape_trim(const struct ls_key_shape *shape, const uint8_t *key, size_t len,
                         uint8_t *out)
{
    size_t fixed = (size_t)shape->head + shape->tail;

    memcpy(out, key, len);
    if (shape->trim == LS_TRIM_NOTHING || len <= fixed) {
        return len;
    }
    const struct weight *space = &weights[first_space(shape)];
    uint8_t *text = out + shape->head;
    size_t kept = len - fixed;

    switch (shape->trim) {
    case LS_TRIM_END:
        kept = trim_end(text, kept, space);
        break;
    case LS_TRIM_LEVELS:
        kept = trim_levels(text, kept, space);
        break;
    case LS_TRIM_ANYWHERE:
        kept = trim_anywhere(text, kept, space);
        break;
    default:
        kept = trim_bytes(text, kept, shape);
        break;
    }
    memcpy(text + kept, key + len - shape->tail, shape->tail);
    return fixed + kept;
}

/* ---- folding ---- */

/* WEIGHT_STRING() in latin1_swedish_ci. A weight is its own weight. */
static uint8_t latin1_weight(uint8_t c)
{
    static const uint8_t accented[] = "AAAA\\[\\CEEEEIIIIDNOOOO]\327\330UUUYY\336\337";

    if (c >= 'a' && c <= 'z') {
        return (uint8_t)(c - 'a' + 'A');
    }
    return c < 0xc0 || c == 0xf7 || c == 0xff ? c : accented[c % 32];
}

static bool fold(uint8_t *key, size_t len, size_t at, size_t count)
{
    bool changed = false;

    for (size_t i = at; i < len && i - at < count; i++) {
        changed |= key[i] != latin1_weight(key[i]);
        key[i] = latin1_weight(key[i]);
    }
    return changed;
}

bool ls_key_shape_fold(const struct ls_key_shape *shape, uint8_t *key, size_t len)
{
    bool changed = false;

    if (shape->opaque == EVERYWHERE) {
        return fold(key, len, 1, len);
    }
    for (uint64_t place = shape->opaque; place != 0; place >>= PLACE_BITS) {
        const size_t offset = place & PLACE_OFFSET, count = (place & PLACE_IS_LONG) != 0 ? 16 : 4;

        if ((place & PLACE_FROM_START) != 0) {
            changed |= fold(key, len, offset, count);
        } else if ((place & PLACE_FROM_END) != 0 && offset < len) {
            changed |= fold(key, len, len - offset, count);
        } else if (shape->tail < len) {
            changed |= fold(key, len - shape->tail, shape->head, len);
        }
    }
    return changed;
}
