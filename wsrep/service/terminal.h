/* The terminal and the user of a command-line program. */
#ifndef LS_SERVICE_TERMINAL_H
#define LS_SERVICE_TERMINAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

bool ls_terminal_is(FILE *stream);

/* Reads one line from stdin, without its line end. On a terminal, prints the prompt on stderr first
 * and turns the echo off meanwhile. False at the end of the input. */
bool ls_terminal_read_secret(const char *prompt, char *out, size_t size);
/* Turns the echo on again, for a thread that exits during ls_terminal_read_secret(). */
void ls_terminal_restore(void);

#endif
