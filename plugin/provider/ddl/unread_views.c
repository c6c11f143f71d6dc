/* See unread_views.h. */
#include "plugin/provider/ddl/unread_views.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/sql/edit.h"
#include "plugin/sql/head.h"

#include <stdlib.h>

static bool drops_views_if_any(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return st.verb == LS_VERB_DROP && st.target == LS_ON_VIEW && st.conditional;
}

static void check_file(void *is_unread, const struct ls_object *o)
{
    *(bool *)is_unread |= ls_frm_is_unreadable(o->scope, o->name);
}

bool ls_unread_views_are_dropped(wsrep_buf_t events)
{
    bool is_unread = false;

    if (ls_summary_is(events.ptr, events.len, drops_views_if_any)) {
        ls_objects_of_events(events.ptr, events.len, NULL, 0, check_file, &is_unread);
    }
    return is_unread;
}

void *ls_unread_views_insist(wsrep_buf_t events, size_t *size)
{
    struct ls_rewrite_query query;
    size_t len = 0;

    if (!ls_unread_views_are_dropped(events) || !ls_rewrite_read(events.ptr, events.len, &query)) {
        return NULL;
    }
    struct ls_edit edit = {.upto = query.text.at};
    struct ls_lexer s = ls_statement_parse(&query.text).at_target;
    for (int word = 0; word < 2 && ls_lexer_next(&s); word++) {
        ls_edit_replace(&edit, s.at, s.size, " ");
    }
    char *text = ls_edit_finish(&edit, query.text.at + query.text.len, &len);
    void *copy = text != NULL
                     ? ls_rewrite_text(events.ptr, events.len, (struct ls_piece){text, len}, size)
                     : NULL;
    free(text);
    free(query.memory);
    return copy;
}
