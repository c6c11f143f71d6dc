/* Lists the types and collations in which equality can be decided without the server. */
#include "certification/order/link_value.h"

#include "certification/order/fills.h"
#include "certification/traits/collation.h"
#include "certification/traits/traits.h"

#include <string.h>

/* These have no rules of a language, and store ASCII as it is: the defaults, _bin, _general_ci and
 * the Unicode collations of ascii, latin1, utf8mb3 and utf8mb4. */
static bool is_plain_collation(unsigned number)
{
    static const uint16_t plain[] = {8, 11, 33, 45, 46, 47, 48, 65, 83, 192, 214, 224, 246};
    const unsigned uca1400_utf8mb3 = 2048, uca1400_utf8mb4 = 2304, variants = 8;

    for (size_t i = 0; i < sizeof(plain) / sizeof(plain[0]); i++) {
        if (plain[i] == number) {
            return true;
        }
    }
    return number - uca1400_utf8mb3 < variants || number - uca1400_utf8mb4 < variants;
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
    return is_plain_collation(parent->collation) ? LS_FORM_TEXT : LS_FORM_UNKNOWN;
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

static bool add_text(uint64_t *hash, struct ls_piece cell)
{
    const uint8_t *text = cell.data;

    while (cell.len > 0 && text[cell.len - 1] == ' ') {
        cell.len--;
    }
    for (size_t i = 0; i < cell.len; i++) {
        const uint8_t folded = text[i] >= 'A' && text[i] <= 'Z' ? text[i] | 0x20 : text[i];

        if (text[i] < ' ' || text[i] > '~') {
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
        hash = ls_hash64_seeded(&end->forms[i], 1, hash + end->parent_columns[i]);
        if (end->forms[i] == LS_FORM_BYTES) {
            hash = add_bytes(hash, cells[i]);
        } else if (end->forms[i] == LS_FORM_TEXT && !add_text(&hash, cells[i])) {
            return LS_FILL_ANY;
        }
    }
    return hash;
}
