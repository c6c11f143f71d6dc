/* The latest events of the cluster as this node has seen them, for tools to show. Their texts reach
 * the health port, so they never hold a statement, an error's text or a row value. */
#ifndef LS_PROVIDER_NODE_TIMELINE_H
#define LS_PROVIDER_NODE_TIMELINE_H

#include "wsrep/os/thread.h"

#include <stddef.h>
#include <stdint.h>

constexpr int LS_TIMELINE_KEPT = 50;
constexpr size_t LS_TIMELINE_TEXT_SIZE = 320;

enum ls_timeline_level { LS_TIMELINE_INFO, LS_TIMELINE_WARNING };

struct ls_timeline_event {
    int64_t id; /* counts from 1 */
    int64_t time_ms;
    const char *kind;
    enum ls_timeline_level level;
    char text[LS_TIMELINE_TEXT_SIZE];
};

struct ls_timeline {
    ls_mutex lock; /* may be taken inside any other */
    int64_t total;
    struct ls_timeline_event latest[LS_TIMELINE_KEPT]; /* a ring */
};

void ls_timeline_init(struct ls_timeline *t);
void ls_timeline_destroy(struct ls_timeline *t);
/* kind is a literal, one of those in docs/reference/status.md. Any thread. */
void ls_timeline_add(struct ls_timeline *t, const char *kind, enum ls_timeline_level level,
                     const char *fmt, ...) __attribute__((format(printf, 4, 5)));
int64_t ls_timeline_last_id(struct ls_timeline *t);
/* Copies the latest ones, the oldest first, and returns how many they are. */
size_t ls_timeline_latest(struct ls_timeline *t, struct ls_timeline_event out[LS_TIMELINE_KEPT]);

#endif
