/* See plan.h. */
#include "plugin/ctl/cmd/restore/plan.h"

#include "wsrep/base/assert.h"

#include <string.h>
#include <strings.h>

enum ls_rc ls_restore_plan_dir(const struct ls_restore_dir_facts *f, enum ls_restore_action *action,
                               struct ls_error *err)
{
    if (f->has_files) {
        return ls_error_set(
            err, LS_E_EXISTS, "%s is not empty%s%s", f->path,
            f->unfinished ? ": it has the files of an unfinished restore or SST" : "",
            f->is_configured
                ? ". To keep its files elsewhere, stop the server and add --move-aside DIR"
                : "");
    }
    if (f->external_option != NULL) {
        return ls_error_set(err, LS_E_EXISTS,
                            "%s exists, where %s puts a file of this database. Move it aside",
                            f->external_file, f->external_option);
    }
    *action = f->exists ? LS_RESTORE_FILL : LS_RESTORE_CREATE;
    return LS_OK;
}

static bool is_the_servers(const char *db)
{
    return strcmp(db, "mysql") == 0 || strcmp(db, "sys") == 0 ||
           strcasecmp(db, "information_schema") == 0 || strcmp(db, "performance_schema") == 0;
}

enum ls_rc ls_restore_plan_database(const struct ls_restore_database_facts *f, struct ls_error *err)
{
    if (is_the_servers(f->db)) {
        return ls_error_set(err, LS_E_INVAL,
                            "%s is a system database. Name one table, and give --as", f->db);
    }
    if (f->named_twice) {
        return ls_error_set(err, LS_E_INVAL, "%s.* is named twice, or beside one of its tables",
                            f->db);
    }
    if (f->as != NULL && is_the_servers(f->as)) {
        return ls_error_set(err, LS_E_INVAL, "%s is a system database. Give --as another name",
                            f->as);
    }
    if (f->as_has_objects && !f->replace) {
        return ls_error_set(err, LS_E_EXISTS,
                            "the database %s exists, and is not empty. Give --as another name, or "
                            "--replace to overwrite its objects of the same names",
                            f->as);
    }
    if (f->suspect && f->replace) {
        return ls_error_set(err, LS_E_INVAL,
                            "a backup that may have lost commits cannot replace existing objects. "
                            "Leave out --replace");
    }
    return LS_OK;
}

enum ls_rc ls_restore_plan_table(const struct ls_restore_table_facts *f,
                                 enum ls_restore_action *action, struct ls_error *err)
{
    if (f->is_view) {
        return ls_error_set(err, LS_E_EXISTS, "%s.%s is a view. Give --as DB.TABLE", f->db,
                            f->name);
    }
    if (f->named_twice) {
        return ls_error_set(err, LS_E_INVAL, "%s.%s is named twice", f->db, f->name);
    }
    if (strcmp(f->db, "mysql") == 0) {
        return ls_error_set(err, LS_E_INVAL, "mysql is a system database. Use --as");
    }
    if (f->exists && !f->replace) {
        return ls_error_set(err, LS_E_EXISTS,
                            "%s.%s exists. Give --as DB.TABLE to restore beside it, or --replace "
                            "to lose its present rows",
                            f->db, f->name);
    }
    if (f->suspect && f->replace) {
        return ls_error_set(err, LS_E_INVAL,
                            "a backup that may have lost commits cannot replace a table. Use --as");
    }
    *action = f->exists ? LS_RESTORE_REPLACE : LS_RESTORE_CREATE;
    LS_ASSERT(*action != LS_RESTORE_REPLACE || (f->replace && !f->suspect && !f->is_view));
    return LS_OK;
}
