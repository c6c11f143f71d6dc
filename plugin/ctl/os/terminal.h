/* The terminal and the user of a command-line program. */
#ifndef LS_CTL_OS_TERMINAL_H
#define LS_CTL_OS_TERMINAL_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

bool ls_terminal_is(FILE *stream);
/* Makes the user's terminal the standard input, if the standard error is one. For a question after
 * a pipe has been read. */
void ls_terminal_take_input(void);

/* Reads one line from stdin, without its line end. On a terminal, prints the prompt on stderr first
 * and turns the echo off meanwhile. False at the end of the input. */
bool ls_terminal_read_secret(const char *prompt, char *out, size_t size);
/* Turns the echo on again, for a thread that exits during ls_terminal_read_secret(). */
void ls_terminal_restore(void);

/* A Unix time in the user's time zone, as "2026-01-31 23:59:59". Returns out. */
constexpr size_t LS_TERMINAL_TIME_SIZE = 32;
const char *ls_terminal_time(int64_t unix_ms, char out[LS_TERMINAL_TIME_SIZE]);

#endif
