#include "apps/energy/meter/quantity.h"

#include <string.h>

#include "apps/formats/table/decimal.h"
#include "apps/formats/table/words.h"

/* Folded words (words.h), separated by spaces. */
static const char SOURCES[] = "gas gaz erdgas aardgas water wasser eau";
static const char FOREIGN[] =
    "kaltwasser warmwasser trinkwasser abwasser drinkwater warmwater heat warme waerme fernwarme "
    "fernwaerme nahwarme chaleur warmte stadswarmte stadsverwarming thermal thermique thermisch "
    "thermische kalte fernkalte koude steam dampf vapeur stoom heizol fioul m3 nm3 gj mj therms "
    "liter liters litre litres";
static const char REACTIVE[] = "reactive reactief reactieve blind kvarh kvar varh";
static const char WHOLE[] = "total totale totaal gesamt gesamter";
/* "Verbrauch inkl. Eigenverbrauch" is a total. */
static const char INCLUDING[] = "incl including inkl inklusive inclusief";
static const char PARTIAL[] =
    "rest residual remaining residuel residuelle restant restante resterend resterende "
    "verbleibender restlicher residueel residuele reststrom restnetz restuberschuss eigendeckung "
    "eigenverbrauch selbstverbrauch gemeinschaftsanteil self shared autoconsommation autoconsommee "
    "autoproduite alloproduite alloconsommation complement partagee zelfverbruik zelfconsumptie "
    "eigenverbruik gedeeld gedeelde";
/* Appliances that run on electricity: "heat pump", "chauffe-eau". */
static const char ELECTRIC[] =
    "electricity electric electrical electricite electrique strom stromverbrauch elektriciteit "
    "stroom pump pompe pumpe pomp heater chauffe";
/* These also end German and Dutch compounds: "Gasverbrauch", "restafname". */
static const char NEUTRAL[] =
    "verbrauch bezug bedarf einspeisung lieferung menge mengen zahler zaehler energie arbeit "
    "leistung last verbruik afname injectie levering meter energy usage compteur natural naturel "
    "hot cold warm koud chaude froide potable district reseau urbain urbaine de d in en kwh wh mwh";
/* What titles add to a quantity: "Gasverbrauch März 2026". */
static const char PERIODS[] =
    "january february march april may june july august september october november december "
    "janvier fevrier mars avril mai juin juillet aout septembre octobre novembre decembre "
    "januar janner februar marz juni juli oktober dezember januari februari maart mei augustus "
    "from to for du au von vom bis im van tot per lastgang readings releve";
/* Heat or electric heating. */
static const char HEATING[] = "heating cooling chauffage heizung verwarming";
static const char KINDS[] =
    "type typ art kind soort sparte medium commodity utility fuel fluide product produkt produit "
    "energieart energietrager energietyp energietype energiesoort energiedrager zahlerart "
    "zahlertyp metertype verbrauchsart category categorie kategorie register unit unite einheit "
    "eenheid direction sens richtung richting";

static const char TARIFFS[] = "hochtarif niedertarif ht nt peak offpeak hp hc pleines creuses "
                              "piek dal dagtarief nachttarief";
static const char SCHEMES[] = "autoconsommation eigenverbrauch selbstverbrauch self zelfverbruik "
                              "zelfconsumptie eigenverbruik";
static const char NAMES[] =
    "name surname lastname customer member owner tenant address street city "
    "nom prenom client membre titulaire adresse rue ville commune nachname vorname familienname "
    "kunde kundenname mitglied mieter teilnehmer strase strasse ort naam achternaam klant lid "
    "adres "
    "straat woonplaats";
static const char SURNAME_PARTICLES[] = "van von de du";

/* Enedis's API calls its curves cons, autocons, complement, prod and surplus. Words for what is
 * used behind the meter, such as "Eigenverbrauch", are not shares. */
static const struct {
    const char *words;
    struct share_label label;
} SHARE_WORDS[] = {
    {"shared partage partagee gedeeld gedeelde", {METER_SHARED, METER_ASK, false}},
    {"autocons autoconso autoconsommation autoconsommee autoproduite eigendeckung",
     {METER_SHARED, METER_CONSUMES, true}},
    {"autoprod autoproduction", {METER_SHARED, METER_PRODUCES, true}},
    {"residual residuel residuelle residueel residuele", {METER_REST, METER_ASK, false}},
    {"complement alloconso alloconsommation alloproduite restnetzbezug",
     {METER_REST, METER_CONSUMES, false}},
    {"surplus", {METER_REST, METER_PRODUCES, false}},
};

struct tally {
    size_t sources, foreign, partial, electric, kinds, unknown;
    bool produces, heating, reactive, including;
};

static bool is_listed(const char *list, const char *word)
{
    char stem[HEADING_MAX];
    for (size_t size = 1; word[size - 1] != '\0'; size++) {
        stem[size - 1] = word[size - 1];
        stem[size] = '\0';
        if (strstr(list, stem) == NULL) {
            return false;
        }
        if (words_have(list, stem) &&
            (word[size] == '\0' || (strlen(word + size) > 3 && words_have(NEUTRAL, word + size)))) {
            return true;
        }
    }
    return false;
}

