/* An option's value as the variables of MariaDB 11 take it: sizes in bytes, periods in seconds. */
#ifndef LS_OPTIONS_TYPED_VALUE_H
#define LS_OPTIONS_TYPED_VALUE_H

#define LS_OPTION_NUMBER_SIZE 32

/* False: the option is text, or the value is invalid. */
bool ls_provider_option_as_number(const char *name, const char *value,
                                  char out[LS_OPTION_NUMBER_SIZE]);

#endif
