#include "apps/common/directory/directory_command.h"

#include <stdio.h>

#include "apps/common/directory/stored_list.h"
#include "apps/common/people/counterparties.h"
#include "base/name.h"
#include "input/json_access.h"

static err open_contract(struct directory_command *c, const char *contract)
{
    TRY(law_load_outline(&c->session, contract, &c->law));
    return folder_open(given_value(c->given, "directory"), &c->session, contract, &c->folder);
}

int directory_command_run(const struct given *g, const char *contract,
                          err (*action)(struct directory_command *c))
{
    struct directory_command c = {.given = g};
    if (contract == NULL) {
        return complain(EXIT_USAGE, "%s needs --contract NAME", g->command->name);
    }
    c.code = session_open(g, &c.session);
    if (c.code != EXIT_DONE) {
        return c.code;
    }
    err e = open_contract(&c, contract);
    if (!failed(e)) {
        e = action(&c);
    }
    folder_close(&c.folder);
    law_done(&c.law);
    return session_finish(&c.session, e, c.code);
}

static bool find_single_signer(const struct directory_command *c, bool with_list,
                               char ret[PARTY_SIZE])
{
    json_auto_t *parties = counterparties_of_header(&c->law);
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        if (profile_key_path(&c->session.profile, party) != NULL &&
            (!with_list || stored_list_exists(&c->folder, party))) {
            snprintf(ret, PARTY_SIZE, "%s", party);
            count++;
        }
    }
    return count == 1;
}

err directory_command_check_party(struct directory_command *c, const char *text)
{
    return name_party_valid(bytes_text(text))
               ? err_ok()
               : err_fail(&c->session.why, ERR_INVALID,
                          "'%s' is not a party; `concordat directory list-names` lists them", text);
}

err directory_command_owner(struct directory_command *c, char ret[PARTY_SIZE])
{
    const char *named =
        given_has(c->given, "owner") ? given_value(c->given, "owner") : c->session.profile.party;
    if (named != NULL) {
        snprintf(ret, PARTY_SIZE, "%s", named);
        return directory_command_check_party(c, named);
    }
    if (find_single_signer(c, false, ret) || find_single_signer(c, true, ret)) {
        return err_ok();
    }
    return err_fail(&c->session.why, ERR_INVALID,
                    "whose list is it? Give --owner with the party that pays or bills under %s",
                    c->law.name);
}

void directory_print_names(const char *indent, const char *heading, const json_t *parties)
{
    enum { NAMES_SHOWN = 20 };
    const size_t count = json_array_size(parties);
    printf("%s%s: %zu\n", indent, heading, count);
    for (size_t i = 0; i < count && i < NAMES_SHOWN; i++) {
        printf("%s  %s\n", indent, json_string_value(json_array_get(parties, i)));
    }
    if (count > NAMES_SHOWN) {
        printf("%s  and %zu more; --json lists all\n", indent, count - NAMES_SHOWN);
    }
}

void directory_print_entries(const char *indent, const json_t *entries)
{
    if (json_array_size(entries) == 0) {
        return;
    }
    printf(
        "%sThese unbooked bank entries may be of an erased person. They keep their details until "
        "`concordat bank import` books or skips them:\n",
        indent);
    JSON_EACH (entry, entries) {
        printf("%s  %s  %s  %s  %s  %s\n", indent, json_get_text_or_null(entry, "contract"),
               json_get_text_or_null(entry, "ref"), json_get_text_or_null(entry, "day"),
               json_get_text_or_null(entry, "amount"), json_get_text_or_null(entry, "name"));
    }
}
