/* Answers questions about an index and its columns. */
#include "certification/traits/index_definition.h"

#include "certification/traits/collation.h"

bool ls_index_part_is_char(const struct ls_index_part *part)
{
    return part->type == LS_TYPE_CHAR || part->type == LS_TYPE_OLD_VARCHAR;
}

bool ls_index_part_is_text(const struct ls_index_part *part)
{
    return part->type == LS_TYPE_VARCHAR || ls_index_part_is_char(part) ||
           (part->type >= LS_TYPE_TINY_BLOB && part->type <= LS_TYPE_BLOB);
}

bool ls_index_part_varies(const struct ls_index_part *part)
{
    if (ls_index_part_is_char(part)) {
        return part->collation != LS_COLLATION_BINARY;
    }
    return ls_index_part_is_text(part) || part->type == LS_TYPE_GEOMETRY;
}

bool ls_index_part_is_prefix(const struct ls_index_part *part)
{
    if (part->type == LS_TYPE_VARCHAR || ls_index_part_is_char(part)) {
        return part->bytes < part->width;
    }
    return ls_index_part_varies(part);
}

bool ls_index_serves_as_primary(const struct ls_index *first)
{
    bool yes = first->unique && !first->hashed;

    for (size_t i = 0; yes && i < first->part_count; i++) {
        yes = !first->parts[i].nullable;
    }
    return yes;
}
