/* concordat directory check, directory names: the commands behind the gateway's directory jobs
 * (docs/reference/directory.md). */
#include "apps/common/commands.h"

#include <limits.h>
#include <stdio.h>
#include <strings.h>
#include <unistd.h>

#include "apps/common/people/contacts.h"
#include "apps/common/people/counterparties.h"
#include "base/name.h"
#include "cli/common/findings_report.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "formats/bank/sepa.h"
#include "rules/host/lookup.h"

/* ---- check ---- */

static const struct option CHECK_OPTIONS[] = {
    {"contract", "NAME", "contract of the list; needed for member numbers and --owner", false},
    {"owner", "PARTY", "also check that the contract's header names this party", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int check_owner(const struct given *g, const char *contract, const char *owner)
{
    struct session s;
    struct law law;
    if (contract == NULL) {
        return complain(EXIT_USAGE, "--owner needs --contract");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = law_load(&s, contract, &law);
    if (failed(e)) {
        return session_fail(&s, e);
    }
    if (!rules_declares_party(law_today(&law), bytes_text(owner))) {
        code =
            complain(EXIT_REFUSED, "only a party that %s names can store a list for it", contract);
    }
    law_done(&law);
    return session_close(&s, code);
}

static void check_person(const struct person *p, struct findings *f)
{
    const struct bytes party = bytes_text(p->cells[PEOPLE_PARTY]);
    const char *iban = p->cells[PEOPLE_IBAN];
    struct sepa_holder holder;
    const char *problem = iban[0] == '\0' ? NULL : sepa_iban(iban, holder.iban);
    if (!name_party_valid(party)) {
        find_fault(f, &p->at, party, "no name of a party, which has a-z 0-9 . _ : - and no blank");
    }
    if (problem != NULL) { /* the names are still usable; the bank commands refuse the account */
        find_notice(f, &p->at, bytes_text(iban), "%s", problem);
    }
}

static void show_people(const struct people *people)
{
    json_t *all = json_array();
    for (const struct person *p = people->list; p < people->list + people->count; p++) {
        json_array_append_new(all, json_pack("{ss ss sb}", "party", p->cells[PEOPLE_PARTY], "name",
                                             p->cells[PEOPLE_NAME], "role", p->is_role));
    }
    show_json_line(json_pack("{so}", "people", all));
}

static int run_check(const struct given *g)
{
    const char *contract = given_value(g, "contract");
    const char *owner = given_value(g, "owner");
    struct findings findings = {0};
    struct people people;
    const int code = owner == NULL ? EXIT_DONE : check_owner(g, contract, owner);
    if (code != EXIT_DONE) {
        return code;
    }
    people_read(g->arguments[0], contract, &people, &findings);
    for (size_t i = 0; i < people.count; i++) {
        check_person(&people.list[i], &findings);
    }
    contacts_check(&people, &findings);
    const bool good = findings_report(&findings);
    if (good && g->json) {
        show_people(&people);
    } else if (good) {
        printf("people: %zu\n", people.count);
    }
    people_done(&people);
    return good ? EXIT_DONE : EXIT_USAGE;
}

const struct command DIRECTORY_CHECK = {
    "directory check",
    "FILE",
    1,
    1,
    "Check a people list for a gateway's directory\n\n"
    "The gateway runs this check before it stores a list. Only --owner needs a ledger.",
    CHECK_OPTIONS,
    "  concordat directory check people.csv\n"
    "  concordat directory check members.xlsx --contract solar.roquefort --json\n",
    run_check};

/* ---- names ---- */

static const struct option NAMES_OPTIONS[] = {
    {"lists", "DIR", "the contract's folder in the directory, with a file OWNER.csv per list",
     false},
    {"reader", "PARTY", "the party whose profile this is", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct lookup {
    struct law law;
    const char *reader; /* "": a certificate */
    json_t *owners, *own;
    json_t *visible, *hidden; /* party: name */
};

static bool word_is(const char *word, size_t size, const char *text)
{
    return size > 0 && strlen(text) == size && strncasecmp(word, text, size) == 0;
}

/* The column "visible to" has a word for everybody, alone, or party names. */
static bool is_disclosed(const char *cell, const char *reader)
{
    static const char *const EVERYBODY[] = {"everybody", "everyone",      "all",      "public",
                                            "tous",      "tout le monde", "iedereen", "alle"};
    static const char SEPARATORS[] = " ,;\t\r\n";
    bool disclosed = false;
    for (size_t i = 0; i < sizeof EVERYBODY / sizeof *EVERYBODY; i++) {
        disclosed = disclosed || strcasecmp(cell, EVERYBODY[i]) == 0;
    }
    while (*cell != '\0' && !disclosed) {
        const size_t size = strcspn(cell, SEPARATORS);
        disclosed = word_is(cell, size, reader);
        cell += size + strspn(cell + size, SEPARATORS);
    }
    return disclosed;
}

static json_t *own_entry(const struct people *people, const char *party, struct arena *a)
{
    const struct contact listed = contacts_find(people, party, a);
    const struct contact c = contact_clean(a, &listed);
    return json_pack("{ss ss ss}", "name", c.name, "address", contact_address(a, &c, &c), "iban",
                     c.iban);
}

/* The first list that has a party provides its name, unless the reader's own list has it. */
static void take_person(struct lookup *l, const struct person *p, bool is_own_list)
{
    const char *party = p->cells[PEOPLE_PARTY];
    const bool is_reader = strcmp(party, l->reader) == 0;
    const bool visible = is_own_list || is_reader ||
                         is_disclosed(p->cells[PEOPLE_VISIBLE], l->reader) ||
                         rules_declares_party(law_today(&l->law), bytes_text(party));
    if (p->cells[PEOPLE_NAME][0] == '\0' ||
        (!is_own_list && json_object_get(l->visible, party) != NULL)) {
        return;
    }
    if (visible) {
        json_object_set_new(l->visible, party, json_string(p->cells[PEOPLE_NAME]));
        json_object_del(l->hidden, party);
    } else if (json_object_get(l->hidden, party) == NULL) {
        json_object_set_new(l->hidden, party, json_string(p->cells[PEOPLE_NAME]));
    }
}

/* Findings are not printed, since they quote other people's cells. */
static void take_list(struct lookup *l, const char *folder, struct bytes owner)
{
    char path[PATH_MAX];
    struct findings findings = {0};
    struct people people;
    snprintf(path, sizeof path, "%s/%.*s.csv", folder, (int)owner.size, (const char *)owner.data);
    if (access(path, F_OK) != 0) {
        return;
    }
    json_array_append_new(l->owners, json_stringn((const char *)owner.data, owner.size));
    people_read(path, l->law.name, &people, &findings);
    people_bind_roles(&people, law_today(&l->law));
    if (findings.fault_count > 0) {
        complain(EXIT_DONE, "%s is ignored; `concordat directory check` lists its errors", path);
    } else if (l->own == NULL && people_find(&people, l->reader) != NULL) {
        l->own = own_entry(&people, l->reader, &people.arena);
    }
    for (size_t i = 0; i < people.count && findings.fault_count == 0; i++) {
        take_person(l, &people.list[i], bytes_equal(owner, bytes_text(l->reader)));
    }
    findings_done(&findings);
    people_done(&people);
}

static bool reveal(void *ctx, const char *party)
{
    struct lookup *l = ctx;
    json_t *name = json_object_get(l->hidden, party);
    return name != NULL && json_object_set(l->visible, party, name) == 0 &&
           json_object_del(l->hidden, party) == 0;
}

static err look_up(struct lookup *l, const char *folder)
{
    for (size_t i = 0; counterparties_declared(&l->law, i).size > 0; i++) {
        const struct bytes owner = counterparties_declared(&l->law, i);
        size_t first = 0; /* a party can have several roles */
        while (!bytes_equal(counterparties_declared(&l->law, first), owner)) {
            first++;
        }
        if (first == i) {
            take_list(l, folder, owner);
        }
    }
    struct counterparties_search search = {reveal, l, json_object_size(l->hidden)};
    return counterparties_find(&l->law, &search);
}

static void show_names(const struct lookup *l, bool json)
{
    if (json) {
        show_json_line(
            json_pack("{sO sO sO*}", "owners", l->owners, "names", l->visible, "own", l->own));
        return;
    }
    for (void *at = json_object_iter(l->visible); at != NULL;
         at = json_object_iter_next(l->visible, at)) {
        printf("%s\t", json_object_iter_key(at));
        json_dumpf(json_object_iter_value(at), stdout, JSON_ENCODE_ANY);
        putchar('\n');
    }
}

static int run_names(const struct given *g)
{
    const char *folder = given_value(g, "lists");
    const char *reader = given_value(g, "reader");
    struct session s;
    if (folder == NULL || access(folder, X_OK) != 0) {
        return complain(EXIT_USAGE,
                        "directory names needs --lists DIR, a folder that you can read");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    struct lookup l = {.reader = reader == NULL ? "" : reader,
                       .owners = json_array(),
                       .visible = json_object(),
                       .hidden = json_object()};
    err e = law_load(&s, g->arguments[0], &l.law);
    if (!failed(e)) {
        e = look_up(&l, folder);
        law_done(&l.law);
    }
    if (!failed(e)) {
        show_names(&l, g->json);
    }
    json_decref(l.owners);
    json_decref(l.own);
    json_decref(l.visible);
    json_decref(l.hidden);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command DIRECTORY_NAMES = {
    "directory names",
    "CONTRACT",
    1,
    1,
    "List the display names that a reader may see\n\n"
    "The gateway runs this command with its caller's session. A name is shown if a row\n"
    "that the profile may read names its party, or if the list discloses it.",
    NAMES_OPTIONS,
    "  concordat directory names solar.roquefort --lists directory/solar.roquefort --reader c01\n",
    run_names};
