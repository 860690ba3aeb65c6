#include "apps/formats/table/words.h"

#include <assert.h>
#include <string.h>

#include "base/require.h"

/* U+00C0 to U+017F without their accents; blank: no letter. */
static const char PLAIN[] = "aaaaaaaceeeeiiiidnooooo ouuuuytsaaaaaaaceeeeiiiidnooooo ouuuuyty"
                            "aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiiiiijjkkklllllll"
                            "lllnnnnnnnnnoooooooorrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs";
static_assert(sizeof PLAIN - 1 == 0x180 - 0xc0, "one letter for each");

const char *words_fold(struct bytes text, char ret[HEADING_MAX])
{
    size_t size = 0;
    for (size_t i = 0; i < text.size && size < HEADING_MAX - 1; i++) {
        uint8_t c = text.data[i];
        char plain = ' ';
        if (c == 0xcc) { /* a combining accent, as macOS writes them */
            i++;
            continue;
        }
        if (c >= 'A' && c <= 'Z') {
            plain = (char)(c + 32);
        } else if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
            plain = (char)c;
        } else if (c >= 0xc3 && c <= 0xc5 && i + 1 < text.size) {
            plain = PLAIN[((c & 0x1f) << 6 | (text.data[++i] & 0x3f)) - 0xc0];
        } else if (c >= 0x80) {
            while (i + 1 < text.size && (text.data[i + 1] & 0xc0) == 0x80) {
                i++;
            }
        }
        if (plain != ' ' || (size > 0 && ret[size - 1] != ' ')) {
            ret[size++] = plain;
        }
    }
    size -= size > 0 && ret[size - 1] == ' ';
    ret[size] = '\0';
    return ret;
}

struct bytes words_clean(struct bytes text, char ret[HEADING_MAX])
{
    size_t size = 0;
    for (size_t i = 0; i < text.size && size < HEADING_MAX - 4; i++) {
        uint8_t c = text.data[i];
        if (c >= 0xc3 && c <= 0xdf && i + 1 < text.size) {
            ret[size++] = (char)c;
            ret[size++] = (char)text.data[++i];
        } else if (c >= 0x80) {
            while (i + 1 < text.size && (text.data[i + 1] & 0xc0) == 0x80) {
                i++;
            }
            ret[size++] = ' ';
        } else {
            ret[size++] = c < ' ' ? ' ' : (char)c;
        }
    }
    return bytes_of(ret, size);
}

struct bytes words_printable(struct bytes text, char ret[HEADING_MAX])
{
    size_t size = text.size < HEADING_MAX ? text.size : HEADING_MAX - 1;
    while (size > 0 && size < text.size && (text.data[size] & 0xc0) == 0x80) {
        size--;
    }
    for (size_t i = 0; i < size; i++) {
        ret[i] = text.data[i] < ' ' ? ' ' : (char)text.data[i];
    }
    ret[size] = '\0';
    return bytes_of(ret, size);
}

bool words_have(const char *folded, const char *word)
{
    size_t size = strlen(word);
    for (const char *at = folded; *at != '\0';) {
        size_t length = strcspn(at, " ");
        if (length == size && strncmp(at, word, size) == 0) {
            return true;
        }
        at += length;
        at += *at == ' ';
    }
    return false;
}

/* German puts what it is last, in one word: "Messbeginn", "Ablesezeitpunkt". */
static bool ends_in_any(const char *folded, const char *const *words)
{
    for (; *words != NULL; words++) {
        size_t size = strlen(*words);
        for (const char *at = strstr(folded, *words); at != NULL; at = strstr(at + 1, *words)) {
            if (at[size] == ' ' || at[size] == '\0') {
                return true;
            }
        }
    }
    return false;
}

static bool begins_with_any(const char *folded, const char *const *words)
{
    for (; *words != NULL; words++) {
        if (strncmp(folded, *words, strlen(*words)) == 0) {
            return true;
        }
    }
    return false;
}

static bool have_any(const char *folded, const char *const *words)
{
    for (; *words != NULL; words++) {
        if (words_have(folded, *words)) {
            return true;
        }
    }
    return false;
}

static const char *last_word(const char *folded)
{
    const char *blank = strrchr(folded, ' ');
    return blank == NULL ? folded : blank + 1;
}

/* Small words say something only at the end: "Zeit von", and not "heure de releve". */
static bool ends_with_any(const char *folded, const char *const *words)
{
    const char *last = last_word(folded);
    for (; *words != NULL; words++) {
        if (strcmp(last, *words) == 0) {
            return true;
        }
    }
    return false;
}

