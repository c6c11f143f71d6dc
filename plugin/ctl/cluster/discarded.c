/* Asks every node, because one that has joined after a vote does not know of it. */
#include "plugin/ctl/cluster/discarded.h"

static json_t *find_or_insert(json_t *all, const json_t *shown)
{
    int64_t seqno = ls_ctl_json_number(shown, "seqno", 0);
    size_t i = 0;

    while (i < json_array_size(all) &&
           ls_ctl_json_number(json_array_get(all, i), "seqno", 0) < seqno) {
        i++;
    }
    if (ls_ctl_json_number(json_array_get(all, i), "seqno", -1) != seqno) {
        json_array_insert_new(all, i,
                              json_pack("{s:I, s:s, s:s, s:I, s:[]}", "seqno", (json_int_t)seqno,
                                        "node", ls_ctl_json_get(shown, "node"), "what",
                                        ls_ctl_json_get(shown, "what"), "time",
                                        (json_int_t)ls_ctl_json_number(shown, "time", 0), "files"));
    }
    return json_array_get(all, i);
}

json_t *ls_ctl_discarded(const struct ls_ctl_cluster *c, int64_t *unlisted)
{
    json_t *all = json_array();
    int64_t most = 0;

    LS_EACH_NODE (n, c) {
        json_auto_t *list = ls_ctl_status_json(n, "lockstep_discarded_commits");
        int64_t more =
            ls_ctl_status_number(n, "lockstep_discarded_count", 0) - (int64_t)json_array_size(list);

        most = more > most ? more : most;
        LS_EACH_JSON (shown, list) {
            json_t *files = json_object_get(find_or_insert(all, shown), "files");
            const char *path = ls_ctl_json_get(shown, "file");

            if (path[0] != '\0') {
                json_array_append_new(files, json_pack("{s:o, s:s}", "node",
                                                       ls_ctl_json_text(n->name), "path", path));
            }
        }
    }
    if (unlisted != NULL) {
        *unlisted = most;
    }
    return all;
}
