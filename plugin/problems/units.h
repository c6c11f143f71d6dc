/* Advice about the services beside the server, in the terms of the host that gives it. */
#ifndef LS_PROBLEMS_UNITS_H
#define LS_PROBLEMS_UNITS_H

/* Each continues a sentence that begins with "Check". */
const char *ls_advice_on_archiver(void);
const char *ls_advice_on_backup_timer(void);
const char *ls_advice_on_scrub(void);

#endif
