#include "apps/care/caseload/files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "apps/care/caseload/same_person.h"
#include "apps/common/directory/commitment.h"
#include "apps/common/people/contacts.h"
#include "apps/common/people/people_merge.h"
#include "base/scoped.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "input/json_access.h"

static const char BLANK[] =
    "\xef\xbb\xbf"
    "Client number;Client name;Client address;Client postcode;Client city;Date of death;Moves to;"
    "Representative number;Representative name;Representative address;Representative postcode;"
    "Representative city;Relation;Representative last day;"
    "Budget number;Law;Budget first day;Budget last day;Budget amount (EUR);Already spent (EUR);"
    "Paid through;"
    "Agreement number;Caregiver number;Caregiver name;Caregiver address;Caregiver postcode;"
    "Caregiver city;Caregiver IBAN;Caregiver e-mail;Formal/informal;Hourly rate (EUR);"
    "Kinds of care;Hours per month;Agreement first day;Agreement last day;Top-up\r\n"
    "1001;Example Client;Voorbeeldstraat 1;1234 AB;Rijnstad;;;"
    "3001;Example Mentor;Voorbeeldstraat 2;1234 AB;Rijnstad;mentor;2030-12-31;"
    "B1001;Wlz;2026-01-01;2026-12-31;18000;4500;2026-03-31;"
    "Z1001;5001;Example Caregiver;Voorbeeldstraat 3;1234 AB;Rijnstad;NL93TEST0000005001;"
    "caregiver@example.org;informal;20;personal care, guidance;60;2026-01-01;;no\r\n";

err case_files_write_blank(const char *path, struct errtext *reterr)
{
    const char *extension = strrchr(path, '.');
    if (extension != NULL && strcasecmp(extension, ".xlsx") == 0) {
        return err_fail(reterr, ERR_INVALID,
                        "--blank writes CSV; name a .csv file, which you can save as a workbook");
    }
    if (access(path, F_OK) == 0) {
        return err_fail(reterr, ERR_INVALID, "%s exists; name a new file for --blank", path);
    }
    return keyfile_write_secret(path, bytes_text(BLANK), reterr);
}

/* Without the extension, and without that ending before it. */
static const char *stem_of(struct arena *a, const char *path, const char *ending)
{
    const char *dot = strrchr(path, '.');
    size_t size = dot != NULL && strchr(dot, '/') == NULL ? (size_t)(dot - path) : strlen(path);
    if (size >= strlen(ending) &&
        strncmp(path + size - strlen(ending), ending, strlen(ending)) == 0) {
        size -= strlen(ending);
    }
    return arena_text(a, bytes_of(path, size));
}

static void add_reader(struct people *people, const char *party, const char *reader)
{
    struct person *person = map_get(&people->by_party, bytes_text(party));
    if (person != NULL && strcmp(party, reader) != 0) {
        person->cells[PEOPLE_VISIBLE] =
            people_add_readers(&people->arena, person->cells[PEOPLE_VISIBLE], reader);
    }
}

/* Budgets and agreements show the names of clients and caregivers to those who read them. Nothing
 * in the care contract names a representative until she acts. */
static void disclose_representatives(const struct case_plan *p, struct people *people)
{
    for (const struct case_record *client = p->file->clients; client != NULL;
         client = client->next) {
        for (const struct case_record *m = client->mandates; m != NULL; m = m->next) {
            add_reader(people, m->key, p->funder);
            add_reader(people, m->key, client->key);
        }
    }
}

static void collect_people(const struct case_plan *p, struct people *ret)
{
    people_init(ret);
    for (const struct case_person *one = p->file->people; one != NULL; one = one->next) {
        bool has_details = false;
        for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
            has_details |= one->person.cells[c][0] != '\0';
        }
        if (has_details || !one->in_full) {
            people_add(ret, &one->person);
        }
    }
    disclose_representatives(p, ret);
}

static bool is_confirmed(const struct case_plan *p, const char *party)
{
    return p->same_people->count > 0 &&
           (option_selects(p->same_people, party) || option_selects(p->same_people, "*"));
}

/* A number that is used again would give one person another's budget, mandate or pay. `was` is her
 * row in the earlier people file, or NULL. It goes first, since the payer stores it later. */
