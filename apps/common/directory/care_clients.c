#include "apps/common/directory/care_clients.h"

#include <stdio.h>

#include "base/limits.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

/* The contract of a table with caregivers that the program declares or uses, or empty. */
static struct bytes owner_of(const struct rules_program *program, const char *name)
{
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        const struct rules_table_facts *table = rules_program_table(program, i);
        if (bytes_equal(table->name, bytes_text(name)) &&
            program_has_field(program, name, "caregiver")) {
            return table->owner;
        }
    }
    return bytes_of(NULL, 0);
}

struct bytes care_agreements_owner(const struct rules_program *program)
{
    return owner_of(program, "agreement");
}

static err read_pairs(const struct law *care, const char *table, json_t *by_caregiver,
                      bool *ret_partial)
{
    const struct rows_query query = {.request = {.contract = owner_of(care->programs[0], table),
                                                 .place = bytes_text(table),
                                                 .page_size = PAGE_SIZE_MAX},
                                     .view = ROWS_VISIBLE};
    *ret_partial = false;
    if (query.request.contract.size == 0) {
        return err_ok();
    }
    struct rows rows;
    rows_open(&rows, care->session, &query);
    while (rows_next(&rows)) {
        const char *caregiver = json_get_text(rows.row.fields, "caregiver");
        if (json_object_get(by_caregiver, caregiver) == NULL) {
            json_object_set_new(by_caregiver, caregiver, json_object());
        }
        json_object_set_new(json_object_get(by_caregiver, caregiver),
                            json_get_text(rows.row.fields, "holder"), json_true());
    }
    const err e = rows_close(&rows);
    const bool is_hidden = session_is_hidden(care->session, e);
    *ret_partial = is_hidden || rows.partial;
    return is_hidden ? err_ok() : e;
}

/* The payer reads no agreement, but she does read for whom she has paid. */
static err read_care(const struct law *care, struct care_clients *c)
{
    bool lacks_credits = false;
    TRY(read_pairs(care, "agreement", c->by_caregiver, &c->is_partial));
    return c->is_partial ? read_pairs(care, "credit", c->by_caregiver, &lacks_credits) : err_ok();
}

bool care_clients_has(const struct care_clients *c, const char *party)
{
    const char *caregiver = NULL;
    const json_t *clients = NULL;
    json_object_foreach(c->by_caregiver, caregiver, clients)
    {
        if (json_object_get(clients, party) != NULL) {
            return true;
        }
    }
    return false;
}

err care_clients_read(const struct law *law, struct care_clients *ret)
{
    const struct bytes recovered = owner_of(law->programs[0], "overpaid");
    *ret = (struct care_clients){.by_caregiver = json_object()};
    if (recovered.size == 0 || bytes_equal(recovered, bytes_text(law->name))) {
        return read_care(law, ret);
    }
    char name[NAME_BYTES_MAX + 1];
    struct law care;
    snprintf(name, sizeof name, "%.*s", (int)recovered.size, (const char *)recovered.data);
    TRY(law_load_version(law->session, name, 0, &care));
    const err e = read_care(&care, ret);
    law_done(&care);
    return e;
}
