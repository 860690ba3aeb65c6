#include "apps/care/hours/headings.h"

#include "apps/care/caseload/headings.h"
#include "apps/care/mapping.h"
#include "apps/formats/list/values.h"

#define HEADINGS_CLIENT                                                                            \
    "client|budget holder|usager|klant|budgethouder|klient|klientin|kunde|beneficiaire"
#define HEADINGS_CAREGIVER                                                                         \
    "caregiver|carer|provider|zorgverlener|zorgaanbieder|pflegeperson|"                            \
    "pflegekraft|leistungserbringer|aidant|prestataire"
#define HEADINGS_START_DAY                                                                         \
    "start date|begin date|startdatum|begindatum|anfangsdatum|date de debut|date debut"
/* Only these can be the two parts of one duration; "Travel minutes" cannot. */
#define HEADINGS_PLAIN_HOURS "hours|hrs|uren|stunden|std|heures"
#define HEADINGS_PLAIN_MINUTES "minutes|min|mins|minuten"
/* With a unit of time, these still do not head the duration of care. */
#define WORDS_BREAK                                                                                \
    "break|breaks|pauze|pauzes|pauzetijd|pauzeduur|pause|pausen|pausenzeit|pausendauer|"           \
    "lunchpauze|middagpauze|mittagspause|lunch min|lunch minutes"
#define HEADINGS_CLOCK "time|tijd|zeit|temps|hour|uur|stunde|heure"

/* Folded. A `fallback` counts only without one of the `headings`: beside "Client number", "Client"
 * has names, and beside "Date", "Day" has weekdays. */
static const struct {
    const char *name, *headings, *fallback;
} COLUMNS[HOURS_COLUMNS] = {
    [HOURS_CLIENT] = {"client",
                      "client number|client no|client nr|client id|holder|clientnummer|clientnr|"
                      "klantnummer|budgethoudernummer|klientennummer|klientennr|klienten nr|"
                      "klient nr|kundennummer|numero client|numero de client|numero du client|"
                      "n client|no client|numero de beneficiaire|numero du beneficiaire|"
                      "n beneficiaire",
                      HEADINGS_CLIENT},
    [HOURS_AGREEMENT] =
        {"agreement",
         "agreement id|agreement number|agreement no|overeenkomstnummer|"
         "overeenkomstnr|contractnummer|vertragsnummer|vertragsnr|"
         "vereinbarungsnummer|numero de contrat|numero du contrat|n contrat",
         "agreement|contract|overeenkomst|zorgovereenkomst|vertrag|vereinbarung|contrat|"
         "convention"},
    [HOURS_CAREGIVER] = {"caregiver",
                         "caregiver number|caregiver no|caregiver id|zorgverlenernummer|"
                         "zorgverlenersnummer|zorgverlenernr|zorgverlener nr|pflegepersonnummer|"
                         "pflegekraftnummer|pflegekraft nr|leistungserbringernummer|"
                         "numero d aidant|numero de l aidant|n aidant|numero de prestataire|"
                         "numero du prestataire",
                         HEADINGS_CAREGIVER},
    [HOURS_CLIENT_NAME] = {"client_name", "client name", HEADINGS_CLIENT},
    [HOURS_CAREGIVER_NAME] = {"caregiver_name", "caregiver name", HEADINGS_CAREGIVER},
    [HOURS_BUDGET] = {"budget",
                      "budget id|budget number|budgetnummer|beschikkingsnummer|numero de budget|"
                      "numero du budget",
                      "budget|beschikking"},
    [HOURS_DAY] = {"day", "date|datum|date of care|zorgdatum|leistungsdatum|date des soins",
                   "day|dag|tag|jour|" HEADINGS_START_DAY},
    [HOURS_RECEIVED] = {"received",
                        "received|received on|day received|date received|ontvangen|ontvangen op|"
                        "ontvangstdatum|eingang|eingegangen|eingegangen am|eingangsdatum|recu|"
                        "recu le|date de reception",
                        ""},
    [HOURS_HANDED_OVER] = {"handed_over",
                           "handed over|handed over on|invoice date|ingeleverd|ingeleverd op|"
                           "factuurdatum|abgegeben|abgegeben am|rechnungsdatum|remis le|"
                           "date de facture",
                           ""},
    [HOURS_END_DAY] = {"end_day", "", "end date|einddatum|enddatum|date de fin|date fin"},
    [HOURS_START] = {"start",
                     "start|start time|begin|begintijd|starttijd|aanvang|beginn|startzeit|debut|"
                     "heure de debut|heure debut",
                     "from|van|von|de"},
    [HOURS_END] = {"end",
                   "end|end time|eind|einde|eindtijd|ende|endzeit|fin|heure de fin|heure fin",
                   "to|until|tot|bis|a"},
    [HOURS_BREAK] = {"break", "break|breaks|pauze|pause|pausen", ""},
    [HOURS_CARE] = {"care",
                    "kind of care|type of care|zorgsoort|soort zorg|zorgfunctie|leistungsart|"
                    "pflegeart|art der pflege|type de soins|type de soin",
                    "care|zorg|functie|leistung|soins|prestation"},
    [HOURS_RATE] = {"rate",
                    "hourly rate|rate per hour|uurtarief|tarief per uur|uurloon|stundensatz|"
                    "stundenlohn|taux horaire|tarif horaire|rate|tarief|satz|tarif|taux",
                    "billable rate|billable rate eur"},
    [HOURS_AMOUNT] = {"amount", "amount|bedrag|betrag|montant",
                      "billable amount|billable amount eur"},
    [HOURS_MINUTES] = {"minutes", "", ""},
    [HOURS_DURATION] = {"duration", "duration|duur|tijdsduur|dauer|duree", HEADINGS_CLOCK},
};

