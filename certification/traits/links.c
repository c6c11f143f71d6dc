/* Compares the columns that a foreign key refers to with its parent's indexes. */
#include "certification/traits/links.h"

#include "certification/traits/traits.h"
#include "wsrep/base/assert.h"

#include <string.h>

struct ls_link_columns ls_link_columns_of(const struct ls_index *index)
{
    struct ls_link_columns c = {.count = index->part_count,
                                .is_unique = index->unique && !index->hashed};

    for (size_t i = 0; i < index->part_count; i++) {
        c.numbers[i] = index->parts[i].column;
        c.is_unique = c.is_unique && !ls_index_part_is_prefix(&index->parts[i]);
    }
    return c;
}

static size_t count_missing(const struct ls_link_columns *wanted, const struct ls_link_columns *in)
{
    size_t missing = 0;

    for (size_t i = 0; i < wanted->count; i++) {
        size_t at = 0;
        while (at < in->count && in->numbers[at] != wanted->numbers[i]) {
            at++;
        }
        missing += at == in->count;
    }
    return missing;
}

static bool begins_with(const struct ls_link_columns *index, const struct ls_link_columns *start)
{
    return index->count >= start->count &&
           memcmp(index->numbers, start->numbers, start->count * sizeof(start->numbers[0])) == 0;
}

/* An index record ends with the columns of the primary key that it lacks, or with a row id. */
static bool is_exact(const struct ls_link_columns *index, const struct ls_link_columns *primary)
{
    return index->is_unique && (primary == NULL || count_missing(primary, index) == 1);
}

/* A versioned row is deleted by an update of its row_end, and a generated column changes with
 * columns that are not known. */
static uint64_t columns_that_matter(const struct ls_link_parent *parent,
                                    const struct ls_link_columns *referenced)
{
    uint64_t set = parent->row_end != 0 ? ls_set_of_number(parent->row_end - 1U) : 0;

    if (referenced->has_generated || (parent->traits & LS_TRAIT_UNKNOWN) != 0) {
        return LS_SET_ALL;
    }
    for (size_t i = 0; i < referenced->count; i++) {
        set |= ls_set_of_number(referenced->numbers[i] - 1U);
    }
    return set;
}

/* Each unique index of a versioned table also has row_end, which all current rows have alike. */
static bool allows_one_match(const struct ls_link_parent *parent,
                             const struct ls_link_columns *index,
                             const struct ls_link_columns *referenced)
{
    const struct ls_link_columns end = {.count = 1, .numbers = {parent->row_end}};
    const bool has_further_end =
        count_missing(&end, index) == 0 && count_missing(&end, referenced) == 1;

    return index->is_unique && count_missing(index, referenced) == (has_further_end ? 1 : 0);
}

struct ls_fk_link ls_fk_link_of(const struct ls_link_parent *parent,
                                const struct ls_link_columns *referenced)
{
    const struct ls_link_columns *primary =
        (parent->traits & LS_TRAIT_PRIMARY_KEY) != 0 ? &parent->indexes[0] : NULL;
    struct ls_fk_link link = {LS_LINK_TO_MANY, columns_that_matter(parent, referenced), 0, 0};

    LS_ASSERT(referenced->count > 0 && parent->index_count <= LS_INDEXES_MAX);
    /* InnoDB takes the first index that fits, and the primary key is its first. */
    const bool uses_primary =
        primary != NULL && primary->is_unique && begins_with(primary, referenced);
    for (unsigned i = 0; i < parent->index_count; i++) {
        const struct ls_link_columns *index = &parent->indexes[i];

        if (allows_one_match(parent, index, referenced)) {
            link.kind = LS_LINK_TO_UNIQUE;
        }
        if (!uses_primary && index != primary && index->numbers[0] == referenced->numbers[0]) {
            link.indexes |= ls_set_of_number(i);
            link.exact |= i < 63 && is_exact(index, primary) ? ls_set_of_number(i) : 0;
        }
    }
    if (uses_primary && primary->count == referenced->count) {
        link.kind = LS_LINK_TO_PRIMARY;
    }
    return link;
}

void ls_links_add_parent(struct ls_table_links *links, const struct ls_fk_link *link)
{
    links->to_parents = link->kind > links->to_parents ? link->kind : links->to_parents;
}

void ls_links_add_child(struct ls_table_links *links, const struct ls_fk_link *link)
{
    links->from_children = link->kind > links->from_children ? link->kind : links->from_children;
    links->columns |= link->columns;
    links->indexes |= link->indexes;
    links->exact |= link->exact;
}

bool ls_links_name_parent(const struct ls_table_links *links, unsigned index_number)
{
    return links->known && links->indexes == ls_set_of_number(index_number) &&
           links->exact == links->indexes;
}
