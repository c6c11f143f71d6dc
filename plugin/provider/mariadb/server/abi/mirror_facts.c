/* See mirror_facts.h. */
#include "plugin/provider/mariadb/server/abi/mirror_facts.h"

struct ls_mirror_facts ls_mirror_facts;
