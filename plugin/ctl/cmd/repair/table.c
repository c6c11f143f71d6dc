/* See table.h. */
#include "plugin/ctl/cmd/repair/table.h"

#include "plugin/ctl/compare/rows.h"

#include <string.h>

static const char *obstacle_of_history(const struct ls_verify *v, const struct ls_ctl_layout *t)
{
    if (t->row_end == NULL) {
        return "its versions have transaction ids, which are each node's own";
    }
    for (size_t i = 0; i < v->count; i++) {
        const char *level = ls_ctl_variable(v->peers[i].reader, "secure_timestamp");

        if (ls_is_among(level, "YES REPLICATION")) {
            return "secure_timestamp forbids writing its history";
        }
    }
    return NULL;
}

/* The server would look for a row by the hidden column of that index, which no query shows. */
static bool has_only_hash_key(const struct ls_ctl_layout *t, const json_t *parts)
{
    bool has_hash = false, has_key = false;

    LS_EACH_JSON (part, parts) {
        has_hash = has_hash || ls_ctl_json_is(part, "Index_type", "HASH");
    }
    LS_EACH_COLUMN(column, &t->columns)
    {
        has_key = has_key || column->in_key;
    }
    return has_hash && !has_key;
}

static const char *obstacle_of(const struct ls_verify *v, const json_t *object,
                               const struct ls_ctl_layout *t, const char *definition)
{
    /* The server then looks for a row by its stored bytes, which a query does not show. */
    if (t->key_count == 0 && strstr(definition, "\n  PRIMARY KEY (") == NULL &&
        strstr(definition, " COMPRESSED*/") != NULL) {
        return "it has a compressed column and no primary key";
    }
    if (!ls_is_among(ls_ctl_json_get(object, "engine"), "InnoDB Aria MyISAM")) {
        return "its storage engine cannot replace single rows";
    }
    if (ls_column_named(&t->columns, "FTS_DOC_ID") != NULL) {
        return "InnoDB takes no value of its FTS_DOC_ID twice";
    }
    return ls_ctl_json_is(object, "type", "SYSTEM VERSIONED") ? obstacle_of_history(v, t) : NULL;
}

/* parts: the rows of SHOW INDEX. A second unique index ties rows together, and so does a period
 * WITHOUT OVERLAPS. A key that is compared by bytes does not select the row that has it in another
 * case. */
static bool has_separate_rows(const struct ls_ctl_layout *t, const json_t *parts,
                              const char *definition)
{
    size_t unique = 0;

    LS_EACH_JSON (part, parts) {
        unique +=
            ls_ctl_json_is(part, "Non_unique", "0") && ls_ctl_json_is(part, "Seq_in_index", "1");
    }
    return t->key_count > 0 && t->key_unique && unique == 1 &&
           strstr(definition, "WITHOUT OVERLAPS") == NULL;
}

char *ls_repair_form_read(struct ls_verify *v, const json_t *object, const char *definition,
                          struct ls_repair_form *out)
{
    struct ls_ctl_node *n = v->peers[0].reader;

    *out = (struct ls_repair_form){.is_transactional = ls_ctl_json_is(object, "engine", "InnoDB")};
    json_auto_t *parts =
        ls_verify_layout(n, object, &out->coarse) &&
                ls_repair_shape_read(n, &out->coarse, &out->shape)
            ? ls_ctl_rows(n, "SHOW INDEX FROM `%s`.`%s`", out->coarse.db, out->coarse.name)
            : NULL;
    if (parts == NULL) {
        return ls_ctl_format("%s", n->error);
    }
    out->layout = ls_ctl_layout_fine(&out->coarse);
    out->has_separate_rows = has_separate_rows(&out->coarse, parts, definition);
    const char *obstacle = obstacle_of(v, object, &out->layout, definition);
    if (obstacle == NULL && has_only_hash_key(&out->layout, parts)) {
        obstacle = "it has a unique key USING HASH and no primary key";
    }
    return obstacle != NULL ? ls_ctl_format("%s", obstacle)
                            : ls_repair_zone_choose(v, &out->layout, definition, parts, &out->zone);
}

void ls_repair_form_free(struct ls_repair_form *f)
{
    json_decref(f->zone.compared);
    ls_repair_shape_free(&f->shape);
    ls_ctl_layout_free(&f->coarse);
}
