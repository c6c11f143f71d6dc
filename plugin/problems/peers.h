/* The problems of the other members. Each node sends them an excerpt of its variables, so that any
 * node can apply the rules to all, as lockstepctl status does with the variables themselves. An
 * excerpt is a JSON object of names and texts. */
#ifndef LS_PROBLEMS_PEERS_H
#define LS_PROBLEMS_PEERS_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* Returns the variables without which the rules would find other problems in this node, for
 * json_decref(). The excerpt of a node without problems is empty. `variables` has the form of an
 * excerpt. *kinds changes when a code appears or disappears. */
json_t *ls_peers_excerpt(json_t *variables, const char *node, uint64_t *kinds);

/* Applies a rule to each other member of whom f has an excerpt. rows are f's members. */
void ls_peers_apply(struct ls_problems *p, const struct ls_facts *f, json_t *rows,
                    void (*rule)(struct ls_problems *p, const struct ls_facts *f));

#endif
