/* Raises the storage engine's position to what a bootstrap would apply from the write-set log.
 *
 * A manager compares one number, where an election compares terms first. The two agree unless a
 * log ends with entries that a later term has replaced; recovery_marks.h says how those are left
 * out. */
#include "plugin/ctl/recover/reported.h"

#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/recover/files.h"
#include "sst/state/recovery_marks.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void warn_of(const json_t *lines)
{
    for (size_t i = 0; i < json_array_size(lines); i++) {
        ls_ctl_warn("%s", json_string_value(json_array_get(lines, i)));
    }
}

/* The log counts only if a bootstrap can continue the database from it. */
static int64_t reachable_seqno(const json_t *files, const struct ls_gtid *stored, const char *dir)
{
    const json_t *log = json_object_get(files, "log");
    int64_t seqno = ls_ctl_json_number(log, "seqno", LS_SEQNO_UNDEFINED);
    struct ls_gtid committed;

    if (!json_is_true(json_object_get(files, "usable")) ||
        !json_is_true(json_object_get(files, "by_log")) ||
        strcmp(ls_ctl_json_get(log, "uuid"), LS_UUID_STR(&stored->uuid)) != 0 ||
        stored->seqno < ls_ctl_json_number(log, "base_seqno", 0) || stored->seqno < 0) {
        return stored->seqno;
    }
    /* A database that is past the mark has had quorum since, under a release that left it there. */
    if (ls_recovery_mark_read(dir, LS_MARK_NO_QUORUM, &committed) &&
        ls_uuid_equal(&committed.uuid, &stored->uuid) && committed.seqno >= stored->seqno &&
        committed.seqno < seqno) {
        ls_ctl_warn("the log's seqnos %" PRId64 " to %" PRId64
                    " do not count: this node lost quorum "
                    "before it knew them to be committed",
                    committed.seqno + 1, seqno);
        return committed.seqno;
    }
    return seqno > stored->seqno ? seqno : stored->seqno;
}

static enum ls_ctl_exit report(const struct ls_gtid *stored, const char *datadir)
{
    struct ls_error err = {0};
    json_t *files = ls_ctl_position_read(datadir, &err);

    if (files == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "cannot read the position: %s", err.text);
    }
    char *dir = ls_ctl_state_dir(datadir);
    struct ls_gtid position = {stored->uuid, reachable_seqno(files, stored, dir)};
    bool marked = position.seqno == stored->seqno ||
                  ls_recovery_mark_set(dir, LS_MARK_REPORTED, &position, &err) == LS_OK;

    warn_of(json_object_get(files, "problems"));
    warn_of(json_object_get(files, "notes"));
    json_decref(files);
    free(dir);
    if (!marked) {
        return ls_ctl_fail(LS_CTL_FAILED, "cannot record the reported position: %s", err.text);
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s:%" PRId64, LS_UUID_STR(&position.uuid), position.seqno);
    ls_ctl_print_json(json_pack("{s:s, s:I, s:I}", "cluster_uuid", LS_UUID_STR(&position.uuid),
                                "seqno", (json_int_t)position.seqno, "storage_seqno",
                                (json_int_t)stored->seqno));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_gtid stored;

    if (!ls_gtid_parse(arguments->items[0], &stored)) {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' is not a position of the form UUID:SEQNO",
                           arguments->items[0]);
    }
    char *datadir =
        arguments->count > 1 ? ls_ctl_format("%s", arguments->items[1]) : ls_ctl_default_datadir();
    enum ls_ctl_exit code = report(&stored, datadir);
    free(datadir);
    return code;
}

const struct ls_ctl_command ls_ctl_recovery_position_command = {
    .name = "recovery-position",
    .arguments = "UUID:SEQNO [DATADIR]",
    .min_arguments = 1,
    .max_arguments = 2,
    .summary = "Print the position that a cluster manager should compare",
    .description =
        "Takes the position that `mariadbd --wsrep-recover` has logged, and prints the one that a "
        "bootstrap of this node would reach with its write-set log. The node with the highest has "
        "every acknowledged commit. A log that does not continue the database does not count. "
        "`lockstep-mariadbd-safe` calls this; so can a recovery script of your own.\n\n"
        "A higher position is recorded in `lockstep-reported.dat`. The next start then asks the "
        "storage engine, even if that position is in `grastate.dat` or `--wsrep-start-position`.",
    .run = run,
};
