#include "apps/common/letters/invitation_scope.h"

#include <ctype.h>
#include <string.h>

#include "clients/core/contract_fetch.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"
#include "rules/model/program.h"

enum { NUMBER_LETTERS_MAX = 4 }; /* the `m`, and those that a member list allows */

/* Where the delivered contracts appoint somebody. */
static const struct role_table {
    const char *table, *field;
} ROLE_TABLES[] = {
    {"register", "checker"},
    {"funder", "who"},
    {"officer", "who"},
    {"issuer", "who"},
};

/* `m17`, `c1001` and `ma-17b` are, but not `office` or `north.m17`. */
static bool is_number(const char *text)
{
    size_t letters = 0;
    for (const char *at = text; *at != '\0'; at++) {
        letters += isalpha((unsigned char)*at) != 0;
    }
    return strchr(text, '.') == NULL && strpbrk(text, "0123456789") != NULL &&
           letters <= NUMBER_LETTERS_MAX;
}

static bool is_numbered(const char *party, const char *prefix, const char *separator)
{
    const size_t size = strlen(prefix);
    return size > 0 && strncmp(party, prefix, size) == 0 &&
           strncmp(party + size, separator, strlen(separator)) == 0 &&
           is_number(party + size + strlen(separator));
}

/* `town.c` grants `town.c17`, but not `town.clerk1`. */
static bool continues_word(const char *party, const char *prefix)
{
    const size_t size = strlen(prefix);
    return isalpha((unsigned char)prefix[size - 1]) && isalpha((unsigned char)party[size]);
}

bool invitation_scope_grants(const char *grant, const char *contract, const char *party)
{
    const size_t size = strcspn(grant, "=");
    if (strcmp(grant, "*") != 0 && !bytes_equal(bytes_of(grant, size), bytes_text(contract))) {
        return false;
    }
    return is_numbered(party, contract, ".") ||
           (grant[size] == '=' && is_numbered(party, grant + size + 1, "") &&
            !continues_word(party, grant + size + 1));
}

static void add_header(const struct rules_program *program, json_t *parties)
{
    for (size_t i = 0; rules_role_name(program, i).size > 0; i++) {
        const struct bytes party = rules_party_in_role(program, rules_role_name(program, i));
        json_object_setn_new(parties, (const char *)party.data, party.size, json_true());
    }
}

struct collector {
    const char *field;
    json_t *parties;
};

static void add_appointed(void *ctx, struct table_row *row)
{
    const struct collector *c = ctx;
    if (field_has(row, c->field)) {
        json_object_set_new(c->parties, field_text(row, c->field), json_true());
    }
}

static err add_roles(struct law *law, json_t *parties)
{
    add_header(law->programs[0], parties);
    add_header(law_today(law), parties);
    for (size_t i = 0; i < sizeof ROLE_TABLES / sizeof *ROLE_TABLES; i++) {
        const struct role_table *role = &ROLE_TABLES[i];
        if (program_table(law->programs[0], bytes_text(role->table)) == NULL) {
            continue;
        }
        TRY(law_compile(law));
        struct collector collector = {role->field, parties};
        const struct table_scan scan = {.program = law->programs[0],
                                        .table = role->table,
                                        .view = ROWS_OPTIONAL,
                                        .on_row = add_appointed,
                                        .ctx = &collector};
        struct rows rows;
        if (program_has_field(scan.program, role->table, role->field)) {
            TRY(rows_for_each(law->session, &scan, false, &rows));
        }
    }
    return err_ok();
}

err invitation_scope_roles(struct session *s, json_t *parties)
{
    json_auto_t *contracts = json_array();
    err e = law_list_names(s, contracts);
    for (size_t i = 0; i < json_array_size(contracts) && !failed(e); i++) {
        struct law law;
        e = law_load_outline(s, json_string_value(json_array_get(contracts, i)), &law);
        if (!failed(e)) {
            e = add_roles(&law, parties);
            law_done(&law);
        }
    }
    return e;
}
