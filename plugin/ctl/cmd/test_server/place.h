/* The temporary directory of `test-server`, and the programs that run in it.
 *
 * They get an environment of their own, so that nothing leads them to the machine's option files,
 * socket or service manager. Under root they run as nobody, who cannot write the real server's
 * files. */
#ifndef LS_CTL_CMD_TEST_SERVER_PLACE_H
#define LS_CTL_CMD_TEST_SERVER_PLACE_H

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/service.h"

struct ls_place {
    char *dir;       /* needs no quoting; `base` in it has links to the server's directories */
    char *program;   /* mariadbd, as the user knows it */
    char *server;    /* the same through those links */
    char *version;   /* what --version prints */
    bool as_root;    /* the user nobody cannot run the server */
    bool has_plugin; /* `plugins` has a copy of the status plugin */
    /* For the servers that start next: whether they have no patches, and otherwise the guarantees
     * for which they are patched on an unknown series. NULL: all. */
    bool is_unpatched;
    const char *trial;
    const char *lacks; /* a program that an SST by mariabackup needs; NULL: none */
};

/* server: mariadbd or a directory that has it; provider: the library. NULL for the installed ones.
 * Makes the data directory `template` too. Close it in either case. */
enum ls_rc ls_place_open(struct ls_place *p, const char *server, const char *provider,
                         struct ls_error *err);
void ls_place_close(struct ls_place *p, bool keep);

/* option may be NULL. output: a file name in the directory. */
enum ls_rc ls_place_start_server(const struct ls_place *p, struct ls_temp_server *s,
                                 const char *option_file, const char *option, const char *output,
                                 struct ls_error *err);
/* Runs any program, and waits for its end. The error quotes the output. */
enum ls_rc ls_place_run(const struct ls_place *p, const char *const *command, const char *output,
                        struct ls_error *err);
/* Kills a program with all that it has started. */
void ls_place_kill(int pid);

/* A file of the directory, for free(); "" if it cannot be read. */
char *ls_place_read(const struct ls_place *p, const char *name);
/* The line of such a file that best explains a failure, for free(). */
char *ls_place_complaint(const struct ls_place *p, const char *name);

#endif