static const char *const START[] = {"ts",         "debut",      "beginn",    "begin",
                                    "start",      "anfang",     "startzeit", "starttijd",
                                    "startdatum", "startdate",  "starttime", "begintijd",
                                    "begindatum", "beginnzeit", "vanaf",     NULL};
static const char *const START_SMALL[] = {"de", "du", "von", "ab", "van", "from", NULL};
static const char *const END[] = {"fin",      "ende",    "einde",    "end",
                                  "until",    "endzeit", "eindtijd", "einddatum",
                                  "enddatum", "enddate", "endtime",  NULL};
static const char *const END_SMALL[] = {"a", "au", "bis", "tot", "to", NULL};
static const char *const TIME[] = {"date",     "heure",     "horodate",    "horodatage",  "datum",
                                   "uhrzeit",  "zeit",      "zeitpunkt",   "zeitstempel", "tijd",
                                   "tijdstip", "time",      "timestamp",   "datetime",    "jour",
                                   "day",      "tag",       "dag",         "hour",        "stunde",
                                   "uur",      "zeitraum",  "intervall",   "interval",    "periode",
                                   "period",   "dateheure", "tijdstempel", NULL};
static const char *const START_JOINED[] = {"beginn", NULL};
static const char *const END_JOINED[] = {"messende", "intervallende", "periodenende", NULL};
static const char *const TIME_JOINED[] = {"zeitpunkt", "zeitstempel", "datum", "uhrzeit", NULL};
static const char *const METER[] = {
    "compteur", "prm", "pdl",  "point", "zahler",    "zaehler",      "meter",         "ean",
    "cups",     "pod", "melo", "malo",  "messpunkt", "messlokation", "marktlokation", NULL};
/* Zählpunktbezeichnung, Zählernummer; a register (Zählerstand) is left out before. */
static const char *const METER_BEGINS[] = {"zahlpunkt", "zaehlpunkt", "zahlernummer",
                                           "zaehlernummer", NULL};
static const char *const SIDE_JOINED[] = {"richtung", NULL};
static const char *const SIDE[] = {"sens", "richtung", "richting", "direction", "sentido", NULL};
static const char *const UNIT[] = {"einheit", "masseinheit", "maseinheit", "unite",
                                   "eenheid", "unit",        "uom",        NULL};
static const char *const VALUE[] = {"valeur", "energie",  "wert",      "waarde",   "value",
                                    "energy", "volume",   "puissance", "leistung", "power",
                                    "menge",  "vermogen", NULL};
static const char *const CONSUMES[] = {"consommation",
                                       "soutirage",
                                       "soutiree",
                                       "verbrauch",
                                       "bezug",
                                       "verbruik",
                                       "afname",
                                       "consumption",
                                       "import",
                                       "offtake",
                                       "consumo",
                                       "imported",
                                       "entnahme",
                                       "consomme",
                                       "consommateur",
                                       "verbraucher",
                                       "consumer",
                                       "verbruiker",
                                       "consumes",
                                       "withdrawal",
                                       "strombezug",
                                       "netzbezug",
                                       "energiebezug",
                                       "stromverbrauch",
                                       "energieverbrauch",
                                       NULL};
static const char *const PRODUCES[] = {
    "production",       "injection",      "injectee",         "erzeugung",
    "einspeisung",      "productie",      "injectie",         "generation",
    "export",           "exported",       "producteur",       "erzeuger",
    "producer",         "producent",      "produces",         "teruglevering",
    "einspeiser",       "produit",        "produktion",       "solarproduktion",
    "stromproduktion",  "stromerzeugung", "energieerzeugung", "netzeinspeisung",
    "stromeinspeisung", "ruckspeisung",   "rucklieferung",    NULL};
static const char *const LEFT_OUT[] = {
    "zahlerstand", "zaehlerstand", "meterstand", "index",    "statut",    "qualite",   "status",
    "qualitat",    "qualitaet",    "kwaliteit",  "quality",  "total",     "sum",       "summe",
    "gesamt",      "totaal",       "somme",      "remarque", "bemerkung", "opmerking", "comment",
    "commentaire", "kommentar",    "remark",     "nom",      "name",      "naam",      NULL};

