#include "apps/care/caseload/headings.h"

#include <stdio.h>

static const char *const SUBJECTS[CASE_SUBJECTS] = {
    [OF_CLIENT] = "client|budget holder|budgethouder|klant|klient|klienten|kunde|kunden|"
                  "beneficiaire|usager",
    [OF_REPRESENTATIVE] = "representative|vertegenwoordiger|vertegenwoordiging|vertreter|"
                          "vertretung|representant",
    [OF_CAREGIVER] = "caregiver|carer|provider|zorgverlener|zorgaanbieder|pflegeperson|"
                     "leistungserbringer|aidant|prestataire",
    [OF_BUDGET] = "budget|pgb|beschikking|toekenning",
    [OF_AGREEMENT] = "agreement|contract|overeenkomst|zorgovereenkomst|vertrag|vereinbarung|"
                     "contrat",
};

#define NUMBER "number|no|nr|id|nummer|numero|n"
#define FIRST_ENGLISH "first day|start|start date|from|since"
#define LAST_ENGLISH "last day|end|end date|until|through"
#define FIRST                                                                                      \
    FIRST_ENGLISH "|ingangsdatum|ingang|begindatum|startdatum|eerste dag|vanaf|van|beginn|"        \
                  "erster tag|ab|von|debut|date de debut|premier jour|depuis"
#define LAST                                                                                       \
    LAST_ENGLISH "|einddatum|einde|laatste dag|tot en met|t m|tm|tot|ende|enddatum|letzter tag|"   \
                 "bis|fin|date de fin|dernier jour|jusqu au"
#define HOURLY                                                                                     \
    "hourly rate|rate per hour|uurtarief|uurloon|tarief per uur|stundensatz|stundenlohn|"          \
    "tarif horaire|taux horaire"
#define RATE HOURLY "|rate|tarief|satz|tarif"
#define RELATION "relation|relationship|relatie|beziehung|lien"
#define DIED                                                                                       \
    "date of death|died|died on|overlijdensdatum|datum overlijden|datum van overlijden|"           \
    "overleden op|sterbedatum|todestag|date de deces|date du deces"
#define KIND "formal informal|formeel informeel|formell informell|formel informel"

