/* The rules for what keeps an application from writing although the cluster works. */
#ifndef LS_PROBLEMS_WRITER_H
#define LS_PROBLEMS_WRITER_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* Adds an error if the node's clients cannot commit. */
void ls_problems_of_commits(struct ls_problems *p, const struct ls_facts *f);
/* Adds that this node has reached max_connections: an error for the writer, and else a warning. */
void ls_problems_of_full_server(struct ls_problems *p, const char *node, bool is_writer);
/* Adds a problem if the node's server refuses new connections, from all hosts or from one. */
void ls_problems_of_connections(struct ls_problems *p, const struct ls_facts *f);
/* Adds a warning, once, if the node has seen the writer move too often. */
void ls_problems_of_moves(struct ls_problems *p, const struct ls_facts *f);
/* Adds a warning for each Synced member that no proxy checks, if a proxy checks another one. */
void ls_problems_of_proxies(struct ls_problems *p, const json_t *rows);

#endif
