/* Lists the variables and fields that are known to name no database, table or account. A new one is
 * hidden until it is listed here. */
#include "plugin/problems/public.h"

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define OWN_PREFIX "lockstep_"
#define IS_AMONG(word, list) is_among(word, list, sizeof(list) / sizeof((list)[0]))

/* Without OWN_PREFIX. A name that ends with '_' stands for all that begin with it. */
static const char *const open_variables[] = {
    /* this node and its server */
    "version", "node_name", "role", "site", "server_build", "server_missing", "server_mode",
    "server_notes", "server_omitted", "server_needs", "write_obstacle", "refused_host", "stuck",
    "commit_wait",
    /* settings */
    "log_sync", "log_sized_by", "log_keys", "ack_level", "read_mode", "other_engines",
    /* the cluster */
    "cluster_name", "cluster_address", "group_uuid", "leader", "members", "waiting_for",
    "left_because", "primary_site", "switching_to", "format_enables", "format_obstacle",
    /* its members */
    "member_table", "member_row_", "missing_row_", "outsider_row_", "key_row_", "writer_name",
    "writer_reason", "writer_connections",
    /* replication */
    "flow_control_by", "flow_control_last", "flow_control_table", "commit_histogram",
    "log_position", "transfer", "transfer_table"};

/* JSON whose keys are fixed words, and whose texts may be names. */
static const char *const json_variables[] = {
    "long_ddl",          "ddl_builds", "ddl_mismatches", "ddl_differences",
    "discarded_commits", "job_",       "event_row_",     "conflict_row_"};

/* Their fields that hold a node's name, or a word from a fixed set. */
static const char *const open_fields[] = {
    "node",  "nodes", "loser_node", "winner_node", "by",        "refused_by", "lacking", "kind",
    "level", "code",  "state",      "found",       "statement", "method",     "result",  "differs"};

/* The kinds of events whose text is about nodes alone. */
static const char *const open_events[] = {"view",     "state", "leader",      "writer",
                                          "transfer", "vote",  "flow_control"};

static bool is_among(const char *word, const char *const *list, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const size_t size = strlen(list[i]);

        if (strncasecmp(word, list[i], size + (list[i][size - 1] != '_')) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_figure(const char *value)
{
    static const char *const words[] = {"ON", "OFF", "null"};

    return value[strspn(value, "0123456789.-")] == '\0' || IS_AMONG(value, words);
}

static bool is_open_field(const json_t *object, const char *key)
{
    return IS_AMONG(key, open_fields) ||
           (strcmp(key, "text") == 0 && IS_AMONG(ls_problems_field(object, "kind"), open_events));
}

/* The elements of an array get their places, so that two problems stay two. */
/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static void hide_texts(json_t *value, size_t place)
{
    char text[sizeof(LS_PUBLIC_HIDDEN) + 24] = LS_PUBLIC_HIDDEN;
    const char *key;
    json_t *member;

    if (json_string_length(value) > 0) {
        if (place > 1) {
            snprintf(text, sizeof(text), LS_PUBLIC_HIDDEN " #%zu", place);
        }
        json_string_set(value, text);
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        hide_texts(json_array_get(value, i), i + 1);
    }
    json_object_foreach(value, key, member)
    {
        const bool is_text = json_is_string(member) || json_is_string(json_array_get(member, 0));

        if (!is_text || !is_open_field(value, key)) {
            hide_texts(member, place);
        }
    }
}

/* Takes the JSON. */
static char *text_of(json_t *json)
{
    char *text = json != NULL ? json_dumps(json, JSON_COMPACT | JSON_REAL_PRECISION(15)) : NULL;

    json_decref(json);
    return text != NULL ? text : ls_strdup(LS_PUBLIC_HIDDEN);
}

static char *without_names(const char *value)
{
    json_t *json = json_loads(value, 0, NULL);

    hide_texts(json, 1);
    return text_of(json);
}

/* The keys are tables, so all count under the one that stands for the unnamed. */
static char *sum_of_conflicts(const char *value)
{
    json_t *tables = json_loads(value, 0, NULL), *count;
    uint64_t sum = 0;
    const char *table;

    json_object_foreach(tables, table, count)
    {
        sum += (uint64_t)json_integer_value(count);
    }
    json_decref(tables);
    return text_of(sum > 0 ? json_pack("{s:I}", "other", (json_int_t)sum) : json_object());
}

static char *cut_after(const char *value, size_t size)
{
    char *text = ls_alloc(size + sizeof(LS_PUBLIC_HIDDEN));

    memcpy(text, value, size);
    memcpy(text + size, LS_PUBLIC_HIDDEN, sizeof(LS_PUBLIC_HIDDEN));
    return text;
}

/* Its tables follow a colon, and an error's message stands in parentheses. */
static char *head_of_wait(const char *value)
{
    const size_t size = strcspn(value, ":(");

    return cut_after(value, value[size] == '\0' ? 0 : size + strspn(value + size, ": "));
}

/* The other variables of wsrep are Galera's, or settings of the server. */
static char *foreign_value(const char *name, const char *value)
{
    return strcasecmp(name, LS_FENCE_VARIABLE) == 0 &&
                   strncmp(value, LS_FENCE_PREFIX, strlen(LS_FENCE_PREFIX)) == 0
               ? cut_after(value, strlen(LS_FENCE_PREFIX))
               : ls_strdup(value);
}

static char *value_of(const char *name, const char *value)
{
    if (is_figure(value)) {
        return ls_strdup(value);
    }
    if (strncasecmp(name, OWN_PREFIX, strlen(OWN_PREFIX)) != 0) {
        return foreign_value(name, value);
    }
    name += strlen(OWN_PREFIX);
    return IS_AMONG(name, open_variables)            ? ls_strdup(value)
           : IS_AMONG(name, json_variables)          ? without_names(value)
           : strcasecmp(name, "conflict_table") == 0 ? sum_of_conflicts(value)
           : strcasecmp(name, "apply_wait") == 0     ? head_of_wait(value)
                                                     : ls_strdup(LS_PUBLIC_HIDDEN);
}

/* Its fields are another node's variables (peers.h). */
static char *public_excerpt(const char *value)
{
    json_auto_t *excerpt = json_loads(value, 0, NULL);
    json_t *shown = json_is_object(excerpt) ? json_object() : NULL, *field;
    const char *name;

    json_object_foreach(excerpt, name, field)
    {
        char *text = value_of(name, ls_problems_field(excerpt, name));

        json_object_set_new(shown, name, json_string(text));
        free(text);
    }
    return text_of(shown);
}

char *ls_public_value(const char *name, const char *value)
{
    static const char *const excerpts[] = {OWN_PREFIX "peer_row_"};

    return IS_AMONG(name, excerpts) ? public_excerpt(value) : value_of(name, value);
}