bool hours_heading_may_be_clock(struct bytes heading)
{
    return list_text_is(heading, HEADINGS_CLOCK);
}

struct bytes hours_heading_unit(struct bytes heading, enum hours_column column)
{
    const char *names = COLUMNS[column].headings;
    const struct bytes hourly = list_heading_unit(heading, "rate per hour|tarief per uur");
    if (list_text_is(heading, names)) {
        return bytes_text("");
    }
    return column == HOURS_RATE && hourly.size > 0 ? hourly : list_heading_unit(heading, names);
}

static bool is_name_of(struct bytes heading, enum case_subject who)
{
    char rest[HEADING_MAX];
    return case_heading_attribute(heading, who, rest) &&
           list_text_is(bytes_text(rest), "name|naam|nom|last name|surname|achternaam|nachname");
}

static bool is_heading(struct bytes text, enum hours_column column)
{
    const struct bytes suffix = hours_heading_unit(text, column);
    const enum time_unit unit = time_stated_in(text).unit;
    if (list_text_is(text, COLUMNS[column].headings)) {
        return true;
    }
    if (column == HOURS_CLIENT_NAME || column == HOURS_CAREGIVER_NAME) {
        return is_name_of(text, column == HOURS_CLIENT_NAME ? OF_CLIENT : OF_CAREGIVER);
    }
    if (column == HOURS_DURATION) {
        return !hours_heading_may_be_clock(text) && !list_text_has(text, WORDS_BREAK) &&
               (suffix.size > 0 || unit == TIME_MINUTES || unit == TIME_HOURS ||
                unit == TIME_UNCLEAR);
    }
    return suffix.size > 0 &&
           (column == HOURS_RATE || column == HOURS_AMOUNT || column == HOURS_BREAK);
}

/* The heading of "NAME=HEADING", or NULL for another name. */
static const char *heading_in(const char *pair, enum hours_column column)
{
    const size_t size = strlen(COLUMNS[column].name);
    return strncmp(pair, COLUMNS[column].name, size) == 0 && pair[size] == '=' ? pair + size + 1
                                                                               : NULL;
}

static bool is_taken(const struct hours_columns *c, uint32_t at)
{
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        if (c->at[column] == at) {
            return true;
        }
    }
    return false;
}

/* "Heure fin matin" has a unit of time, but must not be offered as a duration. */
static bool may_head_time_of_day(struct bytes heading)
{
    return list_text_has(heading, COLUMNS[HOURS_START].headings) ||
           list_text_has(heading, COLUMNS[HOURS_END].headings);
}

static void find_column(const struct row *header, enum hours_column column, struct hours_columns *c)
{
    for (uint32_t i = 0; i < header->count; i++) {
        if (!is_taken(c, i) && is_heading(list_text(header, i), column)) {
            c->has_two_durations |= column == HOURS_DURATION && c->at[column] != NO_COLUMN &&
                                    !may_head_time_of_day(list_text(header, i));
            *(c->at[column] == NO_COLUMN ? &c->at[column] : &c->duplicate) = i;
        }
    }
    const uint32_t fallback = row_find(header, COLUMNS[column].fallback);
    const bool has_times = c->at[HOURS_START] != NO_COLUMN && c->at[HOURS_END] != NO_COLUMN;
    if (c->at[column] == NO_COLUMN && !is_taken(c, fallback) &&
        (column != HOURS_DURATION || !has_times)) {
        c->at[column] = fallback;
    }
}