static void compare_person(struct case_plan *p, const struct person *was, const struct person *is)
{
    const struct case_record at = {.line = is->at.line};
    const char *party = is->cells[PEOPLE_PARTY];
    const char *name_was = was != NULL && was->cells[PEOPLE_NAME][0] != '\0'
                               ? was->cells[PEOPLE_NAME]
                               : json_get_text(p->stored_names, party);
    const char *name = is->cells[PEOPLE_NAME];
    const bool is_renamed =
        name_was[0] != '\0' && name[0] != '\0' && !same_person_names_equal(name_was, name);
    const struct change change = {.what = "person", .id = party, .fields = json_array()};
    if (is_renamed && is_confirmed(p, party)) {
        case_plan_compare(change.fields, "name", name_was, name);
    } else if (is_renamed) {
        find_fault(p->findings, &is->at, bytes_text(name),
                   "this number has ANOTHER NAME, %s. Another person needs a new number, or she "
                   "would get that case; for the same person, give --same-person %s",
                   name_was, party);
        findings_suggest(p->findings, "same-person", party);
    }
    if (was != NULL && was->cells[PEOPLE_IBAN][0] != '\0' && is->cells[PEOPLE_IBAN][0] != '\0' &&
        !committed_value_equal(was, is, PEOPLE_IBAN)) {
        case_plan_compare(change.fields, "IBAN", was->cells[PEOPLE_IBAN], is->cells[PEOPLE_IBAN]);
    }
    (void)case_plan_change(p, &at, change);
}

static void report_gaps(struct case_plan *p, const struct people *all)
{
    for (const struct case_person *one = p->file->people; one != NULL; one = one->next) {
        const char *party = one->person.cells[PEOPLE_PARTY];
        const struct person *listed = one->in_full ? NULL : people_find(all, party);
        if (listed != NULL && listed->cells[PEOPLE_NAME][0] == '\0') {
            find_warning(p->findings, &one->person.at, bytes_text(party),
                         "this person has no name");
        }
        if (listed != NULL && one->is[OF_CAREGIVER] && listed->cells[PEOPLE_IBAN][0] == '\0') {
            find_warning(p->findings, &one->person.at, bytes_text(party),
                         "the file gives this caregiver no IBAN; check that the payer has one");
        }
    }
}

void case_files_prepare(struct case_plan *p, const char *path, struct case_files *ret)
{
    struct arena *a = &p->arena;
    struct people earlier = {0};
    struct people listed;
    *ret = (struct case_files){0};
    ret->people_path =
        path != NULL ? path : arena_printf(a, "%s-people.csv", stem_of(a, p->file->path, ""));
    ret->salts_path = arena_printf(a, "%s-salts.csv", stem_of(a, ret->people_path, "-people"));
    if (access(ret->people_path, F_OK) == 0) {
        people_read(ret->people_path, NULL, &earlier, p->findings);
    }
    collect_people(p, &listed);
    contacts_check(&listed, p->findings);
    for (const struct person *is = listed.list; is < listed.list + listed.count; is++) {
        compare_person(p, people_find(&earlier, is->cells[PEOPLE_PARTY]), is);
    }
    people_merge(&earlier, &listed, &ret->people);
    same_person_check(p, &ret->people);
    report_gaps(p, &ret->people);
    people_done(&earlier);
    people_done(&listed);
}

static err replace_private(const char *path, const struct buf *content, struct errtext *reterr)
{
    char beside[PATH_MAX];
    const int size =
        snprintf(beside, sizeof beside, "%s.%llx", path, (unsigned long long)random_u64());
    if (content->overflow || size < 0 || (size_t)size >= sizeof beside) {
        return err_fail(reterr, ERR_LIMIT, "%s is too large, or its name too long", path);
    }
    err e = keyfile_write_secret(beside, buf_bytes(content), reterr);
    if (!failed(e) && rename(beside, path) != 0) {
        e = err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
        (void)unlink(beside);
    }
    return failed(e)
               ? err_wrapf(reterr, e, "nothing was sent; choose another file with --people-out")
               : e;
}

static err append_salts(const char *path, const struct case_plan *p, struct buf *content,
                        struct errtext *reterr)
{
    if (access(path, F_OK) == 0) {
        TRY(keyfile_read_public(path, content, reterr));
    } else {
        buf_put_text(content, "id;commitment;salt;sha256\r\n");
    }
    buf_put_bytes(content, buf_bytes(&p->salts));
    return replace_private(path, content, reterr);
}

err case_files_write(struct case_files *files, const struct case_plan *p, struct errtext *reterr)
{
    SCOPED(buf) content = buf_empty(CASELOAD_BYTES_MAX);
    people_write(&files->people, &content);
    err e = replace_private(files->people_path, &content, reterr);
    buf_clear(&content);
    if (!failed(e) && p->salts.size > 0 && p->count > 0) {
        e = append_salts(files->salts_path, p, &content, reterr);
    }
    return e;
}

void case_files_done(struct case_files *files)
{
    people_done(&files->people);
}
