/* Assertions that stay on in every build.
 *
 * They guard our own invariants: a node that has violated one must stop writing. Bytes from a peer,
 * a disk or a user get an error instead (error.h). The report goes through the log sink first, so
 * that it appears in the server's error log. */
#ifndef LS_BASE_ASSERT_H
#define LS_BASE_ASSERT_H

[[noreturn]] void ls_assert_failed(const char *expr, const char *file, int line, const char *func);

#define LS_ASSERT(expr) ((expr) ? (void)0 : ls_assert_failed(#expr, __FILE__, __LINE__, __func__))

#endif
