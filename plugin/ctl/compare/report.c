/* Words the findings of `verify`. Nodes that agree with each other share a line. */
#include "plugin/ctl/compare/report.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/base/text.h"

#include <string.h>

#define EXCERPT_BYTES 160

static const char *plural(int64_t count)
{
    return count == 1 ? "" : "s";
}

static json_t *new_finding(const struct ls_verify_object *o)
{
    json_t *f = json_pack("{s:s,s:o}", "kind", o->kind, "database", ls_ctl_json_text(o->db));

    if (o->name[0] != '\0') {
        json_object_set_new(f, "name", ls_ctl_json_text(o->name));
    }
    return f;
}

static void put_object(enum ls_ctl_style style, const struct ls_verify_object *o)
{
    if (o->db[0] != '\0') {
        ls_ctl_put(style, "%s %s%s%s: ", o->kind, o->db, o->name[0] != '\0' ? "." : "", o->name);
    }
}

static json_t *new_node(const struct ls_verify_peer *p)
{
    return json_pack("{s:o,s:o}", "node", ls_ctl_json_text(p->reader->name), "address",
                     ls_ctl_json_text(p->reader->address));
}

/* Starts the line of the peers whose value equals that of peer `first`. False: an earlier line had
 * them. */
static bool put_group(const struct ls_verify *v, const json_t *values, size_t first)
{
    const json_t *value = json_array_get(values, first);

    for (size_t i = 0; i < first; i++) {
        if (json_equal(json_array_get(values, i), value)) {
            return false;
        }
    }
    for (size_t i = first; i < v->count; i++) {
        if (json_equal(json_array_get(values, i), value)) {
            ls_ctl_put(LS_CTL_PLAIN, "%s%s", i == first ? "    " : ", ", v->peers[i].label);
        }
    }
    return true;
}

/* Where the excerpts begin: in the line of the first byte that is not common to all definitions. */
static size_t excerpt_start(const json_t *definitions)
{
    const char *first = NULL;
    size_t common = SIZE_MAX;

    LS_EACH_JSON (definition, definitions) {
        const char *text = json_string_value(definition);
        size_t same = 0;
        if (text == NULL) {
            continue;
        }
        first = first != NULL ? first : text;
        while (text[same] == first[same] && text[same] != '\0') {
            same++;
        }
        if (text[same] != first[same] && same < common) {
            common = same;
        }
    }
    if (common == SIZE_MAX) {
        return SIZE_MAX;
    }
    size_t start = common;
    while (start > 0 && first[start - 1] != '\n' &&
           (common - start < EXCERPT_BYTES / 2 || (first[start] & 0xC0) == 0x80)) {
        start--;
    }
    return start;
}

static void say_excerpt(const char *text)
{
    char excerpt[EXCERPT_BYTES];

    ls_text_copy(excerpt, sizeof(excerpt), text);
    /* Two lines, because a column that is added first shows as a comma in the line before it. */
    char *end = strchr(excerpt, '\n');
    if (end != NULL) {
        *end = ' ';
        end[strcspn(end, "\n")] = '\0';
    }
    ls_ctl_say(LS_CTL_PLAIN, ": %s", ls_text_trim(excerpt));
}

void ls_verify_report_definition(struct ls_verify *v, const struct ls_verify_object *o,
                                 const json_t *definitions)
{
    json_t *f = new_finding(o);
    json_t *nodes = json_array();
    size_t start = excerpt_start(definitions);

    put_object(LS_CTL_BAD, o);
    ls_ctl_say(LS_CTL_BAD, "the definition differs at seqno %lld", (long long)v->seqno);
    for (size_t i = 0; i < v->count; i++) {
        json_t *definition = json_array_get(definitions, i);
        json_t *node = new_node(&v->peers[i]);
        json_object_set(node, "definition", definition);
        json_array_append_new(nodes, node);
        if (!put_group(v, definitions, i)) {
            continue;
        }
        if (json_is_string(definition) && start != SIZE_MAX) {
            say_excerpt(json_string_value(definition) + start);
        } else {
            ls_ctl_say(LS_CTL_PLAIN, ": %s", json_is_string(definition) ? "present" : "missing");
        }
    }
    json_object_set_new(f, "differs", json_string("definition"));
    json_object_set_new(f, "seqno", json_integer(v->seqno));
    json_object_set_new(f, "nodes", nodes);
    json_array_append_new(v->differences, f);
}

char *ls_verify_range_text(const struct ls_ctl_bound *after, const struct ls_ctl_bound *through)
{
    if (after->count == 0 && through->count == 0) {
        return ls_ctl_format("the whole table");
    }
    return ls_ctl_format("keys%s%s%s%s", after->count > 0 ? " after " : "",
                         after->count > 0 ? after->text : "", through->count > 0 ? " through " : "",
                         through->count > 0 ? through->text : "");
}

