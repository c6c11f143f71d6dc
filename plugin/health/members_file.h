/* Keeps the members' names and addresses in a file, so that the live page of a daemon that starts
 * while its server is down still leads to the other nodes. */
#ifndef LS_HEALTH_MEMBERS_FILE_H
#define LS_HEALTH_MEMBERS_FILE_H

#include "plugin/health/sampler.h"

struct ls_members_file {
    struct ls_health_source server;
    int fd;      /* -1: there is no file */
    char *saved; /* a JSON array; NULL: none */
};

/* Opens the file while the daemon still has its first user. path may be NULL. A failure is only
 * logged. */
void ls_members_file_open(struct ls_members_file *f, const char *path);
void ls_members_file_close(struct ls_members_file *f);
/* Returns a source that asks `server`, and saves the members whenever they change. */
struct ls_health_source ls_members_file_watch(struct ls_members_file *f,
                                              struct ls_health_source server);

#endif
