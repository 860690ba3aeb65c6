#include "apps/common/directory/lost_change.h"

#include "base/require.h"

bool lost_change_exists(const struct list_in_force *list, const char *party)
{
    return registry_entries_listed(&list->entries, party) != NULL &&
           in_force_row(list, index_versions(list->stored.index, party)) == NULL;
}

static const struct registry_entry *entry_of(const struct list_in_force *list, const char *party)
{
    const struct registry_entry *entry = registry_entries_listed(&list->entries, party);
    require(entry != NULL);
    return entry;
}

/* An attempt to enter the lost values again may have left an unsigned version. */
static bool was_signed(const struct list_in_force *list, const struct index_row *row)
{
    return !row->abandoned && row->edition <= in_force_edition(list);
}

const struct index_row *lost_change_last_row(const struct list_in_force *list,
                                             struct index_versions versions)
{
    for (size_t i = 0; i < versions.count; i++) {
        if (was_signed(list, &versions.rows[i])) {
            return versions.rows + i;
        }
    }
    return NULL;
}

static bool has_signed_account(const struct list_in_force *list, const struct person *p,
                               const uint8_t salt[SALT_BYTES])
{
    const struct commitment c = commitment_of(list->stored.law->name, p, salt);
    return strcmp(c.account, entry_of(list, p->cells[PEOPLE_PARTY])->commitment.account) == 0;
}

bool lost_change_keeps_account(const struct list_in_force *list, const struct person *p)
{
    static const uint8_t NO_SALT[SALT_BYTES] = {0};
    const struct index_versions versions =
        index_versions(list->stored.index, p->cells[PEOPLE_PARTY]);
    return has_signed_account(list, p, versions.count == 0 ? NO_SALT : versions.rows[0].salt);
}

bool lost_change_reverts_account(const struct list_in_force *list, const struct person *p)
{
    const struct index_versions versions =
        index_versions(list->stored.index, p->cells[PEOPLE_PARTY]);
    const struct index_row *last = lost_change_last_row(list, versions);
    if (last == NULL || p->cells[PEOPLE_IBAN][0] == '\0' ||
        has_signed_account(list, &last->person, last->salt) ||
        has_signed_account(list, p, last->salt)) {
        return false;
    }
    for (const struct index_row *row = last; row < versions.rows + versions.count; row++) {
        if (was_signed(list, row) && committed_value_equal(&row->person, p, PEOPLE_IBAN)) {
            return true;
        }
    }
    return false;
}

json_t *lost_change_json(const struct list_in_force *list, const char *party)
{
    char day[CIVIL_DATE_TEXT_MAX];
    const struct registry_entry *entry = entry_of(list, party);
    const struct index_row *last =
        lost_change_last_row(list, index_versions(list->stored.index, party));
    const bool of_account = last != NULL && !has_signed_account(list, &last->person, last->salt);
    const bool has_day = of_account || entry->commitment.account[0] != '\0';
    const char *concerns = of_account ? "account" : "details";
    const char *what = of_account ? "it concerns her account" : "it does not concern her account";
    civil_day_print(registry_day(list->stored.law, entry->status.changed_s), day);
    json_t *text =
        json_sprintf("a change made after the backup is lost; %s%s%s. Enter it again "
                     "with `concordat directory edit`, or store a list that has it",
                     last == NULL ? "it added her" : what,
                     has_day ? "; the account last changed on " : "", has_day ? day : "");
    return json_pack("{ss ss* so}", "concerns", last == NULL ? "all" : concerns, "account_changed",
                     has_day ? day : NULL, "text", text);
}
