/* Another node's binary log events, and a client's statement: whatever the bytes, the summary is
 * one line of valid UTF-8 that fits, and the statement's subject lies within its text. */
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/formats/trigger_file.h"
#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/records/build_report.h"
#include "plugin/records/digest_report.h"
#include "plugin/records/note.h"
#include "plugin/sql/buildable.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/ddl_effect.h"
#include "plugin/sql/definition_hash.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/event_clauses.h"
#include "plugin/sql/ignored_keys.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/ordered_writes.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"
#include "plugin/sql/traceless.h"
#include "wsrep/base/assert.h"

#include <jansson.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool check_fill(void *ctx, const struct ls_fill *fill)
{
    const struct ls_sql_text *text = ctx;

    LS_ASSERT(fill->column >= text->at && fill->column + fill->column_len <= text->at + text->len);
    return true;
}

static bool check_name(void *text, const struct ls_sql_name *name)
{
    const struct ls_sql_text *t = text;

    LS_ASSERT(name->name.at >= t->at && name->name.at + name->name.size <= t->at + t->len);
    return true;
}

static bool read_trigger(void *ctx, const struct ls_sql_text *text)
{
    (void)ls_trigger_is_traceless(text, &(struct ls_name_judge){check_name, (void *)text});
    return true;
}

static void read_traceless(struct ls_sql_text *text)
{
    char *file = strndup(text->at, text->len);

    LS_ASSERT(file != NULL);
    (void)ls_write_is_traceless(text, &(struct ls_name_judge){check_name, text});
    (void)read_trigger(NULL, text);
    (void)ls_trigger_file_all(file, read_trigger, NULL);
    free(file);
}

static void read_clauses(const uint8_t *data, size_t size)
{
    static const char *const collations[] = {"utf8mb4_bin"};
    struct ls_sql_text text = {(const char *)data, size,
                               size % 2 == 0 ? 0 : LS_MODE_ORACLE | LS_MODE_ANSI_QUOTES};
    struct ls_rewrite_query query;
    size_t len = 0;

    read_traceless(&text);
    ls_clauses_each_fill(&text, check_fill, &text);
    (void)ls_charsets_may_default(&text);
    (void)ls_clauses_read_alter(&text, &(struct ls_alter){});
    (void)ls_clauses_drop(&text, "a");
    (void)ls_clauses_order_by(&text, "a");
    free(ls_clauses_add_first(&text, "FORCE", &len));
    free(ls_charsets_add_collations(&text, collations, 1, &len));
    free(ls_clauses_add_settings(&text, "a=1", &len));
    free(ls_sql_rewrite_text(
        &text, &(struct ls_sql_rewrite_session){"`u`@`h`", "`r`", true, false, false}, &len));
    free(ls_sql_rewrite_default_role(&text, &len));
    free(ls_sql_rewrite_view(&text, &text, &len));
    free(ls_sql_rewrite_event(&text, &text, &len));
    free(ls_sql_rewrite_drop(&text, &text, &len));
    (void)ls_ddl_may_change_columns(&(struct ls_logged_sql){text.at, size, "d"}, "d", "*");
    free(ls_engines_convert(&text, size % 3 == 0 ? "MyISAM" : "InnoDB").text);
    free(ls_ignored_keys_rewrite(&text, "`PRIMARY` (`a`), `i` (`b`, `c`(10))", &len));
    (void)ls_engines_selects_variable(&text);
    const struct ls_statement st = ls_statement_parse(&text);
    (void)ls_event_clauses_read(&st, &(struct ls_event_clauses){});
    free(ls_sql_rewrite_spelling(&text, &text, &len));
    (void)ls_sql_changes_own_quoting(&text);
    (void)ls_sql_joins_words(&text);
    (void)ls_sql_gives_options(&text, ls_sql_creates_from_query(&text));
    (void)ls_sql_swaps_tablespace(&text);
    (void)ls_sql_find_unrepeatable(&text, &(struct ls_sql_context){});
    (void)ls_sql_needs_session(&text);
    (void)ls_ordered_write_find_unrepeatable(&text, true);
    (void)ls_ordered_write_depends_on_order(&text, ls_ordered_write_has_one_target(&text));
    (void)ls_ordered_write_uses_event_state(&text);
    (void)ls_buildable_of(&text);
    (void)ls_build_report_decode(data, size, &(struct ls_build_report){});
    LS_ASSERT(ls_row_count((struct ls_piece){data, size}, "shop", "orders") <= size);
    (void)ls_sql_is_on_proxies(&text);
    if (ls_rewrite_read(data, size, &query)) {
        free(query.memory);
    }
}

static void check_object(void *ctx, const struct ls_object *o)
{
    char text[LS_OBJECT_TEXT_SIZE];
    json_t *valid = json_string(ls_object_text(o, text));

    LS_ASSERT(valid != NULL && strpbrk(text, "\n\r\x1b") == NULL);
    json_decref(valid);
}

static void check_objects(const uint8_t *data, size_t size)
{
    const struct ls_object_source source = {(const char *)data, size, "d", "u", "h", data, size};
    struct ls_digest_report report;
    struct ls_reading reading;
    struct ls_survey survey;
    struct ls_object o;

    if (ls_survey_decode(data, size, &survey) || ls_note_premise(data, size, &survey)) {
        LS_ASSERT(strlen(survey.query) < size);
    }
    (void)ls_sql_definition_hash(source.text, size, &(bool){false});
    ls_objects_of_text(&source, check_object, NULL);
    ls_objects_of_events(data, size, NULL, 0, check_object, NULL);
    if (ls_digest_report_decode(data, size, &report)) {
        while (ls_digest_report_next(&report, &o, &reading)) {
            check_object(NULL, &o);
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *text = (const char *)data;
    struct ls_table_name name;
    char summary[LS_SUMMARY_SIZE];

    memset(summary, 'x', sizeof(summary));
    ls_summary_of(data, size, summary);
    LS_ASSERT(summary[0] != '\0' && memchr(summary, '\0', sizeof(summary)) != NULL);
    LS_ASSERT(strpbrk(summary, "\n\r\x1b") == NULL);
    json_t *valid = json_string(summary);
    LS_ASSERT(valid != NULL);
    json_decref(valid);

    read_clauses(data, size);
    check_objects(data, size);
    (void)ls_statement_locks(text, size);
    (void)ls_statement_names_definer(text, size);
    (void)ls_statement_opens_others(text, size);
    (void)ls_statement_checks_other_table(text, size);
    (void)ls_statement_exchanges(text, size);
    (void)ls_statement_maintains_partitions(text, size);
    if (ls_statement_created_name(text, size, &name)) {
        LS_ASSERT(name.table[0] != '\0' && memchr(name.table, '\0', sizeof(name.table)) != NULL);
    }
    const struct ls_statement st = ls_statement_of(text, size);
    LS_ASSERT(st.object.name.at >= text && st.object.name.at + st.object.name.size <= st.body.at);
    LS_ASSERT(st.settings.end <= st.at_verb.at && st.body.at + st.body.size <= text + size);
    return 0;
}
