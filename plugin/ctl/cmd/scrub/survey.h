/* Finds what `status` warns of and one node's variables do not show, so that the live page and the
 * metrics can have it too: events, the archive, and the other nodes' SQL ports. */
#ifndef LS_CTL_CMD_SCRUB_SURVEY_H
#define LS_CTL_CMD_SCRUB_SURVEY_H

#include <jansson.h>

/* Logs in to all nodes, and returns the array of LS_SCRUB_FINDINGS for json_decref(). It is
 * shortened so that it fits into a job's status. */
json_t *ls_scrub_survey(void);

#endif
