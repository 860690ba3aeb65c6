#include "apps/care/hours/names.h"

#include <ctype.h>
#include <strings.h>

#include "apps/care/caseload/names.h"
#include "base/scoped.h"

enum { SCRATCH_BYTES_MAX = 64 << 20 }; /* holds a cell, and its name for each funder */

static void add_funder(struct numbering *n, struct bytes party, struct arena *a)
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

struct numbering hours_names_of(const struct cases *c, const char *funder)
{
    struct numbering n = {.funders = arena_new(c->arena, c->holders.count + 1, sizeof(char *))};
    struct bytes party;
    void *holder = NULL;
    if (funder != NULL) {
        n.funders[n.count++] = funder;
        return n;
    }
    if (c->funder != NULL) {
        return c->numbering;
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
static const char *full_name(struct arena *a, enum case_subject subject, const char *text)
{
    char *name = arena_text(a, bytes_text(hours_names_in_full(text)));
    for (char *c = name; *c != '\0' && subject <= OF_CAREGIVER; c++) {
        *c = (char)tolower((unsigned char)*c);
    }
    return name;
}

static bool is_in_map(const void *known, enum case_subject subject, const char *name)
{
    (void)subject;
    return map_get(known, bytes_text(name)) != NULL;
}

size_t hours_names_find(const struct numbering *n, enum case_subject subject, const char *text,
                        const struct map *known, void **ret)
{
    struct number_search search = {subject, bytes_text(text), is_in_map, known, NULL, NULL};
    SCOPED(arena) a = arena_empty(SCRATCH_BYTES_MAX);
    *ret = map_get(known, bytes_text(full_name(&a, subject, text)));
    const size_t count = (*ret != NULL) + numbering_find(n, &search, &a);
    if (search.name != NULL) {
        *ret = map_get(known, bytes_text(search.name));
    }
    return count;
}

bool hours_names_is_caregiver(const struct numbering *n, const char *text, const char *party)
{
    SCOPED(arena) a = arena_empty(SCRATCH_BYTES_MAX);
    const bool is_same = strcmp(full_name(&a, OF_CAREGIVER, text), party) == 0 ||
                         numbering_means(n, OF_CAREGIVER, text, party, &a);
    return is_same;
}

bool hours_names_is_strange(const struct cases *c, enum case_subject subject, const char *text)
{
    SCOPED(arena) a = arena_empty(SCRATCH_BYTES_MAX);
    const bool is_strange =
        numbering_is_strange(&c->numbering, subject, full_name(&a, subject, text), &a);
    return is_strange;
}
