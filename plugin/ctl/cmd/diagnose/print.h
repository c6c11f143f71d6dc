/* Prints a diagnosis, which is the JSON of `diagnose --json`, as text. */
#ifndef LS_CTL_CMD_DIAGNOSE_PRINT_H
#define LS_CTL_CMD_DIAGNOSE_PRINT_H

#include <jansson.h>

void ls_diagnose_print(const json_t *diagnosis);

#endif
