#include "cli/recovery/recovery_members.h"

#include "cli/common/show.h"
#include "crypto/sign.h"
#include "input/json_access.h"
#include "ledger/state/institutions.h"
#include "ledger/trust/chain.h"

static bool runs_node(const struct ledger *l, struct bytes institution)
{
    size_t count = 0;
    const struct ledger_node *nodes = ledger_nodes(l, &count);
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(nodes[i].institution, institution)) {
            return true;
        }
    }
    return false;
}

static json_t *key_ids(const struct ledger *l, struct bytes institution)
{
    const struct ledger_party party = chain_governance_keys(l, institution);
    json_t *ids = json_array();
    for (size_t i = 0; i < party.key_count; i++) {
        uint8_t id[SIGN_KEY_ID_SIZE];
        sign_key_id(party.keys[i].public_key, id);
        if (party.keys[i].revoked_height == 0) {
            json_array_append_new(ids, show_hex(bytes_of(id, sizeof id)));
        }
    }
    return ids;
}

json_t *recovery_members_new(const struct ledger *l)
{
    size_t count = 0;
    const struct ledger_institution *members = ledger_institutions(l, &count);
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        const struct bytes name = members[i].name;
        json_array_append_new(list, json_pack("{s:o,s:b,s:o}", "name", show_text(name), "host",
                                              runs_node(l, name), "keys", key_ids(l, name)));
    }
    return json_pack("{s:o,s:o}", "origin", show_text(ledger_origin(l)), "institutions", list);
}

static const json_t *member_at(const json_t *members, size_t index)
{
    return json_array_get(json_object_get(members, "institutions"), index);
}

static const char *name_of(const json_t *member)
{
    const char *name = json_get_text_or_null(member, "name");
    return name == NULL ? "" : name;
}

size_t recovery_members_hosts(const json_t *members)
{
    size_t hosts = 0;
    for (size_t i = 0; member_at(members, i) != NULL; i++) {
        hosts += json_get_bool(member_at(members, i), "host");
    }
    return hosts;
}

bool recovery_members_all_host(const json_t *members)
{
    return recovery_members_hosts(members) ==
           json_array_size(json_object_get(members, "institutions"));
}

bool recovery_members_is_non_hosting(const json_t *members, struct bytes institution)
{
    for (size_t i = 0; member_at(members, i) != NULL; i++) {
        if (bytes_equal(bytes_text(name_of(member_at(members, i))), institution)) {
            return !json_get_bool(member_at(members, i), "host");
        }
    }
    return false;
}

const char *recovery_members_signer(const json_t *members, const uint8_t key_id[32])
{
    json_auto_t *id = show_hex(bytes_of(key_id, SIGN_KEY_ID_SIZE));
    const char *signer = NULL;
    for (size_t i = 0; member_at(members, i) != NULL; i++) {
        const json_t *keys = json_object_get(member_at(members, i), "keys");
        for (size_t k = 0; k < json_array_size(keys); k++) {
            if (json_equal(json_array_get(keys, k), id)) {
                signer = name_of(member_at(members, i));
            }
        }
    }
    return signer;
}
