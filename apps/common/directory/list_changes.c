#include "apps/common/directory/list_changes.h"

#include <stdio.h>

#include "apps/common/directory/commitment.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { WARNINGS_MAX = 50, WARNING_PARTIES_MAX = 5, WARNING_BYTES_MAX = 4096 };

/* In the order of the report, so that many harmless changes cannot hide a changed account. */
enum rank { RANK_CHANGED_ACCOUNT, RANK_NEW_ACCOUNT, RANK_OTHER, RANKS };

static bool has_account(const struct person *p)
{
    return p != NULL && p->cells[PEOPLE_IBAN][0] != '\0';
}

static const char *shown_value(const struct person *p, enum people_column column,
                               char ret[COMMITTED_VALUE_SIZE])
{
    return p == NULL || p->cells[column][0] == '\0' ? "" : committed_value(p, column, ret);
}

static json_t *changed_fields(const struct person *before, const struct person *after)
{
    char texts[2][COMMITTED_VALUE_SIZE];
    json_t *fields = json_array();
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        const char *was = shown_value(before, c, texts[0]);
        const char *is = shown_value(after, c, texts[1]);
        if (strcmp(was, is) != 0) {
            json_array_append_new(fields, json_pack("{ss so so}", "field", people_column_name(c),
                                                    "old", show_text(bytes_text(was)), "new",
                                                    show_text(bytes_text(is))));
        }
    }
    return fields;
}

static enum rank rank_of(const struct person *before, const struct person *after)
{
    if (has_account(after) && !has_account(before)) {
        return RANK_NEW_ACCOUNT;
    }
    return has_account(after) && !committed_account_equal(before, after) ? RANK_CHANGED_ACCOUNT
                                                                         : RANK_OTHER;
}

static bool loses_only_mandate(const struct person *before, const struct person *after)
{
    if (!has_account(before) || !has_account(after) || before->cells[PEOPLE_MANDATE][0] == '\0' ||
        after->cells[PEOPLE_MANDATE][0] != '\0') {
        return false;
    }
    struct person with_mandate = *after;
    with_mandate.cells[PEOPLE_MANDATE] = before->cells[PEOPLE_MANDATE];
    with_mandate.cells[PEOPLE_SIGNED] = before->cells[PEOPLE_SIGNED];
    return committed_account_equal(before, &with_mandate);
}

json_t *list_changes_item(const struct person *before, const struct person *after)
{
    const struct person *p = after != NULL ? after : before;
    const char *kind = after == NULL ? "removed" : "changed";
    require(p != NULL);
    return json_pack("{ss so ss sb so* so}", "party", p->cells[PEOPLE_PARTY], "name",
                     show_text(bytes_text(p->cells[PEOPLE_NAME])), "kind",
                     before == NULL ? "added" : kind, "account",
                     rank_of(before, after) != RANK_OTHER, "mandate_removed",
                     loses_only_mandate(before, after) ? json_true() : NULL, "fields",
                     changed_fields(before, after));
}

void list_changes_mark_lost(json_t *item, bool changes_account)
{
    json_object_set_new(item, "lost", json_true());
    json_object_del(item, "mandate_removed");
    json_object_set_new(item, "account", json_boolean(changes_account));
}

/* `lost` is her value in the argument of list_changes_find, or NULL. */
static void add_item(json_t *ranked[RANKS], const struct person *before, const struct person *after,
                     const json_t *lost)
{
    const enum rank if_lost = json_is_true(lost) ? RANK_CHANGED_ACCOUNT : RANK_OTHER;
    json_t *items = ranked[lost != NULL ? if_lost : rank_of(before, after)];
    if (json_array_size(items) >= LIST_CHANGES_SHOWN_MAX) {
        return;
    }
    json_t *item = list_changes_item(before, after);
    if (lost != NULL) {
        list_changes_mark_lost(item, json_is_true(lost));
    }
    json_array_append_new(items, item);
}

/* Frees the parts. */
static json_t *concatenate(json_t *ranked[RANKS])
{
    json_t *items = json_array();
    for (enum rank rank = 0; rank < RANKS; rank++) {
        const size_t room = LIST_CHANGES_SHOWN_MAX - json_array_size(items);
        for (size_t i = 0; i < json_array_size(ranked[rank]) && i < room; i++) {
            json_array_append(items, json_array_get(ranked[rank], i));
        }
        json_decref(ranked[rank]);
    }
    return items;
}

