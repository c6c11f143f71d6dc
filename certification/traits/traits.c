/* Lists what is known to be exact and plain. Whatever is not listed here is neither. */
#include "certification/traits/traits.h"

#include "certification/traits/collation.h"

#define PLAIN_TRAITS                                                                               \
    (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY | LS_TRAIT_FULLTEXT | LS_TRAIT_VIRTUAL_INDEX |         \
     LS_TRAIT_SPATIAL | LS_TRAITS_OF_FORMULAS)
#define LATIN1_GERMAN2_CI 31 /* its letters can have more weights than a key has space for */

/* FLOAT and DOUBLE are missing because of negative zero. */
bool ls_index_part_is_exact(const struct ls_index_part *part)
{
    switch (part->type) {
    case LS_TYPE_TINY:
    case LS_TYPE_SHORT:
    case LS_TYPE_INT24:
    case LS_TYPE_LONG:
    case LS_TYPE_LONGLONG:
    case LS_TYPE_DECIMAL:
    case LS_TYPE_YEAR:
    case LS_TYPE_DATE:
    case LS_TYPE_TIME:
    case LS_TYPE_DATETIME:
    case LS_TYPE_TIMESTAMP:
    case LS_TYPE_ENUM:
    case LS_TYPE_SET:
    case LS_TYPE_OF_PLUGIN:
        return true;
    case LS_TYPE_CHAR:
    case LS_TYPE_VARCHAR:
        return !ls_index_part_is_prefix(part) && part->collation != LATIN1_GERMAN2_CI &&
               ls_collation_of(part->collation).space != LS_SPACE_UNKNOWN;
    default:
        return false;
    }
}

uint32_t ls_traits_of_index(const struct ls_index *index)
{
    uint32_t traits = 0;

    if (index->hashed) {
        return LS_TRAIT_HASH_KEY;
    }
    for (size_t i = 0; i < index->part_count; i++) {
        const struct ls_index_part *part = &index->parts[i];

        traits |= index->unique && (part->generated || !ls_index_part_is_exact(part))
                      ? LS_TRAIT_INEXACT_KEY
                      : 0;
        traits |= part->is_virtual ? LS_TRAIT_VIRTUAL_INDEX : 0;
    }
    return traits;
}

bool ls_table_is_plain(const struct ls_table_traits *t)
{
    return ls_table_has(t, LS_TRAIT_INNODB) && !ls_table_has(t, ~(uint32_t)PLAIN_TRAITS) &&
           t->links.known && t->links.to_parents <= LS_LINK_TO_PRIMARY &&
           t->links.from_children <= LS_LINK_TO_PRIMARY;
}
