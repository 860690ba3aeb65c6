#include "apps/common/people/people_parts.h"

#include <ctype.h>
#include <string.h>

#include "apps/formats/table/row_lookup.h"

/* Folded (apps/formats/table/words.h). */
static const char *const HEADINGS[PEOPLE_PARTS] = {
    [PART_FIRST_NAME] = "first name|firstname|first names|given name|given names|forename|prenom|"
                        "prenoms|prenom s|vorname|vornamen|vorname n|voornaam|voornamen",
    [PART_INITIALS] = "initials|voorletters|voorletter s|initialen",
    [PART_MIDDLE_NAME] = "middle name|deuxieme prenom|zweiter vorname|tweede voornaam",
    [PART_PARTICLE] = "particule|vorsatzwort|tussenvoegsel|tussenvoegsels|voorvoegsel",
    [PART_LAST_NAME] = "last name|lastname|surname|family name|nom de famille|nachname|"
                       "familienname|zuname|achternaam|familienaam",
    [PART_COMPANY] = "company|company name|organisation|organization|societe|entreprise|"
                     "raison sociale|firma|firmenname|bedrijf|bedrijfsnaam",
    [PART_NUMBER] = "house number|housenumber|house no|house nr|street number|street no|"
                    "building number|numero de rue|numero de voie|numero de maison|n de rue|"
                    "n de voie|no de rue|n rue|n voie|hausnummer|hausnr|haus nr|haus nummer|hnr|"
                    "huisnummer|huisnr|huis nr",
    [PART_NUMBER_SUFFIX] = "house number suffix|indice de repetition|bis ter|hausnummernzusatz|"
                           "hausnummerzusatz|hausnummer zusatz|toevoeging|huisnummertoevoeging|"
                           "huisnummer toevoeging|huisletter",
    [PART_SECOND_LINE] = "address 2|address2|address line 2|adresse 2|complement d adresse|"
                         "adresszusatz|adres 2|adresregel 2",
};

/* A house number beside the street, but elsewhere the number of a member or of the row. */
static const char BARE_NUMBER[] = "number|no|n|nr|num|numero|nummer";
static const char FRENCH[] = "rue|voie|code postal|ville|commune|numero|numero de rue";
static const char NUMBER_FIRST[] = "fr france lu luxembourg mc monaco gb uk ie ireland";

static bool is_headed(const struct row *heading, uint32_t column, const char *words)
{
    return column < heading->count &&
           row_find(&(struct row){.cells = &heading->cells[column], .count = 1}, words) == 0;
}

size_t people_parts_find(const struct row *heading, const uint32_t columns[PEOPLE_COLUMNS],
                         struct people_parts *ret)
{
    const uint32_t street =
        columns[columns[PEOPLE_STREET] != NO_COLUMN ? PEOPLE_STREET : PEOPLE_ADDRESS];
    size_t count = 0;
    for (enum people_part p = 0; p < PEOPLE_PARTS; p++) {
        ret->columns[p] = row_find(heading, HEADINGS[p]);
        count += ret->columns[p] != NO_COLUMN;
    }
    ret->number_guessed = ret->columns[PART_NUMBER] == NO_COLUMN;
    if (ret->number_guessed && street != NO_COLUMN) {
        if (is_headed(heading, street + 1, BARE_NUMBER)) {
            ret->columns[PART_NUMBER] = street + 1;
        } else if (street > 1 && is_headed(heading, street - 1, BARE_NUMBER)) {
            ret->columns[PART_NUMBER] = street - 1;
        }
    }
    ret->french = row_find(heading, FRENCH) != NO_COLUMN;
    return count;
}

static const char *join(struct arena *a, const char *first, const char *between, const char *second)
{
    if (first[0] == '\0' || second[0] == '\0') {
        return first[0] == '\0' ? second : first;
    }
    return arena_printf(a, "%s%s%s", first, between, second);
}

/* Whether a text begins or ends with these words, and has others too. */
static bool includes(const char *text, const char *words)
{
    const size_t all = strlen(text);
    const size_t size = strlen(words);
    return size > 0 && all > size &&
           ((strncasecmp(text, words, size) == 0 && strchr(" ,", text[size]) != NULL) ||
            (strcasecmp(text + all - size, words) == 0 && text[all - size - 1] == ' '));
}

