/* What `restore --table DB.*` does beside the tables: it gives each object (objects.h) that a
 * database had an outcome. The object is restored, or the cluster has it as it was, or it is named
 * with the reason. An error is a failure of a server or a connection. */
#ifndef LS_CTL_CMD_RESTORE_DATABASES_H
#define LS_CTL_CMD_RESTORE_DATABASES_H

#include "plugin/ctl/cmd/restore/objects.h"

struct ls_databases {
    struct ls_object_servers servers;
    bool replace;
    int64_t reached_s; /* the time of the restored point; 0: it is not known */
    json_t *objects;   /* of all the databases, as they were */
};

/* Adds the objects of a database, by its name in the backup. LS_E_INVAL: there was none of that
 * name. */
enum ls_rc ls_databases_add(struct ls_databases *d, const char *db, struct ls_error *err);
/* Compares them with the cluster's, and creates what tables need: databases and sequences. */
enum ls_rc ls_databases_begin(struct ls_databases *d, struct ls_error *err);
/* After that: whether the caller is to restore this object as a table. */
bool ls_databases_needs_table(const json_t *o);
/* Sets the outcome of such a table. reason is NULL if it is restored. */
void ls_databases_settle(json_t *o, const char *reason);
bool ls_databases_is_left_out(const json_t *o);
/* When the tables are in place: creates routines, views and at last events, and checks them all. */
enum ls_rc ls_databases_finish(struct ls_databases *d, struct ls_error *err);
/* Prints the outcomes, and adds `objects` and `not_restored` to the result. False: the second is
 * not empty. */
bool ls_databases_report(const struct ls_databases *d, json_t *result);

/* For a database of which only some tables were asked for: warns of the objects that the cluster
 * still lacks, and adds them to `missing`. */
void ls_databases_warn_of_missing(struct ls_object_servers s, const char *db, json_t *missing);

#endif
