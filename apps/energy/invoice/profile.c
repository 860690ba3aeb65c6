#include "apps/energy/invoice/profile.h"

const struct invoice_profile *profile_of_invoice(struct arena *a, const struct invoice *in)
{
    /* Not 384, which would replace the corrected invoice instead of adding to it. */
    static const struct invoice_profile EUROPEAN = {.quantity_decimals = KWH_DECIMALS,
                                                    .debit_note_code = "383"};
    static const struct invoice_profile *const NATIONAL[] = {&PROFILE_FRANCE, NULL};
    const char *country = invoice_country(a, in, &in->seller);
    for (size_t i = 0; NATIONAL[i] != NULL && !in->without_profile; i++) {
        if (strcmp(NATIONAL[i]->country, country) == 0) {
            return NATIONAL[i];
        }
    }
    return &EUROPEAN;
}

struct profile_notes profile_notes(const struct locale *locale, const struct invoice *in)
{
    const struct invoice_profile *profile = profile_of_invoice(locale->arena, in);
    const struct profile_notes none = {.count = 0};
    return profile->notes == NULL ? none : profile->notes(locale, in);
}

const char *profile_printed_notes(const struct locale *locale, const struct invoice *in)
{
    const struct profile_notes notes = profile_notes(locale, in);
    const char *lines = "";
    for (size_t i = 0; i < notes.count; i++) {
        if (notes.list[i].printed) {
            lines = arena_printf(locale->arena, "%s\n%s", lines, notes.list[i].text);
        }
    }
    return contact_join_lines(locale->arena, lines, " ");
}
