/* What keeps an application from writing although the cluster works. */
#ifndef LS_PROBLEMS_WRITER_H
#define LS_PROBLEMS_WRITER_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* The node's clients cannot commit. */
void ls_problems_of_commits(struct ls_problems *p, const struct ls_facts *f);
/* That node has reached max_connections. */
void ls_problems_of_full_server(struct ls_problems *p, const char *node, bool is_writer);
/* Its server refuses new connections. */
void ls_problems_of_connections(struct ls_problems *p, const struct ls_facts *f);
/* It has seen the writer move too often. That is added once. */
void ls_problems_of_moves(struct ls_problems *p, const struct ls_facts *f);
/* A proxy checks some members and not others. */
void ls_problems_of_proxies(struct ls_problems *p, const json_t *rows);

#endif
