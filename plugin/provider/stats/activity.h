/* Writes the answer of the activity socket (plugin/records/activity.h). */
#ifndef LS_PROVIDER_STATS_ACTIVITY_H
#define LS_PROVIDER_STATS_ACTIVITY_H

#include <stdio.h>

/* It takes half a second, and waits for InnoDB. This thread has no connection. */
void ls_activity_write(FILE *out);

#endif
