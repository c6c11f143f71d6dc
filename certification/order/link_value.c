/* Lists the types and collations in which equality can be decided without the server. */
#include "certification/order/link_value.h"

#include "certification/order/fills.h"
#include "certification/traits/collation.h"
#include "certification/traits/traits.h"

#include <string.h>

/* These have no rules of a language, and store ASCII as it is: the defaults, _bin, _general_ci and
 * the Unicode collations of ascii, latin1, utf8mb3 and utf8mb4. */
static enum ls_value_form form_of_collation(unsigned number)
{
    const unsigned uca1400_utf8mb3 = 2048, uca1400_utf8mb4 = 2304, variants = 8;

    switch (number) {
    case 8:
    case 11:
    case 47:
    case 48:
    case 65:
        return LS_FORM_TEXT;
    case 33:
    case 45:
    case 46:
    case 83:
    case 192:
    case 214:
    case 224:
    case 246:
        return LS_FORM_UTF8;
    default:
        return number - uca1400_utf8mb3 < variants || number - uca1400_utf8mb4 < variants
                   ? LS_FORM_UTF8
                   : LS_FORM_UNKNOWN;
    }
}

enum ls_value_form ls_value_form_of(const struct ls_index_part *parent,
                                    const struct ls_index_part *child)
{
    if (!ls_index_part_is_text(parent) || !ls_index_part_is_text(child)) {
        return parent->type == child->type && ls_index_part_is_exact(parent) ? LS_FORM_BYTES
                                                                             : LS_FORM_UNKNOWN;
    }
    if (parent->collation != child->collation) {
        return LS_FORM_UNKNOWN;
    }
    if (parent->collation == LS_COLLATION_BINARY) {
        return LS_FORM_BYTES;
    }
    return form_of_collation(parent->collation);
}

bool ls_fk_ends_are_alike(const struct ls_fk_end *a, const struct ls_fk_end *b)
{
    return a->is_parent == b->is_parent && a->count == b->count &&
           memcmp(a->parent_columns, b->parent_columns, a->count * sizeof(uint16_t)) == 0 &&
           memcmp(a->forms, b->forms, a->count) == 0;
}

/* A row event leaves out the zeros that pad a BINARY. */
static uint64_t add_bytes(uint64_t hash, struct ls_piece cell)
{
    const uint8_t *bytes = cell.data;

    while (cell.len > 0 && bytes[cell.len - 1] == 0) {
        cell.len--;
    }
    return ls_hash64_seeded(bytes, cell.len, hash);
}

/* Returns the letter on which a character of two bytes in UTF-8 has its accent, or 0. Those with a
 * stroke and the ligatures are missing, because the collations disagree about them. */
static uint8_t letter_below_accent(uint8_t first, uint8_t second)
{
    static const char from_c0[] =
        "aaaaaa.ceeeeiiii.nooooo..uuuuy..aaaaaa.ceeeeiiii.nooooo..uuuuy.y"
        "aaaaaaccccccccdd..eeeeeeeeeegggggggghh..iiiiiiiii...jjkk.llllll."
        "...nnnnnn...oooooo..rrrrrrsssssssstttt..uuuuuuuuuuuuwwyyyzzzzzz.";

    if (first < 0xc3 || first > 0xc5 || (second & 0xc0) != 0x80) {
        return 0;
    }
    const char letter = from_c0[(first - 0xc3) << 6 | (second & 0x3f)];
    return letter != '.' ? (uint8_t)letter : 0;
}

static bool add_text(uint64_t *hash, struct ls_piece cell, bool is_utf8)
{
    const uint8_t *text = cell.data;

    while (cell.len > 0 && text[cell.len - 1] == ' ') {
        cell.len--;
    }
    for (size_t i = 0; i < cell.len; i++) {
        uint8_t folded = text[i] >= 'A' && text[i] <= 'Z' ? text[i] | 0x20 : text[i];

        if (is_utf8 && folded > '~' && i + 1 < cell.len) {
            folded = letter_below_accent(folded, text[++i]);
        }
        if (folded < ' ' || folded > '~') {
            return false;
        }
        *hash = ls_hash64_seeded(&folded, 1, *hash);
    }
    return true;
}

uint64_t ls_link_value(const struct ls_fk_end *end, const struct ls_piece *cells)
{
    uint64_t hash = 0;

    for (size_t i = 0; i < end->count; i++) {
        /* Nodes of earlier releases know only LS_FORM_TEXT, and must get the same for ASCII. */
        const bool is_utf8 = end->forms[i] == LS_FORM_UTF8;
        const uint8_t form = is_utf8 ? LS_FORM_TEXT : end->forms[i];

        hash = ls_hash64_seeded(&form, 1, hash + end->parent_columns[i]);
        if (form == LS_FORM_BYTES) {
            hash = add_bytes(hash, cells[i]);
        } else if (form == LS_FORM_TEXT && !add_text(&hash, cells[i], is_utf8)) {
            return LS_FILL_ANY;
        }
    }
    return hash;
}
