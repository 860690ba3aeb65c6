#include "apps/care/caseload/numbering.h"

#include "apps/care/caseload/names.h"
#include "apps/common/bank/tables/funders.h"

err numbering_read(const struct law *care, const char *funder, struct arena *a,
                   struct numbering *ret)
{
    struct funders all = {0};
    const err e = funders_are_recorded(care) ? funders_read(care, &all) : err_ok();
    const char *today = funders_successor(&all, funder);
    const size_t size = json_object_size(all.successors) + 1;
    const char *party;
    const json_t *successor;
    *ret = (struct numbering){.funders = arena_new(a, size, sizeof(char *)),
                              .strangers = arena_new(a, size, sizeof(char *))};
    json_object_foreach(all.successors, party, successor)
    {
        const char *copy = arena_text(a, bytes_text(party));
        if (today != NULL &&
            bytes_equal(session_text(json_string_value(successor)), bytes_text(today))) {
            ret->funders[ret->count++] = copy;
        } else {
            ret->strangers[ret->stranger_count++] = copy;
        }
    }
    if (today == NULL) {
        ret->funders[ret->count++] = funder;
    } else if (strcmp(today, funder) != 0) {
        ret->successor = arena_text(a, bytes_text(today));
    }
    funders_done(&all);
    return e;
}

bool numbering_has(const struct numbering *n, const char *funder)
{
    for (size_t i = 0; i < n->count; i++) {
        if (strcmp(n->funders[i], funder) == 0) {
            return true;
        }
    }
    return false;
}

const char *numbering_text(const struct numbering *n, struct arena *a)
{
    const char *text = "";
    for (size_t i = 0; i < n->count; i++) {
        text = arena_printf(a, "%s%s%s", text, i > 0 ? ", " : "", n->funders[i]);
    }
    return text;
}

size_t numbering_find(const struct numbering *n, struct number_search *search, struct arena *a)
{
    size_t count = 0;
    for (size_t i = 0; i < n->count; i++) {
        const char *name = case_name(a, n->funders[i], search->subject, search->number);
        if (name != NULL && search->exists(search->ctx, search->subject, name)) {
            search->name = name;
            search->funder = n->funders[i];
            count++;
        }
    }
    return count;
}

static bool is_name(const void *wanted, enum case_subject subject, const char *name)
{
    (void)subject;
    return strcmp(wanted, name) == 0;
}

bool numbering_means(const struct numbering *n, enum case_subject subject, const char *number,
                     const char *name, struct arena *a)
{
    struct number_search search = {subject, bytes_text(number), is_name, name, NULL, NULL};
    return numbering_find(n, &search, a) > 0;
}

bool numbering_is_own(const struct numbering *n, enum case_subject subject, const char *name,
                      struct arena *a)
{
    const char *dot = strrchr(name, '.');
    if (dot == NULL || dot[1] == '\0') {
        return false;
    }
    const size_t letters = subject <= OF_CAREGIVER;
    return numbering_means(n, subject, dot + 1 + letters, name, a);
}

bool numbering_is_strange(const struct numbering *n, enum case_subject subject, const char *name,
                          struct arena *a)
{
    const struct numbering others = {.funders = n->strangers, .count = n->stranger_count};
    return numbering_is_own(&others, subject, name, a);
}
