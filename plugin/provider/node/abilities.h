/* What this node and the other members can do with their servers, for rule 70 (members whose
 * servers differ). Each `abilities` is a set of enum ls_ability. */
#ifndef LS_PROVIDER_NODE_ABILITIES_H
#define LS_PROVIDER_NODE_ABILITIES_H

#include "gcomm/wire/report.h"
#include "plugin/records/abilities.h"

struct ls_provider;

/* Whether this server lacks any of these abilities. Its storage engines must be up. */
bool ls_node_abilities_lack(unsigned abilities);
/* Adds this node's patches and abilities to its report. */
void ls_node_abilities_report(const struct ls_provider *p, struct ls_report *out);

struct ls_lacking_member {
    char name[LS_NAME_SIZE];
    unsigned abilities; /* that it lacks; 0: it has not reported them */
};

/* Finds another member that must apply this node's statements, and is not known to have all of
 * these. It waits a few seconds for reports that are due. False: there is none. */
bool ls_node_abilities_find_lacking(struct ls_provider *p, unsigned abilities,
                                    struct ls_lacking_member *out);
/* Finds another member that takes writes and may have this ability. False: there is none. */
bool ls_node_abilities_find_able(struct ls_provider *p, enum ls_ability ability,
                                 char name[LS_NAME_SIZE]);
/* Finds one that has reported that it lacks the ability. */
bool ls_node_abilities_find_unable(struct ls_provider *p, enum ls_ability ability,
                                   char name[LS_NAME_SIZE]);
/* Finds another member that has reported another series of MariaDB than this node's. */
bool ls_node_abilities_find_other_series(struct ls_provider *p, char name[LS_NAME_SIZE]);
/* Whether another voter with complete data has not reported its abilities. */
bool ls_node_abilities_await_report(struct ls_provider *p);
/* Whether another voter may be generating consecutive ids now. */
bool ls_node_abilities_meet_consecutive_ids(struct ls_provider *p);

#endif
