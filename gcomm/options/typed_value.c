/* See typed_value.h. */
#include "gcomm/options/typed_value.h"

#include "gcomm/options/option_table.h"

#include <inttypes.h>
#include <stdio.h>

bool ls_provider_option_as_number(const char *name, const char *value,
                                  char out[LS_OPTION_NUMBER_SIZE])
{
    const struct ls_option_def *def = ls_provider_option_find(name);
    const size_t size = LS_OPTION_NUMBER_SIZE;
    int64_t whole;
    double real;
    bool on;

    switch (def != NULL ? def->type : LS_OPT_STRING) {
    case LS_OPT_BOOL:
        return ls_option_parse_bool(value, &on) && snprintf(out, size, "%d", on) > 0;
    case LS_OPT_INT:
    case LS_OPT_SIZE:
        return ls_option_parse_int(value, &whole) && snprintf(out, size, "%" PRId64, whole) > 0;
    case LS_OPT_PERIOD:
        return ls_option_parse_period_us(value, &whole) &&
               snprintf(out, size, "%" PRId64 "e-6", whole) > 0;
    case LS_OPT_DOUBLE:
        return ls_option_parse_double(value, &real) && snprintf(out, size, "%.17g", real) > 0;
    default:
        return false;
    }
}
