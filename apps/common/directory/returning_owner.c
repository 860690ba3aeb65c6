#include "apps/common/directory/returning_owner.h"

#include <stdio.h>
#include <sys/stat.h>

#include "apps/common/directory/office_term.h"
#include "cli/common/command.h"
#include "input/figures.h"

/* 0 if she has no file here. */
static int64_t stored_ns(const struct list_in_force *list, const char *owner)
{
    char name[NAME_MAX + 1];
    char path[PATH_MAX];
    struct stat file;
    snprintf(name, sizeof name, "%s" FILE_SUFFIX, owner);
    if (!folder_find(list->stored.folder, name, path) || stat(path, &file) != 0) {
        return 0;
    }
    return (file.st_mtim.tv_sec * (int64_t)NS_PER_S) + file.st_mtim.tv_nsec;
}

/* The list's owner may be a predecessor, who had returned before she handed it on. */
static int32_t returned_after(const struct list_in_force *list, const char *other)
{
    return office_term_resumed(list->stored.law, list->line.parties[0], list->stored.owner, other);
}

/* Whether the owner has not stored her list since she took the office back from the other. */
static bool is_of_term_before(const struct list_in_force *list, const char *other)
{
    const int64_t own_ns = stored_ns(list, list->stored.owner);
    return own_ns != 0 &&
           registry_day(list->stored.law, own_ns / (int64_t)NS_PER_S) < returned_after(list, other);
}

/* The latest of those who have kept the list in the meantime, or NULL. */
static const char *find_keeper(const struct list_in_force *list)
{
    const struct succession *line = &list->line;
    const int64_t own_ns = stored_ns(list, list->stored.owner);
    for (size_t i = 1; i < line->count && own_ns != 0; i++) {
        const char *other = line->parties[i];
        const bool has_registered = succession_has(&list->registration.interim, other);
        if (!has_registered && returned_after(list, other) == NO_DAY) {
            continue;
        }
        const int64_t other_ns = stored_ns(list, other);
        if (other_ns > own_ns ||
            (is_of_term_before(list, other) && (has_registered || other_ns != 0))) {
            return other;
        }
    }
    return NULL;
}

err returning_owner_check(const struct list_in_force *list)
{
    const char *keeper = find_keeper(list);
    if (keeper != NULL) {
        return err_fail(&list->stored.law->session->why, ERR_CONFLICT,
                        "%s has kept the people list since %s last stored it; get the list of %s, "
                        "and store it as yours with `concordat directory store`",
                        keeper, list->stored.owner, keeper);
    }
    for (size_t i = 1; i < list->line.count; i++) {
        if (is_of_term_before(list, list->line.parties[i])) {
            return err_fail(&list->stored.law->session->why, ERR_CONFLICT,
                            "this people list is from an earlier term of %s; ask %s for changed "
                            "accounts, and store the list again with `concordat directory store`",
                            list->stored.owner, list->line.parties[i]);
        }
    }
    return err_ok();
}

static err find_reverted_in(struct stored_list *kept, const struct people *before,
                            const struct people *next, json_t *parties, struct findings *f)
{
    TRY(stored_list_open(kept));
    const err e = stored_list_refresh(kept);
    if (err_is(e, ERR_INVALID)) { /* she cannot repair it, and must store before anything else */
        report_warning("%s has errors, so this list may have accounts that it has replaced; "
                       "ask %s for changed accounts",
                       kept->path, kept->owner);
    } else {
        TRY(e);
    }
    for (const struct person *p = next->list; p < next->list + next->count; p++) {
        const char *party = p->cells[PEOPLE_PARTY];
        const struct person *was = people_find(before, party);
        const struct index_row *later = index_listed(index_versions(kept->index, party));
        if (was != NULL && later != NULL && p->cells[PEOPLE_IBAN][0] != '\0' &&
            committed_value_equal(p, was, PEOPLE_IBAN) &&
            !committed_value_equal(p, &later->person, PEOPLE_IBAN)) {
            json_array_append_new(parties, json_string(party));
            find_warning(f, &p->at, bytes_of(NULL, 0),
                         "%s has changed the account of %s, and this row has the older one",
                         kept->owner, party);
        }
    }
    return stored_list_status(kept);
}

err returning_owner_find_reverted(const struct list_in_force *list, const struct people *before,
                                  const struct people *next, json_t *parties, struct findings *f)
{
    const char *keeper = find_keeper(list);
    if (keeper == NULL || next->count == 0) {
        return err_ok();
    }
    struct stored_list kept = {.law = list->stored.law,
                               .folder = list->stored.folder,
                               .owner = keeper,
                               .header = header_naming(list->stored.law, keeper)};
    const err e = find_reverted_in(&kept, before, next, parties, f);
    stored_list_close(&kept);
    return e;
}
