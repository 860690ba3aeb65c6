/* Puts a retention schedule into words. */
#include "apps/common/schedule/schedule.h"

#include "apps/common/schedule/schedule_catalog.h"
#include "input/json_access.h"

SCHEDULE_ROWS(CATALOG_DECLARE)
SCHEDULE_ROWS(CATALOG_DEFINE)

#define WORD(d, w) locale_word(&(d)->locale, w)
#define WORDS(d, w, ...) SAID(&(d)->locale, w, __VA_ARGS__)

static const char *number_of(const struct document *d, const json_t *object, const char *key)
{
    const json_t *value = json_object_get(object, key);
    return json_is_integer(value) ? locale_digits(d->locale.arena, json_integer_value(value), 0, 0)
                                  : NULL;
}

static const char *date_of(const struct document *d, const json_t *object, const char *key)
{
    const char *text = json_get_text_or_null(object, key);
    int32_t day = 0;
    return text != NULL && rules_day_parse(bytes_text(text), &day) ? locale_day(&d->locale, day)
                                                                   : NULL;
}

static const char *join(const struct document *d, const char *list, const char *separator,
                        const char *item)
{
    return arena_printf(d->locale.arena, "%s%s%s", list, list[0] == '\0' ? "" : separator, item);
}

static const char *list_of(const struct document *d, const json_t *object, const char *key)
{
    const json_t *items = json_object_get(object, key);
    const char *list = "";
    for (size_t i = 0; i < json_array_size(items); i++) {
        list = join(d, list, ", ", json_string_value(json_array_get(items, i)));
    }
    return list;
}

/* ---- a contract ---- */

static const char *period_text(const struct document *d, const json_t *period)
{
    const char *years = number_of(d, period, "years");
    if (years == NULL) {
        return WORD(d, SCHEDULE_NOT_STATED);
    }
    return strcmp(years, "1") == 0 ? WORD(d, SCHEDULE_ONE_YEAR) : WORDS(d, SCHEDULE_YEARS, years);
}

static void add_periods(struct document *d, const json_t *contract)
{
    const json_t *kinds = json_object_get(contract, "kinds");
    const bool is_hidden = json_get_bool(contract, "floors_hidden");
    document_table(d, "lll");
    DOCUMENT_ROW(d, STYLE_HEADING, WORD(d, SCHEDULE_DATA), WORD(d, SCHEDULE_PERIOD),
                 WORD(d, SCHEDULE_FLOOR));
    JSON_EACH (kind, kinds) {
        const json_t *changes = json_object_get(kind, "changes");
        const char *period = period_text(d, kind);
        const char *floor = date_of(d, kind, "floor");
        JSON_EACH (change, changes) {
            period =
                join(d, period, "\n",
                     WORDS(d, SCHEDULE_CHANGE, date_of(d, change, "from"), period_text(d, change)));
        }
        DOCUMENT_ROW(
            d, STYLE_NORMAL, json_get_text_or_null(kind, "label"), period,
            floor != NULL ? floor : WORD(d, is_hidden ? SCHEDULE_FLOOR_HIDDEN : SCHEDULE_NO_FLOOR));
    }
}

static const char *label_of_kind(const json_t *contract, const char *name)
{
    const json_t *kinds = json_object_get(contract, "kinds");
    for (size_t i = 0; name != NULL && i < json_array_size(kinds); i++) {
        if (strcmp(json_get_text_or_null(json_array_get(kinds, i), "kind"), name) == 0) {
            return json_get_text_or_null(json_array_get(kinds, i), "label");
        }
    }
    return NULL;
}

static const char *verdict(const struct document *d, const json_t *contract, const json_t *table)
{
    const char *fate = json_get_text_or_null(table, "fate");
    const json_t *first = json_array_get(json_object_get(table, "removed_by"), 0);
    if (strcmp(fate, "expires") == 0) {
        const char *label = label_of_kind(contract, json_get_text_or_null(first, "kind"));
        return label != NULL ? WORDS(d, SCHEDULE_EXPIRES_AS, label) : WORD(d, SCHEDULE_EXPIRES);
    }
    if (json_get_text_or_null(table, "kept_forever") != NULL) {
        return WORDS(d, SCHEDULE_FOREVER, json_get_text_or_null(table, "kept_forever"));
    }
    if (json_get_text_or_null(table, "kept_until") != NULL) {
        return WORDS(d, SCHEDULE_UNTIL, json_get_text_or_null(table, "kept_until"));
    }
    return WORD(d, first != NULL ? SCHEDULE_REMOVED : SCHEDULE_STAYS);
}