struct list_changes list_changes_find(const struct people *before, const struct people *after,
                                      const json_t *lost)
{
    if (before->count == 0) {
        return (struct list_changes){.added = after->count, .items = json_array()};
    }
    struct list_changes changes = {0};
    json_t *ranked[RANKS] = {json_array(), json_array(), json_array()};
    for (size_t i = 0; i < before->count; i++) {
        const struct person *was = &before->list[i];
        const struct person *is = people_find(after, was->cells[PEOPLE_PARTY]);
        const json_t *her_loss = json_object_get(lost, was->cells[PEOPLE_PARTY]);
        changes.accounts_before += has_account(was);
        changes.accounts_lost += has_account(was) && !has_account(is);
        if (is == NULL) {
            changes.removed++;
            add_item(ranked, was, NULL, her_loss);
        } else if (her_loss != NULL || !committed_row_equal(was, is)) {
            changes.changed++;
            add_item(ranked, was, is, her_loss);
        }
    }
    for (size_t i = 0; i < after->count; i++) {
        const struct person *is = &after->list[i];
        if (people_find(before, is->cells[PEOPLE_PARTY]) == NULL) {
            changes.added++;
            add_item(ranked, NULL, is, NULL);
        }
    }
    changes.items = concatenate(ranked);
    return changes;
}

/* Quoted and on one line, so that a cell cannot imitate the report. */
static void print_quoted(const json_t *object, const char *key, const char *after)
{
    json_dumpf(json_object_get(object, key), stdout, JSON_ENCODE_ANY);
    fputs(after, stdout);
}

static bool has_new_account(const json_t *item)
{
    return json_get_bool(item, "account") && json_object_get(item, "mandate_removed") == NULL;
}

const char *list_changes_waiting(const json_t *items)
{
    for (size_t i = 0; i < json_array_size(items); i++) {
        if (has_new_account(json_array_get(items, i))) {
            return "New bank details wait for confirmation";
        }
    }
    return json_get_bool(json_array_get(items, 0), "account")
               ? "Without a mandate, direct debits end at once; transfers wait for confirmation"
               : NULL;
}

void list_changes_print(const json_t *items)
{
    JSON_EACH (item, items) {
        const json_t *fields = json_object_get(item, "fields");
        const bool account = json_get_bool(item, "account");
        printf("%s %s ", json_get_text_or_null(item, "kind"), json_get_text_or_null(item, "party"));
        const char *other = account ? ": mandate removed\n" : "\n";
        print_quoted(item, "name", has_new_account(item) ? ": new bank details\n" : other);
        if (json_get_bool(item, "lost")) {
            puts(
                "  compared with her last known row; this discards a change made after the backup");
        }
        JSON_EACH (field, fields) {
            printf("  %-8s ", json_get_text_or_null(field, "field"));
            print_quoted(field, "old", " -> ");
            print_quoted(field, "new", "\n");
        }
    }
}

/* ---- shared accounts ---- */

json_t *shared_accounts_find(const struct people *people)
{
    char iban[COMMITTED_VALUE_SIZE];
    json_t *shared = json_array();
    struct map last_holder;
    struct map groups;
    map_init(&last_holder, 0, 0);
    map_init(&groups, 0, 0);
    for (size_t i = 0; i < people->count; i++) {
        struct person *p = &people->list[i];
        const struct bytes key = bytes_text(committed_value(p, PEOPLE_IBAN, iban));
        const struct person *other = key.size == 0 ? NULL : map_put(&last_holder, key, p);
        json_t *parties = other == NULL ? NULL : map_get(&groups, key);
        if (other != NULL && parties == NULL) {
            parties = json_array();
            json_array_append_new(parties, json_string(other->cells[PEOPLE_PARTY]));
            json_array_append_new(shared, json_pack("{ss so}", "iban", iban, "parties", parties));
            (void)map_put(&groups, key, parties);
        }
        if (parties != NULL) {
            json_array_append_new(parties, json_string(p->cells[PEOPLE_PARTY]));
        }
    }
    map_done(&last_holder);
    map_done(&groups);
    return shared;
}

void shared_accounts_warn(const json_t *shared)
{
    const size_t count = json_array_size(shared);
    for (size_t i = 0; i < count && i < WARNINGS_MAX; i++) {
        const json_t *group = json_array_get(shared, i);
        const json_t *parties = json_object_get(group, "parties");
        SCOPED(buf) names = buf_empty(WARNING_BYTES_MAX);
        for (size_t k = 0; k < json_array_size(parties) && k <= WARNING_PARTIES_MAX; k++) {
            const char *party = json_string_value(json_array_get(parties, k));
            buf_printf(&names, "%s%s", k == 0 ? "" : ", ", k < WARNING_PARTIES_MAX ? party : "...");
        }
        report_warning("%zu people share the account %s: %.*s", json_array_size(parties),
                       json_get_text_or_null(group, "iban"), (int)names.size,
                       (const char *)names.data);
    }
    if (count > WARNINGS_MAX) {
        report_warning("%zu more accounts are shared; --json lists them", count - WARNINGS_MAX);
    }
}
