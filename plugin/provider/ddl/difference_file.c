/* The file is {"uuid", "differences": [{"seqno", "id", "node", "kind", "scope", "name",
 * "digest"}]}.
 */
#include "plugin/provider/ddl/difference_file.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define MAX_FILE_BYTES ((size_t)256 << 20)
#define ROW "{s:I, s:s, s:s, s:i, s:s, s:s, s:I}"

static const char *path_of(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-differences.dat", dir);
    return path;
}

static bool parse_row(json_t *row, struct ls_comparisons *all)
{
    const char *id = "", *node = "", *scope = "", *name = "";
    struct ls_node_reading n = {};
    json_int_t seqno = 0, digest = 0;
    struct ls_object o;
    int kind = 0;

    if (json_unpack(row, ROW, "seqno", &seqno, "id", &id, "node", &node, "kind", &kind, "scope",
                    &scope, "name", &name, "digest", &digest) != 0 ||
        seqno <= 0 || kind < 0 || kind >= LS_OBJECT_KINDS || !ls_uuid_parse(id, &n.id) ||
        !ls_object_init(&o, (enum ls_object_kind)kind, scope, name)) {
        return false;
    }
    ls_text_copy(n.node, sizeof(n.node), node);
    n.reading = (struct ls_reading){.seqno = seqno, .digest = (uint64_t)digest};
    ls_comparisons_restore(all, &o, &n);
    return true;
}

static bool parse(const char *text, struct ls_uuid *group, struct ls_comparisons *all)
{
    json_t *root = json_loads(text, 0, NULL), *list = NULL;
    const char *uuid = "";
    bool ok = json_unpack(root, "{s:s, s:o}", "uuid", &uuid, "differences", &list) == 0 &&
              ls_uuid_parse(uuid, group);

    for (size_t i = 0; ok && i < json_array_size(list); i++) {
        ok = parse_row(json_array_get(list, i), all);
    }
    json_decref(root);
    return ok;
}

struct ls_uuid ls_difference_file_read(const char *dir, struct ls_comparisons *all)
{
    char path[PATH_MAX], *text = NULL;
    struct ls_uuid group = ls_uuid_zero;
    struct ls_error err = {};
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_of(dir, path), MAX_FILE_BYTES, &text, &size, &err);

    if (rc == LS_OK && !parse(ls_text_trim(text), &group, all)) {
        rc = ls_error_set(&err, LS_E_CORRUPT, "%s is corrupt", path);
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read which definitions differ: %s. This node learns them from the other "
                "members. If all nodes have restarted, run lockstepctl verify",
                err.text);
    }
    free(text);
    return group;
}

static void add_row(void *list, const struct ls_comparison *c, const struct ls_node_reading *n)
{
    json_t *name = json_string(n->node); /* a wsrep_node_name may not be UTF-8 */

    json_array_append_new(list,
                          json_pack(ROW, "seqno", (json_int_t)c->seqno, "id", LS_UUID_STR(&n->id),
                                    "node", name != NULL ? n->node : "?", "kind",
                                    (int)c->object.kind, "scope", c->object.scope, "name",
                                    c->object.name, "digest", (json_int_t)n->reading.digest));
    json_decref(name);
}

char *ls_difference_file_text(const struct ls_comparisons *all, const struct ls_uuid *group)
{
    json_t *list = json_array();

    ls_comparisons_each_difference(all, add_row, list);
    bool any = json_array_size(list) > 0;
    json_t *root = json_pack("{s:s, s:o}", "uuid", LS_UUID_STR(group), "differences", list);
    char *text = any ? json_dumps(root, JSON_COMPACT) : NULL;
    json_decref(root);
    return text;
}

void ls_difference_file_write(const char *dir, const char *text)
{
    struct ls_error err = {};
    char path[PATH_MAX];
    enum ls_rc rc = LS_OK;

    if (text != NULL) {
        rc = ls_file_replace(path_of(dir, path), text, strlen(text), &err);
    } else if (ls_file_exists(path_of(dir, path))) {
        rc = ls_file_unlink(path, &err);
    }
    if (rc != LS_OK) {
        ls_warn("Cannot save which definitions differ: %s. After a restart this node learns them "
                "from the other members",
                err.text);
    }
}