static void add_table(struct document *d, const json_t *contract, const json_t *table)
{
    const json_t *removers = json_object_get(table, "removed_by");
    const char *end = verdict(d, contract, table);
    /* An event may correct a permanent table, but that is no time limit. */
    const size_t count =
        json_get_text_or_null(table, "kept_forever") != NULL ? 0 : json_array_size(removers);
    for (size_t i = 0; i < count; i++) {
        const json_t *r = json_array_get(removers, i);
        end = join(d, end, "\n",
                   json_get_text_or_null(r, "title") == NULL
                       ? WORDS(d, SCHEDULE_EVENT, json_get_text_or_null(r, "event"))
                       : WORDS(d, SCHEDULE_CLAUSE, json_get_text_or_null(r, "clause"),
                               json_get_text_or_null(r, "title")));
        if (json_get_text_or_null(r, "period_starts") != NULL) {
            end = join(d, end, "\n",
                       WORDS(d, SCHEDULE_STARTS, json_get_text_or_null(r, "period_starts")));
        }
    }
    const bool names_parties = json_get_bool(table, "names_parties");
    DOCUMENT_ROW(d, STYLE_NORMAL, json_get_text_or_null(table, "table"),
                 WORD(d, names_parties ? SCHEDULE_YES : SCHEDULE_NO), end);
}

static void add_tables(struct document *d, const json_t *contract)
{
    const json_t *tables = json_object_get(contract, "tables");
    const char *cursors = "";
    if (json_array_size(tables) == 0) {
        document_text(d, STYLE_NORMAL, WORD(d, SCHEDULE_NO_TABLES));
        return;
    }
    document_table(d, "lll");
    DOCUMENT_ROW(d, STYLE_HEADING, WORD(d, SCHEDULE_TABLE), WORD(d, SCHEDULE_NAMES_PARTIES),
                 WORD(d, SCHEDULE_DELETION));
    JSON_EACH (table, tables) {
        if (strcmp(json_get_text_or_null(table, "fate"), "cursor") == 0) {
            cursors = join(d, cursors, ", ", json_get_text_or_null(table, "table"));
        } else {
            add_table(d, contract, table);
        }
    }
    document_text(d, STYLE_SMALL, cursors[0] == '\0' ? "" : WORDS(d, SCHEDULE_CURSORS, cursors));
}

static void add_contract(struct document *d, const json_t *contract)
{
    const char *name = json_get_text_or_null(contract, "contract");
    const char *title = json_get_text_or_null(contract, "title");
    const char *holds = json_get_text_or_null(contract, "register");
    const char *deciders = list_of(d, contract, "deciders");
    const char *kept_before = date_of(d, contract, "kept_before");
    document_text(d, STYLE_HEADING, title == NULL ? name : WORDS(d, LABEL_PAIR, name, title));
    document_text(d, STYLE_SMALL,
                  WORDS(d, SCHEDULE_VERSION, number_of(d, contract, "version"),
                        date_of(d, contract, "effective"),
                        json_get_text_or_null(contract, "hash")));
    if (json_array_size(json_object_get(contract, "kinds")) == 0) {
        document_text(d, STYLE_NORMAL, WORD(d, SCHEDULE_NO_RETENTION));
    } else {
        document_text(d, STYLE_NORMAL,
                      join(d, deciders[0] == '\0' ? "" : WORDS(d, SCHEDULE_DECIDERS, deciders), " ",
                           holds != NULL ? WORDS(d, SCHEDULE_REGISTER, holds)
                                         : WORD(d, SCHEDULE_NO_REGISTER)));
        document_text(d, STYLE_NOTICE,
                      kept_before == NULL ? "" : WORDS(d, SCHEDULE_KEPT_BEFORE, kept_before));
        add_periods(d, contract);
    }
    add_tables(d, contract);
}

/* ---- the ledger ---- */

