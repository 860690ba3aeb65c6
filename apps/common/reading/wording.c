/* Names, phrases and values in the reader's words. */
#include "apps/common/reading/parts.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/i18n.h"
#include "input/json_access.h"
#include "input/plain_text.h"
#include "rules/explain/placeholders.h"

READING_ROWS(CATALOG_DEFINE)

/* The longest first. */
static const struct time_unit {
    const char *name;
    int64_t seconds; /* 0: a duration is not given in it */
    const struct translation *one, *several;
} TIME_UNITS[] = {
    {"years", 0, SCHEDULE_ONE_YEAR, SCHEDULE_YEARS},
    {"months", 0, READING_MONTH, READING_MONTHS},
    {"weeks", 0, READING_WEEK, READING_WEEKS},
    {"days", 86400, READING_DAY, READING_DAYS},
    {"hours", 3600, READING_HOUR, READING_HOURS},
    {"minutes", 60, READING_MINUTE, READING_MINUTES},
    {"seconds", 1, READING_SECOND, READING_SECONDS},
};

enum { TIME_UNIT_COUNT = sizeof TIME_UNITS / sizeof *TIME_UNITS };

void reading_add_once(json_t *texts, const char *text)
{
    for (size_t i = 0; i < json_array_size(texts); i++) {
        if (strcmp(json_string_value(json_array_get(texts, i)), text) == 0) {
            return;
        }
    }
    json_array_append_new(texts, json_string(text));
}

const char *reading_phrase(const struct reading_subject *c, struct bytes source)
{
    return labels_phrase_filled(&c->labels, c->locale, source, c->program, c->day);
}

static const char *find_label(const struct reading_subject *c, const char *group, struct bytes name)
{
    return labels_find(&c->labels, c->locale,
                       arena_printf(c->locale->arena, "%s.%.*s", group, BYTES_ARG(name)));
}

const char *reading_label(const struct reading_subject *c, const char *group, struct bytes name)
{
    const char *label = find_label(c, group, name);
    char *words = arena_text(c->locale->arena, name);
    for (char *at = strchr(words, '_'); at != NULL; at = strchr(at, '_')) {
        *at = ' ';
    }
    words[0] = (char)toupper((unsigned char)words[0]);
    return label != NULL ? label : words;
}

const char *reading_count(const struct locale *locale, int64_t count, const char *unit)
{
    const char *number = locale_number(locale, count, 0, 0);
    /* In `hours_per_4_weeks` and `visits_in_30_days`, the period is not what is counted. */
    const char *per = strstr(unit, "_per_");
    const size_t size = per == NULL ? strcspn(unit, "0123456789") : (size_t)(per - unit);
    const char *words = arena_printf(locale->arena, "_%.*s_", (int)size, unit);
    for (const struct time_unit *u = TIME_UNITS; u < TIME_UNITS + TIME_UNIT_COUNT; u++) {
        if (strstr(words, arena_printf(locale->arena, "_%s_", u->name)) != NULL) {
            return SAID(locale, count == 1 ? u->one : u->several, number);
        }
    }
    return number;
}

/* "604800s" is 7 days. One with a fraction of a second stays as it is. */
static const char *duration_text(const struct locale *locale, const char *canonical)
{
    char *end = NULL;
    const long long seconds = strtoll(canonical, &end, 10);
    for (const struct time_unit *u = TIME_UNITS; u < TIME_UNITS + TIME_UNIT_COUNT; u++) {
        if (strcmp(end, "s") == 0 && u->seconds > 0 && seconds % u->seconds == 0) {
            return reading_count(locale, seconds / u->seconds, u->name);
        }
    }
    return canonical;
}

const char *reading_amount(const struct locale *locale, const char *canonical)
{
    struct arena *a = locale->arena;
    struct buf shortened;
    buf_init_in(&shortened, a, strlen(canonical) + 1);
    if (!rules_put_short_amount(bytes_text(canonical), RULES_ENGLISH, &shortened)) {
        return canonical;
    }
    const char *text = reader_amount(&(struct reader){locale->language, a}, buf_bytes(&shortened));
    const char *unit = strchr(text, ' ') + 1;
    const char *number = arena_text(a, bytes_of(text, (size_t)(unit - text) - 1));
    if (strcmp(unit, "EUR") == 0) {
        return locale_euros(locale, number);
    }
    return strncmp(unit, "EUR/", 4) == 0 ? arena_printf(a, "%s €%s", number, unit + 3)
                                         : arena_printf(a, "%s %s", number, locale_unit(unit));
}

static const char *choice_text(const struct reading_subject *c, struct bytes name, const char *word)
{
    const char *group = arena_printf(c->locale->arena, "choice.%.*s", BYTES_ARG(name));
    const char *label = find_label(c, group, bytes_text(word));
    if (label == NULL) {
        label = find_label(c, "choice", bytes_text(word));
    }
    return label != NULL ? label : word;
}

/* A template lists the words of a choice in a term: "land | waste". */
static const char *words_in(const struct reading_subject *c, struct bytes name, const char *text)
{
    struct arena *a = c->locale->arena;
    const char *list = "";
    for (const char *bar = strstr(text, " | "); bar != NULL; bar = strstr(text, " | ")) {
        const char *word = arena_text(a, bytes_of(text, (size_t)(bar - text)));
        list = arena_printf(a, "%s%s, ", list, choice_text(c, name, word));
        text = bar + 3;
    }
    return list[0] == '\0' ? text : arena_printf(a, "%s%s", list, choice_text(c, name, text));
}

static const char *string_text(const struct reading_subject *c, struct bytes name,
                               const struct type *type, const char *text)
{
    int32_t day = 0;
    if (type->kind == TYPE_AMOUNT || type->kind == TYPE_RATIO) {
        return reading_amount(c->locale, text);
    }
    if (type->kind == TYPE_DURATION) {
        return duration_text(c->locale, text);
    }
    if ((type->kind == TYPE_DATE || type->kind == TYPE_TIMESTAMP) && strlen(text) >= 10 &&
        rules_day_parse(bytes_of(text, 10), &day)) {
        return type->kind == TYPE_DATE ? locale_day(c->locale, day)
                                       : arena_printf(c->locale->arena, "%s, %.5s UTC",
                                                      locale_day(c->locale, day), text + 11);
    }
    if (text[0] == '\0') {
        return locale_word(c->locale, READING_EMPTY);
    }
    return plain_text(c->locale->arena,
                      type->word_count > 0 ? choice_text(c, name, text) : words_in(c, name, text));
}

const char *reading_value(const struct reading_subject *c, struct bytes name,
                          const struct type *type, const json_t *value)
{
    if (json_is_boolean(value)) {
        return locale_word(c->locale, json_is_true(value) ? READING_YES : READING_NO);
    }
    if (json_is_integer(value)) {
        return reading_count(c->locale, json_integer_value(value),
                             arena_text(c->locale->arena, name));
    }
    if (json_is_string(value)) {
        return string_text(c, name, type, json_string_value(value));
    }
    SCOPED_FREE char *dumped = json_dumps(value, JSON_ENCODE_ANY);
    const char *text = plain_text(c->locale->arena, dumped == NULL ? "" : dumped);
    return text;
}
