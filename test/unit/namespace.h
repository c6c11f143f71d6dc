/* Namespaces for the tests that mount a disk or need a network of their own. They need no root
 * where the system allows user namespaces. Call these while the process has only one thread. */
#ifndef LS_TEST_UNIT_NAMESPACE_H
#define LS_TEST_UNIT_NAMESPACE_H

/* kind is CLONE_NEWNS or CLONE_NEWNET. */
bool namespace_enter(int kind);

/* A group set-up for cmocka: enters a network that has only loopback. */
int namespace_enter_network(void **state);

#endif