static struct tally count_words(struct bytes text)
{
    static const char CUBIC[] = "m\xc2\xb3"; /* folding drops the superscript */
    char folded[HEADING_MAX];
    char *rest = NULL;
    const bool cubic = text.size > 0 && memmem(text.data, text.size, CUBIC, strlen(CUBIC)) != NULL;
    struct tally t = {.produces = words_side(words_fold(text, folded)) == METER_PRODUCES};
    t.foreign =
        strstr(folded, "district heating") != NULL || strstr(folded, "chauffage urbain") != NULL;
    if (t.foreign > 0) {
        return t;
    }
    for (char *word = strtok_r(folded, " ", &rest); word != NULL;
         word = strtok_r(NULL, " ", &rest)) {
        if (is_listed(SOURCES, word)) {
            t.sources++;
        } else if (is_listed(FOREIGN, word) || (cubic && strcmp(word, "m") == 0)) {
            t.foreign++;
        } else if (is_listed(REACTIVE, word)) {
            t.reactive = true;
        } else if (words_have(INCLUDING, word)) {
            t.including = true;
        } else if (is_listed(PARTIAL, word)) {
            t.partial += !t.including;
        } else if (words_have(ELECTRIC, word)) {
            t.electric++;
        } else if (words_have(KINDS, word)) {
            t.kinds++;
        } else if (!words_have(PERIODS, word) && !is_listed(WHOLE, word)) {
            t.heating |= words_have(HEATING, word);
            t.unknown +=
                word[0] > '9' && !words_have(NEUTRAL, word) && words_side(word) == METER_ASK;
        }
    }
    return t;
}

static enum quantity classify(struct tally t)
{
    /* "Erzeugung Wasser" is electricity from a hydro plant. */
    if (t.reactive || (t.electric == 0 && (t.foreign > 0 || (t.sources > 0 && !t.produces)))) {
        return QUANTITY_FOREIGN;
    }
    return t.partial > 0 ? QUANTITY_PARTIAL : QUANTITY_TOTAL;
}

enum quantity quantity_of_heading(struct bytes text)
{
    return classify(count_words(text));
}

static bool has_any_word(struct bytes text, const char *list)
{
    char folded[HEADING_MAX];
    char *rest = NULL;
    words_fold(text, folded);
    for (char *word = strtok_r(folded, " ", &rest); word != NULL;
         word = strtok_r(NULL, " ", &rest)) {
        if (words_have(list, word)) {
            return true;
        }
    }
    return false;
}

/* "Van de Water", but not "von 1.3. bis 31.3. Gas". */
static bool is_surname(struct bytes text)
{
    char candidate[HEADING_MAX];
    const bool dated = strpbrk(words_fold(text, candidate), "0123456789") != NULL;
    candidate[strcspn(candidate, " ")] = '\0';
    return !dated && words_have(SURNAME_PARTICLES, candidate);
}

static struct share_label label_of_word(const char *word)
{
    for (size_t i = 0; i < sizeof SHARE_WORDS / sizeof *SHARE_WORDS; i++) {
        if (words_have(SHARE_WORDS[i].words, word)) {
            return SHARE_WORDS[i].label;
        }
    }
    return (struct share_label){0};
}

bool quantity_mentions_share(struct bytes text)
{
    for (size_t i = 0; i < sizeof SHARE_WORDS / sizeof *SHARE_WORDS; i++) {
        if (has_any_word(text, SHARE_WORDS[i].words)) {
            return true;
        }
    }
    return false;
}

struct share_label quantity_share_label(struct bytes text)
{
    const struct share_label none = {0};
    struct share_label label = none;
    char folded[HEADING_MAX];
    char *rest = NULL;
    const enum meter_side side = words_side(words_fold(text, folded));
    /* "Injection surplus" is all that a roof feeds in after its own house has been supplied. */
    if (side != METER_ASK && words_have(folded, "surplus")) {
        return none;
    }
    for (char *word = strtok_r(folded, " ", &rest); word != NULL;
         word = strtok_r(NULL, " ", &rest)) {
        const struct share_label found = label_of_word(word);
        const bool is_filler = words_have(NEUTRAL, word) || words_side(word) != METER_ASK ||
                               unit_read(bytes_text(word)) != NULL || strcmp(word, "prm") == 0;
        if (found.amount != METER_METERED && label.amount == METER_METERED) {
            label = found;
        } else if (!is_filler) {
            return none;
        }
    }
    if (label.amount != METER_METERED && side != METER_ASK) {
        return (struct share_label){.amount = label.amount, .side = side};
    }
    return label;
}

bool quantity_is_total(struct bytes heading)
{
    return has_any_word(heading, WHOLE) && quantity_is_unqualified(heading);
}

bool quantity_is_tariff(struct bytes heading)
{
    return has_any_word(heading, TARIFFS);
}

bool quantity_may_be_scheme(struct bytes title)
{
    const struct tally t = count_words(title);
    return classify(t) == QUANTITY_PARTIAL && t.partial == 1 && has_any_word(title, SCHEMES);
}

bool quantity_is_name_column(struct bytes heading)
{
    return has_any_word(heading, NAMES) && !quantity_is_announced(heading);
}

enum quantity quantity_of_label(struct bytes text)
{
    const struct tally t = count_words(text);
    return t.unknown > 0 || is_surname(text) ? QUANTITY_TOTAL : classify(t);
}

bool quantity_is_unqualified(struct bytes text)
{
    return count_words(text).unknown == 0;
}

bool quantity_is_doubtful(struct bytes text)
{
    const struct tally t = count_words(text);
    return classify(t) != QUANTITY_TOTAL || (t.heating && t.electric == 0);
}

bool quantity_is_announced(struct bytes heading)
{
    return count_words(heading).kinds > 0;
}
