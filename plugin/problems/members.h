/* The problems that a list of members shows. rows are lockstep_member_row_NN; one with the field
 * "quorum" or "self" is of a node whose own variables are checked too. */
#ifndef LS_PROBLEMS_MEMBERS_H
#define LS_PROBLEMS_MEMBERS_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* f is the node whose list it is. */
void ls_problems_of_members(struct ls_problems *p, const struct ls_facts *f, const json_t *rows);
/* Adds the advice for a cluster without quorum, unless f's node is isolated for another reason. */
void ls_problems_of_lost_quorum(struct ls_problems *p, const struct ls_facts *f,
                                const json_t *rows);
/* {"title", "detail"} for a cluster without problems; for json_decref(). */
json_t *ls_problems_all_well(const struct ls_facts *f, const json_t *rows);

#endif