enum column_kind words_kind(const char *folded)
{
    if (have_any(folded, LEFT_OUT)) {
        return COLUMN_LEFT_OUT;
    }
    if (have_any(folded, SIDE) || ends_in_any(folded, SIDE_JOINED)) {
        return COLUMN_SIDE;
    }
    if (have_any(folded, UNIT)) {
        return COLUMN_UNIT;
    }
    bool time = have_any(folded, TIME) || ends_in_any(folded, TIME_JOINED);
    if (have_any(folded, END) || ends_in_any(folded, END_JOINED) ||
        ends_with_any(folded, END_SMALL)) {
        return COLUMN_END;
    }
    if (have_any(folded, START) || ends_in_any(folded, START_JOINED) ||
        ends_with_any(folded, START_SMALL)) {
        return COLUMN_START;
    }
    if (time) {
        return COLUMN_TIME;
    }
    if (have_any(folded, METER) || begins_with_any(folded, METER_BEGINS)) {
        return COLUMN_METER;
    }
    if (have_any(folded, CONSUMES) && have_any(folded, PRODUCES)) {
        return COLUMN_SIDE;
    }
    return have_any(folded, VALUE) ? COLUMN_VALUE : COLUMN_OTHER;
}

enum meter_side words_side(const char *folded)
{
    bool consumes = have_any(folded, CONSUMES);
    bool produces = have_any(folded, PRODUCES);
    return consumes == produces ? METER_ASK : consumes ? METER_CONSUMES : METER_PRODUCES;
}

const struct unit *words_energy_unit(const struct stated_unit *stated)
{
    static const char *const NAMES[2][3] = {{"Wh", "kWh", "MWh"}, {"W", "kW", "MW"}};
    const struct unit *unit = unit_read(bytes_text(stated->name));
    if (unit == NULL || stated->ambiguous || stated->mismatch || stated->exponent % 3 != 0) {
        return NULL;
    }
    const int32_t prefix = (unit->mwh > 1000) + (unit->mwh > 1000000) + stated->exponent / 3;
    return prefix < 0 || prefix > 2 ? NULL : unit_read(bytes_text(NAMES[unit->power][prefix]));
}

/* Saved mappings record the layout, so only a symbol that is a word of its own takes part in
 * recognizing one. tabular_read_heading_units applies the other spellings afterwards. */
static bool has_unit_symbol(struct bytes heading)
{
    char folded[HEADING_MAX];
    for (const char *at = words_fold(heading, folded); *at != '\0';) {
        const size_t size = strcspn(at, " 0123456789");
        if (unit_read(bytes_of(at, size)) != NULL) {
            return true;
        }
        at += size > 0 ? size : 1;
    }
    return false;
}

const struct unit *words_unit(struct bytes heading, bool *ret_many)
{
    *ret_many = false;
    if (!has_unit_symbol(heading)) {
        return NULL;
    }
    const struct stated_unit stated = stated_unit_read(heading, bytes_text("Wh"));
    *ret_many = stated.ambiguous || stated.mismatch;
    return words_energy_unit(&stated);
}

/* Words of the lists above that an English table may have, too. */
static const char *const ENGLISH[] = {
    "ts",        "start",    "startdate", "starttime",  "end",    "enddate",    "endtime",
    "until",     "from",     "to",        "date",       "time",   "timestamp",  "datetime",
    "day",       "hour",     "period",    "interval",   "point",  "meter",      "direction",
    "value",     "energy",   "volume",    "power",      "import", "offtake",    "consumption",
    "imported",  "consumer", "consumes",  "withdrawal", "export", "production", "generation",
    "injection", "exported", "producer",  "produces",   NULL};

bool words_foreign(const char *folded)
{
    static const char *const *const LISTS[] = {START, START_SMALL, END,   END_SMALL, TIME,
                                               METER, SIDE,        VALUE, CONSUMES,  PRODUCES};
    for (size_t i = 0; i < sizeof LISTS / sizeof *LISTS; i++) {
        for (const char *const *word = LISTS[i]; *word != NULL; word++) {
            if (!have_any(*word, ENGLISH) && words_have(folded, *word)) {
                return true;
            }
        }
    }
    return false;
}

bool words_sum(const char *folded)
{
    static const char *const SUMS[] = {
        "total",   "totaux",      "totaal",       "sum",    "summe",   "somme",
        "gesamt",  "gesamtsumme", "spaltensumme", "totale", "moyenne", "mittelwert",
        "average", "gemiddelde",  "durchschnitt", "mittel", "mean",    "maximum",
        "minimum", "max",         "min",          "som",    "totals",  NULL};
    char first[HEADING_MAX];
    size_t size = strcspn(folded, " ");
    require(size < sizeof first);
    memcpy(first, folded, size);
    first[size] = '\0';
    return have_any(first, SUMS);
}

bool words_estimated(const char *folded)
{
    static const char *const ESTIMATES[] = {"e",          "estimado",   "estimada",    "estimated",
                                            "estime",     "estimee",    "geschat",     "geschatzt",
                                            "ersatzwert", "l2",         "l3",          "estimate",
                                            "estimacion", "estimativa", "rechnerisch", NULL};
    return have_any(folded, ESTIMATES);
}
