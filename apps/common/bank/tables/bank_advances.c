#include "apps/common/bank/tables/bank_advances.h"

#include "apps/common/bank/tables/funders.h"
#include "input/json_access.h"

const char *bank_advance_funder(const char *who)
{
    const size_t size = strlen(BANK_FUNDING ":");
    return strncmp(who, BANK_FUNDING ":", size) == 0 ? who + size : NULL;
}

static const char *advance_of(struct bank_tables *b, const char *funder)
{
    return arena_printf(&b->arena, BANK_FUNDING ":%s", funder);
}

err bank_advances_read_funders(struct bank_tables *b, struct match_contract *c)
{
    struct funders funders;
    const char *party = NULL;
    json_t *successor = NULL;
    if (!funders_are_recorded(&b->law)) {
        return err_ok();
    }
    const err e = funders_read(&b->law, &funders);
    struct match_funder *list =
        arena_new(&b->arena, json_object_size(funders.successors) + 1, sizeof *list);
    json_object_foreach(funders.successors, party, successor)
    {
        list[c->funder_count++] =
            (struct match_funder){.party = arena_text(&b->arena, bytes_text(party)),
                                  .advance = advance_of(b, json_string_value(successor))};
    }
    c->funders = list;
    /* With only office and city, their money waits for a decision. */
    c->matches_advances = funders.any_admitted;
    funders_done(&funders);
    return e;
}

static err take_advance(struct bank_tables *b, void *by_ref, const json_t *key, const json_t *row)
{
    (void)b;
    json_object_set(by_ref, json_string_value(json_array_get(key, 0)),
                    json_object_get(row, "funder"));
    return err_ok();
}

static bool has_funding(const struct bank_tables *b)
{
    for (size_t i = 0; i < b->booking_count; i++) {
        if (strcmp(b->bookings[i].who, BANK_FUNDING) == 0) {
            return true;
        }
    }
    return false;
}

err bank_advances_name_bookings(struct bank_tables *b)
{
    if (!funders_are_recorded(&b->law) || !has_funding(b)) {
        return err_ok();
    }
    json_auto_t *by_ref = json_object();
    const err e = bank_tables_each_row(b, "advance", take_advance, by_ref);
    for (size_t i = 0; i < b->booking_count; i++) {
        const char *funder = json_get_text_or_null(by_ref, b->bookings[i].ref);
        if (funder != NULL) {
            b->bookings[i].who = advance_of(b, funder);
        }
    }
    return e;
}
