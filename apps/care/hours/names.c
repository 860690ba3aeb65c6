#include "apps/care/hours/names.h"

#include <ctype.h>
#include <strings.h>

#include "apps/care/caseload/names.h"

enum { SCRATCH_BYTES_MAX = 64 << 20 }; /* holds a cell, and its name for each funder */

static void add_funder(struct hours_names *n, struct bytes party, struct arena *a)
{
    const uint8_t *dot = memrchr(party.data, '.', party.size);
    if (dot == NULL) {
        return;
    }
    const struct bytes funder = bytes_of(party.data, (size_t)(dot - party.data));
    for (size_t i = 0; i < n->count; i++) {
        if (bytes_equal(bytes_text(n->funders[i]), funder)) {
            return;
        }
    }
    n->funders[n->count++] = arena_text(a, funder);
}

struct hours_names hours_names_of(const struct cases *c, const char *funder)
{
    struct hours_names n = {.funders = arena_new(c->arena, c->holders.count + 1, sizeof(char *))};
    struct bytes party;
    void *holder = NULL;
    if (funder != NULL || c->funder != NULL) {
        n.funders[n.count++] = funder != NULL ? funder : c->funder;
        return n;
    }
    for (size_t at = 0; map_next(&c->holders, &at, &party, &holder);) {
        add_funder(&n, party, c->arena);
    }
    return n;
}

const char *hours_names_in_full(const char *text)
{
    const size_t size = strlen(CASE_IN_FULL);
    return strncasecmp(text, CASE_IN_FULL, size) == 0 ? text + size + strspn(text + size, " ")
                                                      : text;
}

/* The text as a name of the ledger, whose parties are in lower case. */
static const char *full_name(struct arena *a, enum hours_name kind, const char *text)
{
    char *name = arena_text(a, bytes_text(hours_names_in_full(text)));
    for (char *c = name; *c != '\0' && kind <= HOURS_NAME_CAREGIVER; c++) {
        *c = (char)tolower((unsigned char)*c);
    }
    return name;
}

/* The text as a funder's number; NULL if it is none. */
static const char *numbered_name(struct arena *a, enum hours_name kind, const char *funder,
                                 const char *text)
{
    switch (kind) {
    case HOURS_NAME_CLIENT:
        return case_party(a, funder, 'c', bytes_text(text));
    case HOURS_NAME_CAREGIVER:
        return case_party(a, funder, 'z', bytes_text(text));
    case HOURS_NAME_AGREEMENT:
        return case_id(a, funder, bytes_text(text), CASE_AGREEMENT_ID_MAX);
    case HOURS_NAME_BUDGET:
        break;
    }
    return case_id(a, funder, bytes_text(text), CASE_BUDGET_ID_MAX);
}

size_t hours_names_find(const struct hours_names *n, enum hours_name kind, const char *text,
                        const struct map *known, void **ret)
{
    struct arena a;
    arena_init(&a, SCRATCH_BYTES_MAX);
    *ret = map_get(known, bytes_text(full_name(&a, kind, text)));
    size_t count = *ret != NULL;
    for (size_t i = 0; i < n->count; i++) {
        const char *name = numbered_name(&a, kind, n->funders[i], text);
        void *found = name == NULL ? NULL : map_get(known, bytes_text(name));
        if (found != NULL) {
            *ret = found;
            count++;
        }
    }
    arena_done(&a);
    return count;
}

bool hours_names_is_caregiver(const struct hours_names *n, const char *text, const char *party)
{
    struct arena a;
    arena_init(&a, SCRATCH_BYTES_MAX);
    bool is_same = strcmp(full_name(&a, HOURS_NAME_CAREGIVER, text), party) == 0;
    for (size_t i = 0; i < n->count && !is_same; i++) {
        const char *name = numbered_name(&a, HOURS_NAME_CAREGIVER, n->funders[i], text);
        is_same = name != NULL && strcmp(name, party) == 0;
    }
    arena_done(&a);
    return is_same;
}
