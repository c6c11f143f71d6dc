/* The choice of a donor must be the same on all nodes, so the joiner expresses its preference in
 * the request's donor list. Most failed SSTs end the joiner's server, so a file keeps the last
 * donor; the scripts spare names that end in .log. */
#include "plugin/provider/transfer/failed_donors.h"

#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/context.h"

#include "sst/donor/donor.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME "lockstep-failed-donor.log"
constexpr size_t FILE_MAX = 256;

static const char *path_of(const struct ls_provider *p, char out[PATH_MAX])
{
    snprintf(out, PATH_MAX, "%s/%s", p->server.data_dir, FILE_NAME);
    return out;
}

static bool has_failed(const struct ls_failed_donors *f, const struct ls_uuid *id)
{
    for (size_t i = 0; i < f->count; i++) {
        if (ls_uuid_equal(&f->ids[i], id)) {
            return true;
        }
    }
    return false;
}

void ls_failed_donors_load(struct ls_provider *p)
{
    struct ls_failed_donors *f = &p->transfer->failed;
    char path[PATH_MAX], *text = NULL;
    size_t size;

    f->count = 0;
    if (ls_file_read_small(path_of(p, path), FILE_MAX, &text, &size, NULL) == LS_OK) {
        f->count = ls_uuid_parse(ls_text_trim(text), &f->ids[0]) ? 1 : 0;
        free(text);
    }
}

bool ls_failed_donors_add(struct ls_provider *p, const struct ls_uuid *donor)
{
    struct ls_failed_donors *f = &p->transfer->failed;
    char path[PATH_MAX], line[FILE_MAX];

    snprintf(line, sizeof(line), "%s\n", LS_UUID_STR(donor));
    (void)ls_file_replace(path_of(p, path), line, strlen(line),
                          NULL); /* only a preference is at stake */
    if (has_failed(f, donor) || f->count == LS_MAX_MEMBERS) {
        return false;
    }
    f->ids[f->count++] = *donor;
    return true;
}

void ls_failed_donors_clear(struct ls_provider *p)
{
    char path[PATH_MAX];

    p->transfer->failed.count = 0;
    (void)ls_file_unlink(path_of(p, path), NULL);
}

static bool differs(const struct ls_provider *p, const struct ls_member *m)
{
    bool found = ls_compare_names(p, m);

    for (uint32_t i = 0; i < p->cluster.different_count; i++) {
        found = found || ls_uuid_equal(&p->cluster.different[i], &m->id);
    }
    return found;
}

/* The member that wsrep_sst_donor leads to, without those that have failed, have a mismatch or, if
 * `equal`, a definition or rows that differ; either list may be NULL. LS_E_BUSY: it is not ready
 * yet. */
static enum ls_rc choose(const struct ls_provider *p, const struct ls_uuid *leader,
                         const struct ls_failed_donors *failed,
                         const struct ls_mismatches *mismatches, bool equal, const char **name)
{
    struct ls_sst_request r = {.joiner = p->cluster.self};
    struct ls_config c = p->cluster.config;
    struct ls_donor_choice choice;
    enum ls_rc rc = LS_OK;

    snprintf(r.donors, sizeof(r.donors), "%s", p->transfer->donor_list);
    for (uint32_t i = 0; i < c.count; i++) {
        struct ls_member *m = &c.members[i];
        m->no_data |= (failed != NULL && has_failed(failed, &m->id)) ||
                      (mismatches != NULL && ls_mismatches_lists(mismatches, m->name)) ||
                      (equal && differs(p, m));
    }
    if (ls_donor_choose(&c, NULL, leader, &r, &choice) != LS_OK) {
        for (uint32_t i = 0; i < c.count; i++) {
            bool later =
                c.members[i].state == LS_NODE_DONOR || c.members[i].state == LS_NODE_JOINED;
            c.members[i].state = later ? LS_NODE_SYNCED : c.members[i].state;
            c.members[i].no_data |= c.members[i].state == LS_NODE_JOINER; /* not waited for */
        }
        rc = ls_donor_choose(&c, NULL, &ls_uuid_zero, &r, &choice) == LS_OK ? LS_E_BUSY
                                                                            : LS_E_NOTFOUND;
    }
    *name = p->cluster.config.members[choice.index].name;
    return rc;
}

enum ls_rc ls_failed_donors_list(const struct ls_provider *p, const struct ls_uuid *leader,
                                 char *out, size_t size)
{
    const struct ls_failed_donors *f = &p->transfer->failed;
    const char *name, *usual;

    snprintf(out, size, "%s", p->transfer->donor_list);
    enum ls_rc rc = choose(p, leader, f, NULL, false, &name);
    if (f->count == 0 &&
        (rc != LS_OK || choose(p, &ls_uuid_zero, f, NULL, false, &usual) != LS_OK ||
         usual == name)) {
        return LS_OK;
    }
    if (rc == LS_OK) {
        snprintf(out, size, "%s,%s", name, p->transfer->donor_list);
    }
    return rc;
}

enum ls_rc ls_failed_donors_avoid_mismatches(const struct ls_provider *p,
                                             const struct ls_uuid *leader, char *list, size_t size)
{
    const struct ls_mismatches *mismatches = ls_outcome_mismatches(p);
    const char *name;

    bool any = mismatches->count > 0;
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        any = any || differs(p, &p->cluster.config.members[i]);
    }
    if (!any) {
        return LS_OK;
    }
    enum ls_rc rc = choose(p, leader, &p->transfer->failed, mismatches, true, &name);
    rc = rc != LS_E_NOTFOUND ? rc
                             : choose(p, leader, &p->transfer->failed, mismatches, false, &name);
    rc = rc != LS_E_NOTFOUND ? rc : choose(p, leader, NULL, mismatches, false, &name);
    if (rc != LS_E_NOTFOUND) {
        snprintf(list, size, "%s", name);
        return rc;
    }
    return atomic_load(&p->data.ddl_interrupted) && mismatches->count > 0 &&
                   mismatches->doubt_upto == 0
               ? LS_E_NOTFOUND
               : LS_OK;
}
