#include "clients/core/list_rights.h"

#include "rules/host/lookup.h"

/* A certificate is no party and owns no list. Its read rights limit what it gets of the archive. */
static err find_owners(struct law *law, const char *party, struct arena *a, struct list_rights *ret)
{
    struct law_parties earlier;
    ret->manages = party == NULL || rules_declares_party(law_today(law), bytes_text(party));
    if (party == NULL || !ret->manages) {
        return err_ok();
    }
    TRY(law_predecessors(law, bytes_text(party), &earlier));
    ret->owners[ret->owner_count++] = arena_text(a, bytes_text(party));
    for (size_t i = 0; i < earlier.count; i++) {
        ret->owners[ret->owner_count++] = arena_text(a, earlier.names[i]);
    }
    return err_ok();
}

err list_rights_read(struct session *s, const char *contract, struct arena *a,
                     struct list_rights *ret)
{
    struct law law;
    *ret = (struct list_rights){.manages = false};
    err e = law_load_outline(s, contract, &law);
    if (session_is_not_found(s, e) || session_is_hidden(s, e)) {
        return err_ok(); /* a list can be checked before its contract is deployed */
    }
    TRY(e);
    e = find_owners(&law, s->profile.party, a, ret);
    law_done(&law);
    return e;
}
