/* Adds up a bound for the weights of each character. The cluster test `keys_cut` compares the
 * bounds with the installed server. */
#include "certification/traits/weighted_text.h"

#include "certification/traits/collation.h"
#include "certification/traits/links.h"
#include "wsrep/base/text.h"

#define ASCII_END 0x80u
#define PLANE_LAST 0x10u
#define MANY 32 /* more than any character has */

/* The most weights on the first level, and on any level, in any language. An ASCII character has
 * one, and all others that are not listed have up to two. Sorted. */
static const struct bound {
    uint32_t first, last;
    uint8_t first_level, any_level;
} bounds[] = {
    {0xbc, 0xbe, 3, 3}, /* fractions */
    {0xc6, 0xc6, 2, 3}, /* Æ, ß, æ and œ */
    {0xdf, 0xdf, 2, 3},
    {0xe6, 0xe6, 2, 3},
    {0x152, 0x153, 2, 3},
    {0x1c4, 0x1c6, 2, 4}, /* digraphs, and letters with two accents */
    {0x1d5, 0x1ff, 2, 4},
    {0x22a, 0x231, 2, 3},
    {0x390, 0x390, 2, 3},
    {0x3b0, 0x3b0, 2, 3},
    {0x3cf, 0x3cf, 3, 3}, /* signs that stand for a word */
    {0x3d7, 0x3d7, 3, 3},
    {0x5ef, 0x5ef, 4, 4},
    {0xf00, 0xf00, 2, 3},
    {0x1029, 0x103f, 3, 3},
    {0x104c, 0x104d, MANY, MANY},
    {0x16ef, 0x16ef, 2, MANY},
    {0x19df, 0x19df, 3, 3},
    {0x1a54, 0x1a54, 3, 3},
    {0x1b4c, 0x1b4c, 3, 3},
    {0x1d2d, 0x1f7f, 2, 3}, /* Vietnamese and polytonic Greek */
    {0x1f80, 0x1fff, 2, 4},
    {0x2026, 0x2037, 3, 3}, /* an ellipsis, and primes */
    {0x2057, 0x2057, 4, 4},
    {0x2100, 0x214d, 3, 3}, /* abbreviations */
    {0x2150, 0x2189, 4, 4}, /* fractions and Roman numerals */
    {0x222d, 0x2230, 3, 3},
    {0x2474, 0x24b5, 4, 4}, /* in parentheses */
    {0x2a0c, 0x2a76, 4, 4},
    {0x2ce4, 0x2ce4, 3, 3},
    {0x3200, 0x33ff, MANY, MANY}, /* CJK words and units in one square */
    {0xa73a, 0xa7f9, 2, 3},
    {0xac00, 0xd7a3, 3, 3},       /* Hangul syllables, in case they count as their letters */
    {0xd800, 0xdfff, MANY, MANY}, /* half of a character in UTF-16 */
    {0xfb03, 0xfb2d, 3, 3},       /* ligatures */
    {0xfd50, 0xfdff, MANY, MANY},
    {0xfe19, 0xfe19, 3, 3},
    {0x10000, 0x1f0ff, 4, 4},
    {0x1f100, 0x1f1e5, MANY, MANY}, /* enclosed words */
    {0x1f1e6, 0x10ffff, 4, 4},
};

static size_t most_weights(uint32_t character, bool has_levels)
{
    const struct bound *b = bounds;

    if (character < ASCII_END) {
        return 1;
    }
    while (b->last < character) {
        b++;
    }
    return character < b->first ? 2 : has_levels ? b->any_level : b->first_level;
}

static bool has_levels(enum ls_space space)
{
    return space == LS_SPACE_0209_LEVELS || space == LS_SPACE_020A_LEVELS;
}

static bool is_weighted(const struct ls_index_part *part)
{
    const enum ls_space space = ls_collation_of(part->collation).space;

    return ls_index_part_is_text(part) &&
           (space == LS_SPACE_0209 || space == LS_SPACE_020A || has_levels(space));
}

/* myanmar_ci gives several letters together more weights than they have alone. */
static bool expands_sequences(unsigned collation)
{
    return collation == 577 || collation == 609 || collation == 641 || collation == 673 ||
           collation == 737;
}

/* Reads UCS-2, UTF-16 and UTF-32 alike, by units of two bytes. The upper unit of UTF-32 counts as
 * a character of its own, and one beyond U+FFFF as unknown. Returns 0 for that, else 2. */
static size_t decode_unit(const uint8_t *bytes, size_t len, uint32_t *character)
{
    *character = len >= 2 ? (uint32_t)bytes[0] << 8 | bytes[1] : 1;
    return *character == 0 || *character > PLANE_LAST ? 2 : 0;
}

bool ls_weighted_text_may_be_cut(unsigned collation, struct ls_piece text)
{
    const bool is_utf8 = ls_collation_is_utf8(collation);
    const bool levels = has_levels(ls_collation_of(collation).space);
    const uint8_t *bytes = text.data;
    size_t weights = 0;

    for (size_t at = 0, size; at < text.len; at += size) {
        uint32_t character = 0;

        size = is_utf8 ? ls_text_decode_utf8(bytes + at, text.len - at, &character)
                       : decode_unit(bytes + at, text.len - at, &character);
        if (size == 0 || (character >= ASCII_END && expands_sequences(collation))) {
            return true;
        }
        weights += most_weights(character, levels);
    }
    return weights > text.len;
}

size_t ls_weighted_columns_count(const struct ls_weighted_columns *columns)
{
    size_t count = 0;

    while (count < LS_WEIGHTED_COLUMNS_MAX && columns->at[count].collation != 0) {
        count++;
    }
    return count;
}

static bool add_column(struct ls_weighted_columns *columns, const struct ls_index_part *part)
{
    const struct ls_weighted_column added = {(uint16_t)(part->column - 1), part->collation};

    for (size_t i = 0; i < LS_WEIGHTED_COLUMNS_MAX; i++) {
        if (columns->at[i].collation == 0 || columns->at[i].number == added.number) {
            columns->at[i] = added;
            return true;
        }
    }
    return false;
}

bool ls_weighted_columns_add(struct ls_weighted_columns *columns, const struct ls_index *index)
{
    uint64_t indexed = 0;
    bool has_one = false, fits = true;

    for (size_t i = 0; index->unique && !index->hashed && i < index->part_count; i++) {
        /* A row event can lack a generated column, so any other may have changed it. */
        indexed |=
            index->parts[i].generated ? LS_SET_ALL : ls_set_of_number(index->parts[i].column - 1U);
        if (is_weighted(&index->parts[i])) {
            has_one = true;
            fits = add_column(columns, &index->parts[i]) && fits;
        }
    }
    columns->indexed |= has_one ? indexed : 0;
    return fits;
}