static void say_rows(const struct ls_verify *v, const struct ls_verify_range *r,
                     const struct ls_ctl_sum *sums, const json_t *values)
{
    if (r->key != NULL) {
        ls_ctl_put(LS_CTL_BAD, "the row with key %s differs", r->key->text);
    } else {
        LS_AUTO char *range = ls_verify_range_text(r->after, r->through);
        ls_ctl_put(LS_CTL_BAD, "rows differ in %s", range);
    }
    for (size_t i = 0; i < json_array_size(r->columns); i++) {
        ls_ctl_put(LS_CTL_BAD, "%s%s", i == 0 ? " in " : ", ",
                   json_string_value(json_array_get(r->columns, i)));
    }
    ls_ctl_say(LS_CTL_BAD, " at seqno %lld", (long long)v->seqno);
    for (size_t i = 0; i < v->count; i++) {
        if (!put_group(v, values, i)) {
            continue;
        }
        if (sums[i].rows == 0) {
            ls_ctl_say(LS_CTL_PLAIN, ": no row");
        } else {
            ls_ctl_say(LS_CTL_PLAIN, ": %lld row%s, checksum %s", (long long)sums[i].rows,
                       plural(sums[i].rows), sums[i].hash);
        }
    }
}

void ls_verify_report_rows(struct ls_verify *v, const struct ls_verify_range *r,
                           const struct ls_ctl_sum *sums, bool silent)
{
    const struct ls_verify_object o = {"table", r->layout->db, r->layout->name};
    json_t *f = new_finding(&o);
    json_t *nodes = json_array();
    json_auto_t *values = json_array();
    json_t *key_columns = json_array();
    LS_AUTO_BUF struct ls_ctl_buf where = {};

    for (size_t i = 0; i < v->count; i++) {
        json_t *value = json_pack("{s:I,s:o}", "rows", (json_int_t)sums[i].rows, "checksum",
                                  ls_ctl_json_text(sums[i].hash));
        json_t *node = new_node(&v->peers[i]);
        json_object_update(node, value);
        json_array_append_new(nodes, node);
        json_array_append_new(values, value);
    }
    if (!silent) {
        put_object(LS_CTL_BAD, &o);
        say_rows(v, r, sums, values);
    }

    for (size_t i = 0; i < r->layout->key_count; i++) {
        json_array_append_new(key_columns, ls_ctl_json_text(r->layout->key[i]->name));
    }
    ls_ctl_chunk_where(&where, r->layout, r->after, r->through);
    json_object_update_new(
        f,
        json_pack("{s:s,s:I,s:o,s:o,s:o,s:o,s:o,s:O?,s:o}", "differs", "rows", "seqno",
                  (json_int_t)v->seqno, "key_columns", key_columns, "key",
                  ls_ctl_json_text(r->key != NULL ? r->key->text : NULL), "after",
                  ls_ctl_json_text(r->after->text), "through", ls_ctl_json_text(r->through->text),
                  "where", ls_ctl_json_text(where.text), "columns", r->columns, "nodes", nodes));
    json_array_append_new(v->differences, f);
}

void ls_verify_report_not_compared(struct ls_verify *v, const struct ls_verify_object *o,
                                   const char *reason, ...)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    json_t *f = new_finding(o);
    va_list args;

    va_start(args, reason);
    ls_ctl_buf_vadd(&text, reason, args);
    va_end(args);
    put_object(LS_CTL_WARN, o);
    ls_ctl_say(LS_CTL_WARN, "not compared: %s", ls_ctl_buf_text(&text));
    json_object_set_new(f, "reason", ls_ctl_json_text(ls_ctl_buf_text(&text)));
    json_array_append_new(v->not_compared, f);
}

enum ls_ctl_exit ls_verify_report_end(struct ls_verify *v)
{
    int64_t differences = (int64_t)json_array_size(v->differences);
    bool complete = ls_verify_goes_on(v) && json_array_size(v->not_compared) == 0 &&
                    json_array_size(v->left_out) == 0;
    json_t *nodes = json_array();

    for (size_t i = 0; i < v->count; i++) {
        json_array_append_new(nodes, new_node(&v->peers[i]));
    }
    ls_ctl_print_json(json_pack(
        "{s:s,s:b,s:o,s:O,s:I,s:I,s:O,s:O,s:I,s:f}", "result",
        differences > 0 ? "different" : (complete ? "equal" : "incomplete"), "complete", complete,
        "nodes", nodes, "nodes_left_out", v->left_out, "tables", (json_int_t)v->tables, "rows",
        (json_int_t)v->rows, "differences", v->differences, "not_compared", v->not_compared,
        "pauses", (json_int_t)v->pauses, "longest_pause_ms", (double)v->longest_pause_us / 1000));

    if (v->pauses > 0) {
        ls_ctl_say(LS_CTL_DIM, "Commits were paused %lld time%s, for at most %s.",
                   (long long)v->pauses, plural(v->pauses),
                   ls_ctl_duration(v->longest_pause_us).text);
    }
    if (v->count >= 2) {
        ls_ctl_put(LS_CTL_PLAIN,
                   "Compared %lld table%s with %lld row%s on %zu nodes: ", (long long)v->tables,
                   plural(v->tables), (long long)v->rows, plural(v->rows), v->count);
        if (differences > 0) {
            ls_ctl_say(LS_CTL_BAD, "%lld difference%s. The cluster is inconsistent.",
                       (long long)differences, plural(differences));
        } else if (complete) {
            ls_ctl_say(LS_CTL_GOOD, "no differences.");
        } else {
            ls_ctl_say(LS_CTL_WARN, "no differences there, but not everything was compared.");
        }
    }
    if (ls_ctl_interrupted()) {
        return LS_CTL_STOPPED;
    }
    if (v->count < 2) {
        ls_ctl_warn("verify needs two nodes to compare, and has %zu", v->count);
    }
    return differences > 0 ? LS_CTL_PROBLEM : (complete ? LS_CTL_OK : LS_CTL_FAILED);
}
