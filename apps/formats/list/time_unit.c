#include "apps/formats/list/time_unit.h"

#include <ctype.h>

#include "apps/formats/table/number.h"
#include "apps/formats/table/words.h"
#include "base/require.h"

static const struct {
    const char *name;
    int64_t seconds, months;
    const char *plurals, *short_forms;
    const char *singulars; /* "Day" is a unit only beside a number or in brackets */
    const char *endings;   /* of compounds: "Zorguren" */
} UNITS[TIME_UNCLEAR] = {
    [TIME_SECONDS] = {"seconds", 1, 0, "seconds sekunden secondes seconden", "sec secs sek",
                      "s second sekunde seconde", "sekunden"},
    [TIME_MINUTES] = {"minutes", 60, 0, "minutes minuten", "min mins mn minute minuut", "m mm",
                      "minuten"},
    [TIME_HOURS] = {"hours", 3600, 0, "hours stunden heures uren",
                    "h hh hr hrs hour std stunde heure uur uu", "u", "stunden uren"},
    [TIME_DAYS] = {"days", 86400, 0, "days tage tagen jours dagen", "", "d j day tag jour dag",
                   "werktage arbeitstage dagen"},
    [TIME_WEEKS] = {"weeks", 604800, 0, "weeks wochen semaines weken", "wks",
                    "wk week woche semaine", ""},
    [TIME_MONTHS] = {"months", 0, 1, "months monate monaten maanden", "mnd",
                     "month monat mois maand", ""},
    [TIME_YEARS] = {"years", 0, 12, "years jahre jahren ans annees jaren", "yrs",
                    "year jahr an annee jaar", ""},
};

static const struct stated_time NOTHING = {0};

struct time_length time_unit_length(enum time_unit unit)
{
    require(unit > TIME_UNSTATED && unit < TIME_UNCLEAR);
    return (struct time_length){UNITS[unit].name, UNITS[unit].seconds, UNITS[unit].months};
}

/* How surely a word states the unit. The surest one counts: "Zorguren (in minuten)". */
enum rank { RANK_NONE, RANK_SINGULAR, RANK_SHORT, RANK_PLURAL, RANK_INTRODUCED };

static bool ends_in(const char *word, const char *endings)
{
    for (const char *rest = word; *rest != '\0'; rest++) {
        if (words_have(endings, rest)) {
            return true;
        }
    }
    return false;
}

static enum rank rank_word(const char *word, enum time_unit *ret)
{
    for (*ret = TIME_SECONDS; *ret < TIME_UNCLEAR; (*ret)++) {
        if (words_have(UNITS[*ret].plurals, word) || ends_in(word, UNITS[*ret].endings)) {
            return RANK_PLURAL;
        }
        if (words_have(UNITS[*ret].short_forms, word)) {
            return RANK_SHORT;
        }
        if (words_have(UNITS[*ret].singulars, word)) {
            return RANK_SINGULAR;
        }
    }
    return RANK_NONE;
}

static bool is_letter(uint8_t c)
{
    return isalpha(c) || c >= 0x80;
}

struct reading {
    struct stated_time stated;
    enum rank rank;
    size_t other_words;
};

/* Moves *at behind the next word. *ret_sign is the last character before it, except spaces. */
static bool next_word(struct bytes text, size_t *at, uint8_t *ret_sign, char ret[HEADING_MAX])
{
    *ret_sign = ' ';
    for (; *at < text.size && !is_letter(text.data[*at]); ++*at) {
        if (text.data[*at] != ' ') {
            *ret_sign = text.data[*at];
        }
    }
    const size_t start = *at;
    while (*at < text.size && is_letter(text.data[*at]) &&
           (*at == start || !isupper(text.data[*at]) || !islower(text.data[*at - 1]))) {
        ++*at;
    }
    (void)words_fold(bytes_of(text.data + start, *at - start), ret);
    return *at > start;
}

/* Before a Dutch word, "en" means "and". */
static bool introduces(const char *before, const char *word)
{
    return strcmp(before, "in") == 0 || (strcmp(before, "en") == 0 && !ends_in(word, "en uur"));
}

static struct reading read_words(struct bytes raw)
{
    char clean[HEADING_MAX];
    char word[HEADING_MAX];
    char before[HEADING_MAX] = "";
    const struct bytes text = words_clean(raw, clean);
    struct reading r = {0};
    enum time_unit previous = TIME_UNSTATED;
    uint8_t sign = ' ';
    for (size_t at = 0; next_word(text, &at, &sign, word); memcpy(before, word, sizeof before)) {
        enum time_unit unit = TIME_UNSTATED;
        enum rank rank = rank_word(word, &unit);
        const bool follows_hours = previous == TIME_HOURS && unit == TIME_MINUTES;
        previous = unit;
        if (words_have("decimal decimals decimale decimales decimaal dezimal", word)) {
            r.stated.fraction = FRACTION_DECIMAL;
        } else if (follows_hours && (sign == '.' || sign == ',') && strcmp(word, "mm") == 0) {
            r.stated.fraction = FRACTION_MINUTES;
        } else if (rank == RANK_NONE || sign == '/' || words_have("per pro par je", before)) {
            r.other_words += !words_have("in en", word);
        } else if (!follows_hours || sign != ':') {
            /* But "(week 7)" and "in week 7" say when. */
            const bool ends = rank == RANK_PLURAL || at == text.size || text.data[at] != ' ';
            const bool is_introduced = sign == '(' || sign == '[' || introduces(before, word);
            if (is_introduced && ends) {
                rank = RANK_INTRODUCED;
            }
            if (rank >= r.rank) {
                r.stated.unit = rank > r.rank || unit == r.stated.unit ? unit : TIME_UNCLEAR;
                r.rank = rank;
            }
        }
    }
    return r;
}

enum time_unit time_unit_of_name(struct bytes name)
{
    char folded[HEADING_MAX];
    const struct reading r = read_words(name);
    const enum time_unit unit = r.stated.unit;
    return unit != TIME_UNSTATED && unit != TIME_UNCLEAR &&
                   words_have(words_fold(name, folded), UNITS[unit].name)
               ? unit
               : TIME_UNSTATED;
}

struct stated_time time_stated_in(struct bytes heading)
{
    struct reading r = read_words(heading);
    if (r.rank == RANK_SINGULAR && r.other_words > 0) {
        r.stated.unit = TIME_UNSTATED;
    }
    return r.stated;
}

struct stated_time time_stated_alone(struct bytes text)
{
    struct reading r = read_words(text);
    if (r.other_words > 0) {
        r.stated.unit = TIME_UNCLEAR;
    }
    return number_blank(text) ? NOTHING : r.stated;
}

struct stated_time time_stated_in_title(struct bytes title)
{
    const struct reading r = read_words(title);
    return r.rank == RANK_INTRODUCED ? r.stated : NOTHING;
}

void time_stated_merge(struct stated_time *t, struct stated_time other)
{
    const bool units_differ = t->unit != TIME_UNSTATED && t->unit != other.unit;
    const bool fractions_differ = t->fraction != FRACTION_UNSTATED && t->fraction != other.fraction;
    if (other.unit != TIME_UNSTATED) {
        t->unit = units_differ ? TIME_UNCLEAR : other.unit;
    }
    if (other.fraction != FRACTION_UNSTATED) {
        if (fractions_differ) {
            t->unit = TIME_UNCLEAR;
        }
        t->fraction = other.fraction;
    }
}
