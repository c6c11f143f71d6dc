/* Says what an error of the server can mean, for failure_rule.h. It uses no clock and no lock. */
#ifndef LS_PROVIDER_APPLY_ERROR_RULE_H
#define LS_PROVIDER_APPLY_ERROR_RULE_H

#include <stddef.h>

/* Of several errors, the one that comes last here decides. */
enum ls_error_cause {
    LS_CAUSE_DATA,   /* any node with the same rows and definitions has it */
    LS_CAUSE_LOCAL,  /* a limit, a shortage or anything unknown */
    LS_CAUSE_DAMAGE, /* of this node, and waiting does not fix it: a corrupt table, say */
};

/* Returns the cause of one error. Some numbers only wrap the storage engine's, which is read from
 * the message. */
enum ls_error_cause ls_error_cause_of(unsigned code, const char *message);

/* Whether the error is known to come from a limit or a shortage, and never from damage. */
bool ls_error_is_shortage(unsigned code, const char *message);

/* Whether an error of the cause LS_CAUSE_LOCAL comes from a shortage, the operating system or a
 * storage engine, and so cannot be a mistake in a statement's text. */
bool ls_error_is_of_system(unsigned code, const char *message);

/* Whether the error says that the name of a new foreign key is taken. */
bool ls_error_is_of_constraint_name(unsigned code, const char *message);

/* Returns the cause that the server's report on a failed write-set shows. That lists warnings too,
 * and quotes users' values, so it is only for a failure for which the server has raised no error.
 */
enum ls_error_cause ls_error_cause_of_report(const void *report, size_t size);

#endif