const struct case_column_facts CASE_COLUMN_FACTS[CASE_COLUMNS] = {
    [CASE_CLIENT] = {"client", OF_CLIENT, AS_NUMBER, NUMBER, ""},
    [CASE_DIED] = {"died", OF_CLIENT, AS_DAY, DIED, DIED},
    [CASE_MOVES_TO] = {"moves_to", OF_CLIENT, AS_PARTY, "",
                       "moves to|verhuist naar|verhuisd naar|wechselt zu|umzug nach|"
                       "demenage vers|transfert vers"},
    [CASE_REPRESENTATIVE] = {"representative", OF_REPRESENTATIVE, AS_NUMBER, NUMBER, ""},
    [CASE_RELATION] = {"relation", OF_REPRESENTATIVE, AS_WORD,
                       RELATION "|type|role|soort|rol|art|rolle|qualite", RELATION},
    [CASE_MANDATE_FIRST] = {"representative_first_day", OF_REPRESENTATIVE, AS_DAY, FIRST, ""},
    [CASE_MANDATE_LAST] = {"representative_last_day", OF_REPRESENTATIVE, AS_OPEN_END, LAST, ""},
    [CASE_CAREGIVER] = {"caregiver", OF_CAREGIVER, AS_NUMBER, NUMBER, ""},
    [CASE_BUDGET] = {"budget", OF_BUDGET, AS_NUMBER, NUMBER, ""},
    [CASE_LAW] = {"law", OF_BUDGET, AS_WORD, "law|wet|gesetz|loi", "law|wet|gesetz|loi"},
    [CASE_BUDGET_FIRST] = {"budget_first_day", OF_BUDGET, AS_DAY, FIRST, ""},
    [CASE_BUDGET_LAST] = {"budget_last_day", OF_BUDGET, AS_DAY, LAST, ""},
    [CASE_AMOUNT] = {"amount", OF_BUDGET, AS_MONEY,
                     "amount|granted|bedrag|toegekend|betrag|montant",
                     "budget|amount|granted|bedrag|toegekend|toegekend bedrag|betrag|bewilligt|"
                     "montant"},
    [CASE_SPENT] = {"spent", OF_BUDGET, AS_MONEY, "spent|besteed|verbraucht|depense",
                    "spent|already spent|besteed|al besteed|reeds besteed|besteed bedrag|"
                    "verbraucht|bereits verbraucht|bereits ausgegeben|depense|deja depense"},
    [CASE_PAID_THROUGH] = {"paid_through", OF_BUDGET, AS_DAY, "",
                           "paid through|betaald tot en met|betaald t m|betaald tm|"
                           "besteed tot en met|besteed t m|bezahlt bis|paye jusqu au"},
    [CASE_ANY_PERIOD] = {"any_period", OF_BUDGET, AS_BOOL, "",
                         "any period|vrije periode|beliebiger zeitraum|periode libre"},
    [CASE_SHORT] = {"short", OF_BUDGET, AS_WORD, "",
                    "if short|bij tekort|bei fehlbetrag|si insuffisant"},
    [CASE_LATE] = {"late", OF_BUDGET, AS_WORD, "",
                   "if late|bij te laat|bei verspatung|si en retard"},
    [CASE_EXCESS] = {"excess_hours", OF_BUDGET, AS_WORD, "",
                     "excess hours|bij te veel uren|bei mehrstunden|heures en trop"},
    [CASE_REVIEW_ABOVE] = {"review_above", OF_BUDGET, AS_MONEY, "",
                           "review above|controle boven|prufung uber|controle au dela de"},
    [CASE_AGREEMENT] = {"agreement", OF_AGREEMENT, AS_NUMBER, NUMBER, ""},
    [CASE_KIND] = {"kind", OF_AGREEMENT, AS_WORD, "",
                   KIND "|kind|caregiver kind|caregiver type|kind of caregiver|soort zorgverlener|"
                        "type zorgverlener|art der pflegeperson|type d aidant|type de prestataire"},
    [CASE_ONE_PERSON] = {"one_person", OF_AGREEMENT, AS_BOOL, "",
                         "one person|zzp|einzelperson|independant"},
    [CASE_RATE] = {"rate", OF_AGREEMENT, AS_RATE, RATE, RATE},
    [CASE_RATE_UNIT] = {"rate_unit", OF_AGREEMENT, AS_WORD, "",
                        "unit|rate unit|per|eenheid|tariefeenheid|eenheid tarief|tarief per|"
                        "einheit|unite"},
    [CASE_CARE] = {"care", OF_AGREEMENT, AS_CARE, "",
                   "care|kinds of care|kind of care|zorgfuncties|zorgfunctie|soort zorg|"
                   "soorten zorg|zorgsoort|leistungen|leistungsart|prestations|types de soins"},
    [CASE_HOURS] = {"hours_per_month", OF_AGREEMENT, AS_HOURS, "",
                    "hours per month|hours month|monthly hours|uren per maand|uren maand|"
                    "uur per maand|stunden pro monat|stunden je monat|stunden monat|"
                    "heures par mois|heures mois"},
    [CASE_MINUTES] = {"minutes_per_month", OF_AGREEMENT, AS_MINUTES, "",
                      "minutes per month|minuten per maand|minuten pro monat|minutes par mois"},
    [CASE_AGREEMENT_FIRST] = {"agreement_first_day", OF_AGREEMENT, AS_DAY, FIRST, ""},
    [CASE_AGREEMENT_LAST] = {"agreement_last_day", OF_AGREEMENT, AS_OPEN_END, LAST, ""},
    [CASE_TOP_UP] = {"top_up", OF_AGREEMENT, AS_BOOL, "",
                     "top up|bijstorting|vrijwillige bijstorting|bijbetaling|zuzahlung|complement"},
};

/* The next of "a|b|c"; empty after the last. */
static struct bytes next_word(const char **words)
{
    const struct bytes word = bytes_of(*words, strcspn(*words, "|"));
    *words += word.size + ((*words)[word.size] == '|');
    return word;
}

static bool has_suffix(struct bytes text, struct bytes end)
{
    return text.size >= end.size &&
           bytes_equal(bytes_of(text.data + text.size - end.size, end.size), end);
}

/* A word may be a phrase. */
/* "naam van de " becomes "naam". */
static struct bytes without_links(struct bytes text)
{
    for (bool again = true; again;) {
        const char *links = " | of| the| van| de| het| der| des| du| l| d";
        again = false;
        for (struct bytes link = next_word(&links); link.size > 0; link = next_word(&links)) {
            again |= has_suffix(text, link);
            text.size -= has_suffix(text, link) ? link.size : 0;
        }
    }
    return text;
}

/* What follows the subject in "client s name" and "vertragsnummer". */
static struct bytes after_subject(struct bytes text, struct bytes subject)
{
    const struct bytes rest = bytes_of(text.data + subject.size, text.size - subject.size);
    const bool links = has_suffix(subject, bytes_text("ag")) ||
                       has_suffix(subject, bytes_text("ng")) ||
                       bytes_has_prefix(rest, bytes_text("s "));
    size_t skipped = links && bytes_has_prefix(rest, bytes_text("s"));
    if (bytes_has_prefix(rest, bytes_text(" s "))) {
        skipped = 2;
    }
    skipped += skipped < rest.size && rest.data[skipped] == ' ';
    return bytes_of(rest.data + skipped, rest.size - skipped);
}

