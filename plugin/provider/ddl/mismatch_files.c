/* The list is {"uuid", "dismissed", "mismatches": [{"seqno", "error", "node"}]}. */
#include "plugin/provider/ddl/mismatch_files.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MAX_FILE_BYTES 65536

static const char *path_of(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-mismatches.dat", dir);
    return path;
}

static bool parse(const char *text, struct ls_uuid *group, struct ls_mismatches *out)
{
    json_t *root = json_loads(text, 0, NULL), *list = NULL;
    json_int_t dismissed = 0, seqno = 0, error = 0;
    const char *uuid = "", *node = "";
    bool ok = json_unpack(root, "{s:s, s:I, s:o}", "uuid", &uuid, "dismissed", &dismissed,
                          "mismatches", &list) == 0 &&
              dismissed >= 0 && ls_uuid_parse(uuid, group);

    out->dismissed_upto = dismissed;
    for (size_t i = 0; ok && i < json_array_size(list); i++) {
        ok = json_unpack(json_array_get(list, i), "{s:I, s:I, s:s}", "seqno", &seqno, "error",
                         &error, "node", &node) == 0;
        struct ls_mismatch m = {.seqno = seqno, .error = (uint32_t)error};
        ls_text_copy(m.node, sizeof(m.node), node);
        ls_mismatches_add(out, &m);
    }
    json_decref(root);
    return ok;
}

static void read_list(const char *dir, struct ls_uuid *group, struct ls_mismatches *out)
{
    char path[PATH_MAX], *text = NULL;
    struct ls_error err = {};
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_of(dir, path), MAX_FILE_BYTES, &text, &size, &err);

    if (rc == LS_OK && !parse(ls_text_trim(text), group, out)) {
        rc = ls_error_set(&err, LS_E_CORRUPT, "%s is corrupt", path);
        memset(out, 0, sizeof(*out));
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the DDL mismatches: %s. This node learns them from the other members",
                err.text);
    }
    free(text);
}

struct ls_uuid ls_mismatch_files_read(const char *dir, const struct ls_gtid *position,
                                      struct ls_mismatches *out)
{
    struct ls_uuid group = position->uuid;
    struct ls_error err = {};
    struct ls_gtid doubt;

    memset(out, 0, sizeof(*out));
    read_list(dir, &group, out);
    enum ls_rc rc = ls_recovery_mark_read(dir, LS_MARK_DIFFERS, &doubt, &err);
    if (rc == LS_E_NOTFOUND) {
        return group;
    }
    if (rc != LS_OK) {
        doubt = (struct ls_gtid){group, position->seqno};
        ls_warn(
            "Cannot read why this node may differ: %s. Compare the nodes, and set ddl.dismiss=%lld",
            err.text, (long long)doubt.seqno);
    }
    out->doubt_upto = doubt.seqno > out->dismissed_upto ? doubt.seqno : 0;
    return doubt.uuid;
}

static enum ls_rc write_list(const char *path, const struct ls_uuid *group,
                             const struct ls_mismatches *all, struct ls_error *err)
{
    if (all->count == 0 && all->dismissed_upto == 0) {
        return ls_file_exists(path) ? ls_file_unlink(path, err) : LS_OK;
    }
    json_t *list = json_array();
    bool whole = true;
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_mismatch *m = &all->at[i];
        whole &= json_array_append_new(list, json_pack("{s:I, s:I, s:s}", "seqno",
                                                       (json_int_t)m->seqno, "error",
                                                       (json_int_t)m->error, "node", m->node)) == 0;
    }
    json_t *root = json_pack("{s:s, s:I, s:o}", "uuid", LS_UUID_STR(group), "dismissed",
                             (json_int_t)all->dismissed_upto, "mismatches", list);
    char *text = json_dumps(root, JSON_COMPACT);
    enum ls_rc rc = text != NULL ? ls_file_replace(path, text, strlen(text), err)
                                 : ls_error_set(err, LS_E_NOMEM, "no memory");

    free(text);
    json_decref(root);
    return rc == LS_OK && !whole ? ls_error_set(err, LS_E_INVAL, "a wsrep_node_name is not UTF-8")
                                 : rc;
}

enum ls_rc ls_mismatch_files_write(const char *dir, const struct ls_uuid *group,
                                   const struct ls_mismatches *all, struct ls_error *err)
{
    const struct ls_gtid doubt = {*group, all->doubt_upto};
    enum ls_rc rc =
        doubt.seqno > 0 ? ls_recovery_mark_set(dir, LS_MARK_DIFFERS, &doubt, err) : LS_OK;
    char path[PATH_MAX];

    if (rc == LS_OK &&
        (write_list(path_of(dir, path), group, all, err) != LS_OK ||
         (doubt.seqno == 0 && ls_recovery_mark_clear(dir, LS_MARK_DIFFERS, err) != LS_OK))) {
        ls_warn("Cannot save the DDL mismatches: %s. After a restart this node learns them from "
                "the other members",
                err->text);
    }
    return rc;
}