static void add_ledger(struct document *d, const json_t *schedule)
{
    static const struct translation *const ROWS[][2] = {
        {SCHEDULE_PARTIES, SCHEDULE_PARTIES_END}, {SCHEDULE_ACCOUNTS, SCHEDULE_ACCOUNTS_END},
        {SCHEDULE_LOG, SCHEDULE_LOG_END},         {SCHEDULE_LISTS, SCHEDULE_LISTS_END},
        {SCHEDULE_ARCHIVE, SCHEDULE_ARCHIVE_END}, {SCHEDULE_HELD_FILES, SCHEDULE_HELD_FILES_END},
        {SCHEDULE_OUTBOX, SCHEDULE_OUTBOX_END},   {SCHEDULE_MIRRORS, SCHEDULE_MIRRORS_END},
        {SCHEDULE_BACKUPS, SCHEDULE_BACKUPS_END}};
    const char *days = number_of(d, schedule, "history_days");
    document_text(d, STYLE_HEADING, WORD(d, SCHEDULE_OTHER_DATA));
    document_table(d, "ll");
    DOCUMENT_ROW(d, STYLE_HEADING, WORD(d, SCHEDULE_DATA), WORD(d, SCHEDULE_DELETION));
    DOCUMENT_ROW(d, STYLE_NORMAL, WORD(d, SCHEDULE_HISTORY),
                 days != NULL ? WORDS(d, SCHEDULE_HISTORY_END, days)
                              : WORD(d, SCHEDULE_HISTORY_STAYS));
    for (size_t i = 0; i < sizeof ROWS / sizeof *ROWS; i++) {
        DOCUMENT_ROW(d, STYLE_NORMAL, WORD(d, ROWS[i][0]), WORD(d, ROWS[i][1]));
    }
    document_text(d, STYLE_SMALL, WORD(d, SCHEDULE_LOCAL_SETTINGS));
}

static void add_total(struct document *d, const json_t *schedule)
{
    const char *days = number_of(d, schedule, "history_days");
    const char *unlimited = list_of(d, schedule, "names_without_period");
    const json_t *years = json_object_get(schedule, "longest_years");
    document_text(d, STYLE_HEADING, WORD(d, SCHEDULE_TOTAL));
    if (days == NULL) {
        document_text(d, STYLE_NOTICE, WORD(d, SCHEDULE_TOTAL_NEVER));
    } else if (json_is_null(years)) {
        document_text(d, STYLE_NORMAL, WORDS(d, SCHEDULE_TOTAL_HISTORY, days));
    } else {
        const json_int_t history = json_get_int(schedule, "history_days");
        /* In tenths of a year, rounded up. */
        const int128 tenths =
            ((int128)json_integer_value(years) * 10) + (((history * 40) + 1460) / 1461);
        document_text(d, STYLE_NORMAL,
                      WORDS(d, SCHEDULE_TOTAL_TIME, locale_number(&d->locale, tenths, 1, 0),
                            number_of(d, schedule, "longest_years"), days));
    }
    document_text(d, STYLE_NORMAL, days == NULL ? "" : WORD(d, SCHEDULE_TOTAL_MORE));
    document_text(d, STYLE_NOTICE,
                  unlimited[0] == '\0' ? "" : WORDS(d, SCHEDULE_TOTAL_UNLIMITED, unlimited));
}

void schedule_document(const json_t *schedule, const struct locale *locale, const char *controller,
                       struct document *ret)
{
    const json_t *contracts = json_object_get(schedule, "contracts");
    document_init(ret, locale, &(struct contact){.name = controller}, &(struct contact){0});
    document_title(ret, WORD(ret, SCHEDULE_TITLE));
    document_fact(ret, WORD(ret, LABEL_DATE), date_of(ret, schedule, "date"));
    document_text(ret, STYLE_SMALL,
                  WORDS(ret, SCHEDULE_LEDGER, json_get_text_or_null(schedule, "ledger")));
    document_text(ret, STYLE_NORMAL, WORD(ret, SCHEDULE_INTRODUCTION));
    document_text(ret, STYLE_NORMAL, WORD(ret, SCHEDULE_METHOD));
    if (!json_get_bool(schedule, "all_contracts")) {
        document_text(ret, STYLE_NOTICE, WORD(ret, SCHEDULE_SELECTION));
    }
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        add_contract(ret, json_array_get(contracts, i));
    }
    add_ledger(ret, schedule);
    add_total(ret, schedule);
}
