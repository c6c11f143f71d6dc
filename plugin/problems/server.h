/* What a node's server lacks, and how each member's is patched. */
#ifndef LS_PROBLEMS_SERVER_H
#define LS_PROBLEMS_SERVER_H

#include "gcomm/wire/report.h"
#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* Gives a member's row server_mode, server_mode_reason and server_lacks, if its report has them. */
void ls_server_row_set(json_t *row, const struct ls_report *report);

/* Returns the entries of lockstep_server_missing that put data or answers at risk, or without
 * `at_risk` all others, for free(). NULL: there are none. */
char *ls_server_missing(const struct ls_facts *f, bool at_risk);

/* Whether the node has the set of patches that gives this guarantee. */
bool ls_server_has_guarantee(const struct ls_facts *f, const char *guarantee);

/* Adds the problems of the server of the node f. */
void ls_problems_of_server(struct ls_problems *p, const struct ls_facts *f);
/* Adds the problems of the server of a member, whose row the node f shows. */
void ls_problems_of_member_server(struct ls_problems *p, const struct ls_facts *f,
                                  const json_t *row);

#endif
