/* Tells by their names which files belong to no table. */
#include "plugin/provider/mariadb/server/schema/stray_files.h"

#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/file_names.h"

#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define FOLDER_SIZE 1024
#define FRM_MAX ((size_t)64 << 20)

struct search {
    char folder[PATH_MAX];
    char found[NAME_MAX + 1];
};

/* Whether the server or InnoDB may have made a file of this name. An ARCHIVE table needs no .frm
 * file, and "arc" is a folder of old servers. */
static bool has_server_name(const char *name)
{
    static const char *const extensions[] = {".frm", ".opt", ".BAK", ".TRG", ".TRN", ".par",
                                             ".ibd", ".isl", ".cfg", ".cfp", ".ARZ", ".ARM"};
    const char *extension = strrchr(name, '.');

    for (size_t i = 0; extension != NULL && i < sizeof(extensions) / sizeof(extensions[0]); i++) {
        if (strcasecmp(extension, extensions[i]) == 0) {
            return true;
        }
    }
    return name[0] == '#' || strcmp(name, "arc") == 0;
}

/* Whether the name begins with that of a table outside InnoDB, whose engine may own any file. */
static bool may_be_of_other_engine(const char *folder, const char *name)
{
    char path[PATH_MAX];
    char *bytes = NULL;
    size_t size = 0;

    if (snprintf(path, sizeof(path), "%s/%.*s.frm", folder, (int)strcspn(name, ".#"), name) >=
        PATH_MAX) {
        return true;
    }
    const enum ls_rc rc = ls_file_read_small(path, FRM_MAX, &bytes, &size, NULL);
    if (rc != LS_OK) {
        return rc != LS_E_NOTFOUND;
    }
    const bool is_other = ls_frm_is_of_other_engine(bytes, size);
    free(bytes);
    return is_other;
}

static bool note_stray(void *ctx, const struct ls_tree_entry *e)
{
    struct search *s = ctx;

    if (s->found[0] == '\0' && !has_server_name(e->name) &&
        !may_be_of_other_engine(s->folder, e->name)) {
        ls_text_copy(s->found, sizeof(s->found), e->name);
    }
    return false;
}

bool ls_stray_file_find(const char *db, char name[NAME_MAX + 1])
{
    struct search s = {};
    char folder[FOLDER_SIZE];

    if (ls_symbols.data_dir != NULL && ls_file_name_encode(db, folder, sizeof(folder)) &&
        snprintf(s.folder, sizeof(s.folder), "%s/%s", ls_symbols.data_dir, folder) < PATH_MAX) {
        ls_tree_walk(s.folder, 0, note_stray, &s);
    }
    memcpy(name, s.found, sizeof(s.found));
    return name[0] != '\0';
}
