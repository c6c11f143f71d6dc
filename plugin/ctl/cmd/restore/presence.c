/* See presence.h. */
#include "plugin/ctl/cmd/restore/presence.h"

#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/schema/sql_words.h"

#include <string.h>

#define RESERVED "@@@" /* ends the file of a name that Windows reserves, such as `aux` */

bool ls_presence_add(json_t *wanted, struct ls_ctl_node *n, const char *db, const char *table)
{
    json_auto_t *rows = ls_ctl_rows(n,
                                    "SELECT BINARY CONVERT('%s' USING filename) AS folder,"
                                    " BINARY CONVERT('%s' USING filename) AS file",
                                    db, table != NULL ? table : "");
    json_t *name = json_array_get(rows, 0);

    json_object_set_new(name, "db", ls_ctl_json_text(db));
    json_object_set_new(name, "table", ls_ctl_json_text(table));
    return json_array_append(wanted, name) == 0;
}

static enum ls_rc note_names(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    const struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    const json_t *wanted = ctx;

    if (c->event.type != LS_EVENT_QUERY) {
        return LS_OK;
    }
    LS_EACH_JSON (name, wanted) {
        const char *table = ls_ctl_json_get(name, "table");

        if (ls_words_may_name_table(&sql, ls_ctl_json_get(name, "db"),
                                    table[0] != '\0' ? table : "*")) {
            json_object_set_new(name, "is_logged", json_true());
        }
    }
    return LS_OK;
}

/* files has the backup's folders, and their files if lists_files. */
static bool may_have(const json_t *files, bool lists_files, const json_t *name)
{
    const char *file = lists_files ? ls_ctl_json_get(name, "file") : "";
    bool found = false;

    for (int reserved = 0; reserved < 4; reserved++) {
        LS_AUTO_BUF struct ls_ctl_buf path = {};

        ls_ctl_buf_add(&path, "%s%s", ls_ctl_json_get(name, "folder"),
                       (reserved & 1) != 0 ? RESERVED : "");
        if (file[0] != '\0') {
            ls_ctl_buf_add(&path, "/%s%s.frm", file, (reserved & 2) != 0 ? RESERVED : "");
        }
        found = found || json_object_get(files, path.text) != NULL;
    }
    return found;
}

/* A backup of an earlier release may have no list. */
static enum ls_rc check_names(const struct ls_rebuild *r, struct ls_error *err)
{
    const struct ls_backup *b = r->route.backup;
    const json_t *wanted = r->goal.ctx;
    json_auto_t *files =
        b->bucket == NULL ? ls_digest_files(b) : json_incref(json_object_get(b->record, "folders"));

    LS_EACH_JSON (name, wanted) {
        const char *table = ls_ctl_json_get(name, "table");

        if (json_is_object(files) && !ls_ctl_json_true(name, "is_logged") &&
            !may_have(files, b->bucket == NULL, name)) {
            return ls_error_set(err, LS_E_INVAL,
                                "there was no %s %s%s%s at that point: backup %s lacks it, and no "
                                "statement up to there names it",
                                table[0] != '\0' ? "table" : "database",
                                ls_ctl_json_get(name, "db"), table[0] != '\0' ? "." : "", table,
                                b->name);
        }
    }
    return LS_OK;
}

enum ls_rc ls_presence_plan(json_t *wanted, struct ls_rebuild *r, struct ls_error *err)
{
    r->goal.on_statement = note_names;
    r->goal.ctx = wanted;
    r->check_route = check_names;
    enum ls_rc rc = ls_rebuild_plan(r, err);
    r->goal.on_statement = NULL;
    r->goal.ctx = NULL;
    r->check_route = NULL;
    return rc;
}
