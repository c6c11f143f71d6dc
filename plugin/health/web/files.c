/* Finds the embedded file for a path. Nothing is read from the disk. */
#include "plugin/health/web/files.h"

#include <string.h>

#define PAGE "index.html"
#define FOLDER LS_WEB_ROUTE "/"

static const struct ls_web_file *named(const char *name)
{
    for (const struct ls_web_file *file = ls_web_files; file->name != NULL; file++) {
        if (strcmp(file->name, name) == 0) {
            return file;
        }
    }
    return NULL;
}

const struct ls_web_file *ls_web_find(const char *path)
{
    if (strcmp(path, LS_WEB_ROUTE) == 0) {
        return named(PAGE);
    }
    /* The page's relative addresses are right only under its own route. */
    if (strncmp(path, FOLDER, strlen(FOLDER)) != 0 || strcmp(path, FOLDER PAGE) == 0) {
        return NULL;
    }
    return named(path + strlen(FOLDER));
}