/* "Name" is the last name beside "Vorname", the first name beside "Surname", and the full name
 * beside both. *ret_unused: another name that the row gives, or "". */
static const char *full_name(struct arena *a, const char *name, bool complete,
                             const char *const part[PEOPLE_PARTS], const char **ret_unused)
{
    const char *first = part[part[PART_FIRST_NAME][0] != '\0' ? PART_FIRST_NAME : PART_INITIALS];
    const char *last = part[PART_LAST_NAME];
    *ret_unused = "";
    if (includes(name, last[0] != '\0' ? last : first)) {
        return name;
    }
    if (name[0] != '\0' && strcasecmp(name, last) != 0) {
        if (complete || (first[0] != '\0' && last[0] != '\0')) {
            *ret_unused = join(a, first, " ", last);
            return name;
        }
        if (last[0] != '\0') {
            first = name;
        }
        if (last[0] == '\0') {
            last = name;
        }
    }
    if (!includes(last, part[PART_PARTICLE])) {
        last = join(a, part[PART_PARTICLE], " ", last);
    }
    return join(a, join(a, first, " ", part[PART_MIDDLE_NAME]), " ", last);
}

static void join_address(struct arena *a, bool french, const char *const part[PEOPLE_PARTS],
                         const char **cells)
{
    char country[HEADING_MAX];
    const char **street = &cells[cells[PEOPLE_STREET][0] != '\0' ? PEOPLE_STREET : PEOPLE_ADDRESS];
    const char *suffix = part[PART_NUMBER_SUFFIX];
    const char *number = join(a, part[PART_NUMBER], suffix[0] <= '9' ? "-" : " ", suffix);
    words_fold(bytes_text(cells[PEOPLE_COUNTRY]), country);
    if (!includes(*street, number)) {
        const bool before = country[0] == '\0' ? french : words_have(NUMBER_FIRST, country);
        *street = before ? join(a, number, " ", *street) : join(a, *street, " ", number);
    }
    *street = join(a, *street, "\n", part[PART_SECOND_LINE]);
}

/* Whether a street begins or ends with another number than this one. */
static bool has_other_number(const char *street, const char *number)
{
    const char *blank = strrchr(street, ' ');
    return number[0] != '\0' && blank != NULL && !includes(street, number) &&
           (isdigit((unsigned char)street[0]) || isdigit((unsigned char)blank[1]));
}

void people_parts_join(const struct people_parts *parts, const struct row *row, struct arena *a,
                       struct person *to, struct findings *f)
{
    const char *part[PEOPLE_PARTS];
    const char *unused = "";
    for (enum people_part p = 0; p < PEOPLE_PARTS; p++) {
        const struct bytes text = table_formula_text(row_text(row, parts->columns[p]));
        if (text.size > PEOPLE_CELL_MAX) {
            find_fault(f, &to->at, text, "a cell has at most %d bytes", PEOPLE_CELL_MAX);
            return;
        }
        part[p] = text.size == 0 ? "" : arena_text(a, text);
    }
    const bool only_holder = to->cells[PEOPLE_NAME][0] == '\0' && part[PART_LAST_NAME][0] == '\0' &&
                             part[PART_COMPANY][0] == '\0';
    const char *name = full_name(a, to->cells[only_holder ? PEOPLE_HOLDER : PEOPLE_NAME],
                                 only_holder, part, &unused);
    if (name[0] == '\0') {
        name = part[PART_COMPANY];
    }
    if (unused[0] == '\0' && strcmp(name, part[PART_COMPANY]) != 0) {
        unused = part[PART_COMPANY];
    }
    if (unused[0] != '\0') {
        find_warning(f, &to->at, bytes_text(unused),
                     "the row has two names, and this one is not used; keep only the name that "
                     "belongs on bills and bank files");
    }
    to->cells[PEOPLE_NAME] = name;
    if (parts->number_guessed && (has_other_number(to->cells[PEOPLE_STREET], part[PART_NUMBER]) ||
                                  has_other_number(to->cells[PEOPLE_ADDRESS], part[PART_NUMBER]))) {
        find_warning(f, &to->at, bytes_text(part[PART_NUMBER]),
                     "this number is not used, as the street has one; if it is the house number, "
                     "name its column 'House number'");
        part[PART_NUMBER] = "";
    }
    join_address(a, parts->french, part, to->cells);
}
