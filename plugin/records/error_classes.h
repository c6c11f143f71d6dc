/* Which of the server's errors a TOI statement can have on its origin alone. An error does not say
 * what the statement has changed before (plugin/records/step.h). */
#ifndef LS_RECORDS_ERROR_CLASSES_H
#define LS_RECORDS_ERROR_CLASSES_H

enum ls_refusal {
    LS_REFUSAL_NONE,    /* success, or an error that all equal nodes get */
    LS_REFUSAL_SESSION, /* by the session's locks or account: no applier gets this error */
    LS_REFUSAL_METHOD,  /* by a setting that appliers may share, or the statement's own clause */
};

enum ls_refusal ls_refusal_of(unsigned error);
/* Whether the error says that a table is missing, also one below a view. */
bool ls_refusal_misses_table(unsigned error);

/* Whether it says that an object is there already, or is not there. */
bool ls_refusal_is_of_object(unsigned error);
/* The same, or that a setting hides the object. On one node only, that follows from a change
 * without replication, which is what wsrep_ignore_apply_errors is for. */
bool ls_refusal_is_of_existence(unsigned error);
/* Whether it says that a password or its plugin is not accepted. */
bool ls_refusal_is_of_password(unsigned error);
/* Whether a validation plugin or strict_password_validation may have raised it. */
bool ls_refusal_is_of_validation(unsigned error);
/* Whether it says that a table's rows do not fit a new definition. */
bool ls_refusal_is_of_rows(unsigned error);
/* Whether it says that a row lacks its foreign key's parent. */
bool ls_refusal_is_of_orphan(unsigned error);
/* Whether it says that the statement was ended from outside, which a client would take for news of
 * its own session. */
bool ls_refusal_is_of_kill(unsigned error);
/* The binary log forbids such a function, as it does on other nodes with the same settings. */
bool ls_refusal_is_of_function_body(unsigned error);

/* Whether an ALTER TABLE has failed to put its copy in place. InnoDB may then have forgotten
 * foreign keys of the old table until its next start, although no file shows a change. */
bool ls_refusal_is_of_swap(unsigned error);

#endif