/* Beside "Hours", "Minutes" is the rest of the duration. */
static uint32_t find_minutes(const struct row *header, const struct hours_columns *c)
{
    const uint32_t hours = row_find(header, HEADINGS_PLAIN_HOURS);
    const uint32_t minutes = row_find(header, HEADINGS_PLAIN_MINUTES);
    if (c->is_chosen[HOURS_DURATION] || is_taken(c, hours) || is_taken(c, minutes)) {
        return NO_COLUMN;
    }
    return hours == NO_COLUMN ? NO_COLUMN : minutes;
}

static struct hours_columns map_columns(const struct row *header, const char *const *chosen)
{
    struct hours_columns c = {.duplicate = NO_COLUMN};
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        c.at[column] = NO_COLUMN;
        for (const char *const *pair = chosen; *pair != NULL; pair++) {
            char folded[HEADING_MAX];
            const char *heading = heading_in(*pair, column);
            if (heading != NULL) {
                c.is_chosen[column] = true;
                c.at[column] = row_find(header, words_fold(bytes_text(heading), folded));
            }
        }
    }
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        if (c.is_chosen[column]) {
            continue;
        }
        if (column == HOURS_MINUTES) {
            c.at[column] = find_minutes(header, &c);
        } else {
            find_column(header, column, &c);
        }
    }
    /* Beside "Date" and "Hours", an end date changes no hours, and may be that of the agreement. */
    if (!c.is_chosen[HOURS_END_DAY] && c.at[HOURS_DURATION] != NO_COLUMN &&
        !list_text_is(list_text(header, c.at[HOURS_DAY]), HEADINGS_START_DAY)) {
        c.at[HOURS_END_DAY] = NO_COLUMN;
    }
    return c;
}

static size_t score_header(void *chosen, const struct row *row)
{
    const struct hours_columns c = map_columns(row, *(const char *const **)chosen);
    size_t score = 0;
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        /* A title may state the start date and end date of the report. */
        score += column != HOURS_END_DAY && c.at[column] != NO_COLUMN;
    }
    return score < 2 ? 0 : score;
}

static void check_chosen(const struct list *l, const char *pair, const struct hours_columns *c)
{
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        const char *heading = heading_in(pair, column);
        if (heading != NULL && (heading[0] == '\0' || c->at[column] != NO_COLUMN)) {
            return;
        }
    }
    find_fault(l->findings, NULL, bytes_text(pair),
               "--column takes a name such as client, day or duration, then '=' and a heading of "
               "the file");
}

bool hours_headings_find(struct list *l, const char *const *chosen,
                         const struct further_answers *further, struct hours_columns *ret)
{
    const size_t faults = l->findings->fault_count;
    const bool has_header = list_find_header(l, score_header, (void *)&chosen);
    const struct row header = further_columns_hide(l, further);
    *ret = map_columns(&header, chosen);
    const uint32_t *at = ret->at;
    const bool has_times = at[HOURS_START] != NO_COLUMN && at[HOURS_END] != NO_COLUMN;
    for (const char *const *pair = chosen; *pair != NULL && has_header; pair++) {
        check_chosen(l, *pair, ret);
    }
    if (!has_times && (at[HOURS_DAY] == NO_COLUMN || at[HOURS_DURATION] == NO_COLUMN)) {
        find_fault(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                   "the header needs the columns 'Date' and 'Hours', 'Minutes', or 'Start' and "
                   "'End'; rename them, or give --column day=HEADING and --column "
                   "duration=HEADING");
        findings_suggest(l->findings, "column", NULL);
    } else if (ret->has_two_durations) {
        find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, ret->duplicate),
                   "another column has a duration too; choose one with --column duration=HEADING, "
                   "or, if both count, add them up in one column");
        findings_suggest(l->findings, "column", NULL);
    } else if (ret->duplicate != NO_COLUMN) {
        find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, ret->duplicate),
                   "another column means the same; rename the one that is not meant, or, if both "
                   "count, add them up in one column");
    }
    return l->findings->fault_count == faults;
}

json_t *hours_headings_mapping(const struct list *l, const char *const *chosen)
{
    const struct row *header = l->header.count > 0 ? &l->header : list_likely_header(l);
    if (header == NULL) {
        return NULL;
    }
    const struct hours_columns c = map_columns(header, chosen);
    json_t *mapping = list_mapping_new(header);
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        list_mapping_add(mapping, COLUMNS[column].name, c.at[column]);
    }
    return mapping;
}
