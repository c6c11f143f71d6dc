/* Finds the log that a command reads. */
#ifndef LS_CTL_ARCHIVE_HISTORY_SOURCE_H
#define LS_CTL_ARCHIVE_HISTORY_SOURCE_H

#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/archive/store/mirror.h"
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

struct ls_source_choice {
    const char *from, *key_file;
};
extern struct ls_source_choice ls_source_choice;

#define LS_SOURCE_KEY_OPTION                                                                       \
    {"key-file", "FILE", "The keys of an encrypted log. Default: the server's `log.key_file`.",    \
     .text = &ls_source_choice.key_file}
#define LS_SOURCE_OPTIONS                                                                          \
    {"from", "DIR",                                                                                \
     "Read the log in this data directory, `gcache.dir` or archive, or a discarded commit's "      \
     "file. Default: the local node's.",                                                           \
     .text = &ls_source_choice.from},                                                              \
        LS_SOURCE_KEY_OPTION

struct ls_source {
    char *dir, *key_file;
    struct ls_mirror *mirror; /* not NULL: dir is a part of a bucket */
    int timeline;             /* these two: 0 unless it is an archive */
    int64_t reported;         /* see ls_timeline_reported_end() */
};

/* By the options, else by a local server (n may be NULL or not connected), else by the server's
 * option files. */
struct ls_source ls_source_find(const struct ls_ctl_node *n);
/* Finds the source like ls_source_find(), but ignores --from. */
struct ls_source ls_source_of_node(const struct ls_ctl_node *n);
/* In place of that, for a --from that is a bucket: fetches a part of its newest timeline. Prints
 * what is wrong. Free it in any case. */
enum ls_ctl_exit ls_source_fetch(const struct ls_mirror_wish *wish, struct ls_source *out);
bool ls_source_is_bucket(void);
/* Whether --from names a file, such as that of a discarded commit. */
bool ls_source_is_excerpt(void);
void ls_source_free(struct ls_source *s);

/* Prints why the log cannot be read. */
enum ls_ctl_exit ls_source_fail(const struct ls_error *err);

#endif
