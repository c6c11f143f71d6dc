/* See abilities.h. */
#include "plugin/provider/mariadb/abilities.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/needs.h"
#include "plugin/sql/statement.h"

#include <stdlib.h>

static unsigned ability_if(bool has, enum ls_ability ability)
{
    return has ? (unsigned)ability : 0;
}

static unsigned abilities_of_hooks(void)
{
    const unsigned of_switch = LS_CAN_CREATE_CACHED_SEQUENCE | LS_CAN_SHARE_IDS |
                               LS_CAN_SHARE_LOCKS | LS_CAN_SHARE_SEQUENCES | LS_CAN_SHARE_EVENTS;

    return (ls_hooks_have(LS_FOR_TRANSPARENT) ? of_switch : 0) |
           ability_if(ls_hooks_have(LS_FOR_SAFETY), LS_CAN_CONVERT_ENGINES);
}

unsigned ls_abilities_of_server(void)
{
    return abilities_of_hooks() | ability_if(ls_exempt_can_grant_proxy(), LS_CAN_GRANT_PROXY) |
           ability_if(ls_exempt_can_trust(), LS_CAN_TRUST_FUNCTION) |
           ability_if(ls_own_session_known(), LS_CAN_COMPARE_TABLE) |
           ability_if(ls_session_has_collations() || ls_symbols.collation_name != NULL,
                      LS_CAN_FOLLOW_COLLATIONS);
}

static bool takes_default_collations(const struct ls_rewrite_query *q)
{
    const enum ls_target target = ls_statement_parse(&q->text).target;

    return q->session.default_count > 0 && (target == LS_ON_TABLE || target == LS_ON_DATABASE) &&
           ls_charsets_may_default(&q->text);
}

unsigned ls_abilities_needed(struct ls_piece events)
{
    struct ls_rewrite_query q;

    if (!ls_rewrite_read(events.data, events.len, &q)) {
        return 0;
    }
    const unsigned needed =
        ability_if(ls_needs_cached_sequence(&q.text), LS_CAN_CREATE_CACHED_SEQUENCE) |
        ability_if(ls_sql_is_on_proxies(&q.text), LS_CAN_GRANT_PROXY) |
        ability_if(ls_exempt_is_trusted(&q.text) && ls_needs_trusted_creator(&q.text),
                   LS_CAN_TRUST_FUNCTION) |
        ability_if(takes_default_collations(&q), LS_CAN_FOLLOW_COLLATIONS);

    free(q.memory);
    return needed;
}
