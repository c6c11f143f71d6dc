/* See peers.h. The excerpt is found by trial, so a new rule needs no list of its variables. */
#include "plugin/problems/peers.h"

#include "plugin/problems/node.h"

#include <stdio.h>
#include <string.h>

#define ALWAYS "wsrep_local_state" /* without it, the rules find no provider */

struct reading {
    json_t *variables;
    json_t *read; /* collects those that a rule asks for; may be NULL */
};

static const char *get(const void *ctx, const char *name)
{
    const struct reading *r = ctx;
    json_t *value = json_object_get(r->variables, name);

    if (r->read != NULL && json_string_length(value) > 0) {
        json_object_set(r->read, name, value);
    }
    return json_string_value(value);
}

static struct ls_problems problems_in(struct reading r, const char *node)
{
    const struct ls_facts f = {.get = get, .ctx = &r, .node = node};
    struct ls_problems p = {};

    ls_problems_of_statements(&p, &f);
    ls_problems_of_node(&p, &f);
    ls_problems_of_setup(&p, &f);
    return p;
}

json_t *ls_peers_excerpt(json_t *variables, const char *node, uint64_t *kinds)
{
    json_auto_t *read = json_object();
    const struct ls_problems all = problems_in((struct reading){variables, read}, node);
    const char *name;
    json_t *value;

    *kinds = all.found + 3 * all.found_later;
    if (all.list == NULL) {
        return json_object();
    }
    json_t *excerpt = json_copy(read);
    json_object_foreach(read, name, value)
    {
        json_object_del(excerpt, name);
        json_auto_t *without = problems_in((struct reading){excerpt, NULL}, node).list;
        if (!json_equal(without, all.list) || strcmp(name, ALWAYS) == 0) {
            json_object_set(excerpt, name, value);
        }
    }
    json_decref(all.list);
    return excerpt;
}

static json_t *find_row(json_t *rows, const char *uuid)
{
    for (size_t i = 0; uuid[0] != '\0' && i < json_array_size(rows); i++) {
        if (strcmp(ls_problems_field(json_array_get(rows, i), "uuid"), uuid) == 0) {
            return json_array_get(rows, i);
        }
    }
    return NULL;
}

void ls_peers_apply(struct ls_problems *p, const struct ls_facts *f, json_t *rows,
                    void (*rule)(struct ls_problems *p, const struct ls_facts *f))
{
    char name[48];

    for (size_t i = 0; i < json_array_size(rows); i++) {
        snprintf(name, sizeof(name), "lockstep_peer_row_%02zu", i);
        json_auto_t *excerpt = ls_facts_json(f, name);
        json_t *row = find_row(rows, ls_problems_field(excerpt, "uuid"));
        const struct reading r = {excerpt, NULL};
        const struct ls_facts peer = {
            .get = get, .ctx = &r, .node = ls_problems_field(row, "name")};

        if (row != NULL && ls_facts_has(&peer, ALWAYS)) {
            json_object_set_new(row, "quorum", json_boolean(ls_facts_has_quorum(&peer)));
            rule(p, &peer);
        }
    }
}