bool case_heading_attribute(struct bytes heading, enum case_subject subject, char ret[HEADING_MAX])
{
    char folded[HEADING_MAX];
    const struct bytes text = bytes_text(words_fold(heading, folded));
    const char *words = SUBJECTS[subject];
    struct bytes rest = text;
    for (struct bytes word = next_word(&words); word.size > 0; word = next_word(&words)) {
        struct bytes other = text;
        if (bytes_has_prefix(text, word)) {
            other = after_subject(text, word);
        } else if (has_suffix(text, word)) {
            other = without_links(bytes_of(text.data, text.size - word.size));
        }
        if (other.size < rest.size) {
            rest = other;
        }
    }
    (void)snprintf(ret, HEADING_MAX, "%.*s", (int)rest.size, (const char *)rest.data);
    return rest.size < text.size;
}

static enum case_column column_named(struct bytes heading)
{
    char attributes[CASE_SUBJECTS][HEADING_MAX];
    for (enum case_subject s = 0; s < CASE_SUBJECTS; s++) {
        if (!case_heading_attribute(heading, s, attributes[s])) {
            attributes[s][0] = '\0';
        }
    }
    enum case_column c = 0;
    for (; c < CASE_COLUMNS; c++) {
        const struct case_column_facts *facts = &CASE_COLUMN_FACTS[c];
        if (list_text_is(heading, facts->headings) ||
            list_text_is(bytes_text(attributes[facts->subject]), facts->attributes)) {
            break;
        }
    }
    return c;
}

/* "Tarief per dagdeel" is the rate, in a unit that will be refused; "Budget notes" is no amount. */
static bool announces_unit(struct bytes rest, struct bytes suffix)
{
    return memchr(rest.data, '(', rest.size) != NULL || memchr(rest.data, '[', rest.size) != NULL ||
           memchr(rest.data, '/', rest.size) != NULL || list_text_has(rest, "per|pro|par|je") ||
           list_suffix_is_unit(suffix, bytes_text("EUR"));
}

enum case_column case_heading_column(struct bytes heading, struct bytes *ret_suffix)
{
    enum case_column c = column_named(heading);
    *ret_suffix = bytes_text("");
    for (size_t i = heading.size; c == CASE_COLUMNS && i-- > 1 && heading.size < HEADING_MAX;) {
        char name[HEADING_MAX];
        const enum case_column named = strchr(" ([/\n", heading.data[i]) == NULL
                                           ? CASE_COLUMNS
                                           : column_named(bytes_of(heading.data, i));
        if (named == CASE_COLUMNS || (CASE_COLUMN_FACTS[named].type != AS_MONEY &&
                                      CASE_COLUMN_FACTS[named].type != AS_RATE)) {
            continue;
        }
        const struct bytes rest = bytes_of(heading.data + i, heading.size - i);
        const struct bytes suffix =
            heading.data[i] == '/'
                ? rest
                : list_heading_unit(heading, words_fold(bytes_of(heading.data, i), name));
        if (announces_unit(rest, suffix)) {
            *ret_suffix = suffix;
            c = named;
        }
    }
    return c;
}

bool case_heading_suggests(struct bytes heading, enum case_column column)
{
    static const char END[] = "end|until|einddatum|einde|eind|tot|ende|enddatum|bis|fin";
    static const char SPENDING[] =
        "spent|paid|used|remaining|balance|besteed|besteding|betaald|uitbetaald|"
        "verbruikt|verbruik|uitgegeven|restant|resterend|saldo|rest|verbraucht|"
        "ausgegeben|bezahlt|depense|depenses|paye|solde";
    static const char TIME[] =
        "hours|minutes|uren|minuten|omvang|dagdelen|weekuren|maanduren|stunden|"
        "wochenstunden|monatsstunden|heures";
    static const char *const WORDS[CASE_COLUMNS] = {
        [CASE_DIED] = "death|died|deceased|overleden|overlijden|verstorben|deces|decede",
        [CASE_MANDATE_LAST] = END,
        [CASE_SPENT] = SPENDING,
        [CASE_HOURS] = TIME,
        [CASE_AGREEMENT_LAST] = END,
    };
    return WORDS[column] != NULL && list_text_has(heading, WORDS[column]);
}

bool case_heading_has_other_time(struct bytes heading, enum case_column column)
{
    return list_text_has(heading, "week|weekly|weekuren|year|jaar|dagdeel|dagdelen|woche|jahr|"
                                  "wochenstunden|semaine|an") ||
           list_text_has(heading, column == CASE_HOURS ? "min|minutes|minuten"
                                                       : "hours|uren|stunden|heures");
}

bool case_heading_is_sensitive(struct bytes heading)
{
    return list_text_has(heading, "bsn|bsnnummer|burgerservicenummer|sofinummer|citizen service|"
                                  "social security|securite sociale|sozialversicherungsnummer|"
                                  "diagnose|diagnoses|diagnosis|diagnosen|diagnostic|icd|dsm|"
                                  "grondslag|aandoening");
}

bool case_heading_is_hourly(struct bytes heading)
{
    return list_text_has(heading, HOURLY);
}

bool case_heading_is_english(struct bytes heading)
{
    return list_text_has(heading, FIRST_ENGLISH "|" LAST_ENGLISH "|death|died");
}
