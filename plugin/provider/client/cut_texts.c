/* Reads the old and new values of each such column. */
#include "plugin/provider/client/cut_texts.h"

#include "plugin/binlog/row_changes.h"

struct search {
    unsigned collation;
    bool has_cut, has_unknown;
};

static void check_text(void *ctx, const struct ls_piece *cells)
{
    struct search *s = ctx;

    s->has_unknown |= cells == NULL;
    s->has_cut = s->has_cut || (cells != NULL && ls_weighted_text_may_be_cut(s->collation, *cells));
}

enum ls_text_keys ls_cut_texts_of_event(const struct ls_table_traits *table,
                                        const struct ls_row_event *e)
{
    const struct ls_weighted_columns *texts = &table->texts;
    const size_t count = ls_weighted_columns_count(texts);
    const bool rekeys =
        count > 0 && (!e->updates || ls_update_may_change(&e->map, &e->event, texts->indexed));
    struct search s = {};

    /* A row that keeps its texts keeps its keys. But InnoDB pads a CHAR less for a foreign key, so
     * that key is cut in another place. */
    if (!rekeys && table->links.to_parents == LS_LINK_NONE &&
        table->links.from_children == LS_LINK_NONE) {
        return LS_TEXT_KEYS_WHOLE;
    }
    for (size_t i = 0; i < count && !s.has_cut; i++) {
        struct ls_column_values wanted = {
            .columns = &texts->at[i].number, .count = 1, .fn = check_text, .ctx = &s};

        s.collation = texts->at[i].collation;
        ls_row_values_each(&e->map, &e->event, &wanted);
        if (e->updates && rekeys) {
            wanted.of_new_rows = true;
            ls_row_values_each(&e->map, &e->event, &wanted);
        }
    }
    if (s.has_cut || (s.has_unknown && rekeys && !e->deletes)) {
        return LS_TEXT_KEYS_CUT;
    }
    return s.has_unknown && e->deletes ? LS_TEXT_KEYS_FREED : LS_TEXT_KEYS_WHOLE;
}
