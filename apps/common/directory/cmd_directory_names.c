/* concordat directory list-names: who sees which name (docs/reference/directory.md). */
#include "apps/common/commands.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_store.h"
#include "apps/common/people/contacts.h"
#include "apps/common/people/counterparties.h"
#include "base/mem.h"
#include "base/name.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"lists", "DIR", "the contract's folder, instead of --directory", false},
    {"reader", "PARTY", "the party whose profile this is", false},
    {"search", "TEXT", "only names with these words, whatever their accents, case and order",
     false},
    {"party", "PARTY", "only this party's name, besides those that the reader always sees", true},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

#define DIGITS "0123456789"

enum { BATCH_PARTIES = 100, SEARCH_RESULTS_MAX = 100 };

struct open_list {
    struct list_index *index;
    int64_t edition;
    bool is_readers;
};

struct lookup {
    struct law *law;
    const char *reader; /* "": a certificate */
    size_t names_max;
    bool selects;            /* by --search or --party */
    struct open_list *lists; /* owned; in the order of the header */
    size_t list_count;
    size_t people; /* in the reader's own list */
    size_t hidden; /* at most so many names are not visible yet */
    json_t *owners, *registered, *own;
    int own_urgency;
    json_t *names; /* by party */
    bool more;     /* a search has further results */
};

/* One list, while its names are added. */
struct source {
    struct lookup *lookup;
    const struct list_in_force *list;
    bool is_readers;
};

static bool set_name(struct lookup *l, const struct index_row *row)
{
    return row != NULL && row->person.cells[PEOPLE_NAME][0] != '\0' &&
           json_object_size(l->names) < l->names_max &&
           json_object_set_new(l->names, row->person.cells[PEOPLE_PARTY],
                               json_string(row->person.cells[PEOPLE_NAME])) == 0;
}

/* The first list that has a party provides its name, unless the reader's own list has it. */
static void take_name(void *context, const char *party)
{
    const struct source *s = context;
    if (s->is_readers || json_object_get(s->lookup->names, party) == NULL) {
        const struct index_versions versions = index_versions(s->list->stored.index, party);
        const struct index_row *row = in_force_row(s->list, versions);
        (void)set_name(s->lookup,
                       row != NULL ? row : index_as_of(versions, in_force_edition(s->list)));
    }
}

static void take_names(struct lookup *l, const struct list_in_force *list)
{
    struct source s = {l, list, strcmp(list->line.parties[0], l->reader) == 0};
    const size_t people = (size_t)index_source(list->stored.index).people;
    l->people += s.is_readers ? people : 0;
    if (s.is_readers && people <= l->names_max && !l->selects) {
        index_each_listed(list->stored.index, take_name, &s);
        return;
    }
    const size_t before = json_object_size(l->names);
    take_name(&s, l->reader);
    json_auto_t *declared = counterparties_of_header(l->law);
    for (size_t i = 0; i < json_array_size(declared); i++) {
        take_name(&s, json_string_value(json_array_get(declared, i)));
    }
    index_each_disclosed(list->stored.index, l->reader, take_name, &s);
    const size_t taken = json_object_size(l->names) - before;
    l->hidden += people > taken ? people - taken : 0;
}

static json_t *contact_json(const struct index_row *row, const char *party)
{
    struct people one;
    people_init(&one);
    if (row != NULL) {
        people_add(&one, &row->person);
    }
    const struct contact listed = contacts_find(&one, party, &one.arena);
    const struct contact c = contact_clean(&one.arena, &listed);
    json_t *json = json_pack("{ss ss ss}", "name", c.name, "address",
                             contact_address(&one.arena, &c, &c), "iban", c.iban);
    people_done(&one);
    return json;
}

/* An account that needs her attention comes before a signed one, and that before any other. */
static int urgency(const struct registry_entry *entry, const struct index_row *row)
{
    if (entry == NULL) {
        return row != NULL;
    }
    return entry->status.state == ACCOUNT_PAYABLE ? 2 : 3;
}

static void take_own_entry(struct lookup *l, const struct list_in_force *list)
{
    const struct registry_entry *entry = registry_entries_listed(&list->entries, l->reader);
    const struct index_row *row = in_force_row(list, index_versions(list->stored.index, l->reader));
    if (urgency(entry, row) <= l->own_urgency) {
        return;
    }
    l->own_urgency = urgency(entry, row);
    json_decref(l->own);
    l->own = contact_json(row, l->reader);
    if (entry != NULL) {
        json_object_update_missing_new(l->own, in_force_account(list, entry));
    }
}

/* An edit on disk does not count for a registered list. */
static err open_index(struct list_in_force *list)
{
    list->stored.quick = true;
    TRY(stored_list_open(&list->stored));
    return list->registration.registered ? err_ok() : stored_list_refresh(&list->stored);
}

static err take_list(void *context, struct list_in_force *list)
{
    struct lookup *l = context;
    if (failed(open_index(list))) {
        report_warning("%s", l->law->session->why.text);
        index_close(list->stored.index);
        list->stored.index = index_open(NULL);
    }
    if (list->stored.has_file) {
        json_array_append_new(l->owners, json_string(list->line.parties[0]));
    }
    if (list->registration.registered) {
        json_array_append_new(l->registered, json_string(list->stored.owner));
    }
    TRY(in_force_read_entries(list, list->stored.owner));
    if (name_party_valid(bytes_text(l->reader))) {
        TRY(in_force_read_entries(list, l->reader));
        take_own_entry(l, list);
    }
    take_names(l, list);
    TRY(stored_list_status(&list->stored));
    l->lists = mem_resize(l->lists, l->list_count + 1, sizeof *l->lists);
    l->lists[l->list_count++] = (struct open_list){list->stored.index, in_force_edition(list),
                                                   strcmp(list->line.parties[0], l->reader) == 0};
    list->stored.index = NULL;
    return err_ok();
}

static bool reveal(void *context, const char *party)
{
    struct lookup *l = context;
    for (size_t i = 0; i < l->list_count && json_object_get(l->names, party) == NULL; i++) {
        if (set_name(l,
                     index_as_of(index_versions(l->lists[i].index, party), l->lists[i].edition))) {
            return true;
        }
    }
    return false;
}

/* ---- some parties ---- */

struct selection {
    struct lookup *lookup;
    const struct open_list *list;   /* that is being searched */
    const struct name_words *words; /* NULL: no search */
    const char *number;             /* the search, if it may be somebody's number; else NULL */
    json_t *batch;                  /* parties whose rows are still to be looked for */
    err failure;
};

static const struct index_row *row_in(const struct open_list *list, const char *party)
{
    return index_as_of(index_versions(list->index, party), list->edition);
}

/* It asks the node even if there is no party, so that its duration tells nothing of hidden ones. */
static err reveal_batch(struct selection *s)
{
    const char *party;
    const json_t *readable;
    if (json_object_size(s->batch) == 0) {
        json_object_set_new(s->batch, "ledger", json_false());
    }
    TRY(counterparties_among(s->lookup->law, s->batch));
    json_object_foreach(s->batch, party, readable)
    {
        if (json_is_true(readable)) {
            (void)reveal(s->lookup, party);
        }
    }
    json_object_clear(s->batch);
    return err_ok();
}

/* An owner sees her whole list. Anybody else must read a row that names the party. */
static bool select_party(struct selection *s, const char *party)
{
    struct lookup *l = s->lookup;
    for (size_t i = 0; i < l->list_count; i++) {
        if (l->lists[i].is_readers) {
            (void)set_name(l, row_in(&l->lists[i], party));
        }
    }
    if (json_object_get(l->names, party) == NULL && name_party_valid(bytes_text(party))) {
        json_object_set_new(s->batch, party, json_false());
    }
    if (json_object_size(s->batch) == BATCH_PARTIES) {
        s->failure = reveal_batch(s);
    }
    return !failed(s->failure);
}

/* NULL unless the text has a digit and can be the end of a party's name. */
static const char *number_in(const char *text, char ret[PARTY_SIZE])
{
    if (text == NULL || strlen(text) >= PARTY_SIZE || strpbrk(text, DIGITS) == NULL) {
        return NULL;
    }
    for (size_t i = 0; i <= strlen(text); i++) {
        ret[i] = (char)tolower((unsigned char)text[i]);
    }
    return name_party_valid(bytes_text(ret)) ? ret : NULL;
}

/* `town.c0104` has the numbers c0104, 0104 and 104. */
static bool has_number(const char *party, const char *number)
{
    const char *dot = strrchr(party, '.');
    const char *last = dot == NULL ? party : dot + 1;
    const char *digits = last + strcspn(last, DIGITS);
    return strcmp(last, number) == 0 || strcmp(digits, number) == 0 ||
           strcmp(digits + strspn(digits, "0"), number) == 0;
}

static bool is_match(const struct selection *s, const char *party, const char *name)
{
    return name_words_match(s->words, name) || (s->number != NULL && has_number(party, s->number));
}

static void keep_matches(const struct selection *s, size_t most)
{
    struct lookup *l = s->lookup;
    const char *party;
    json_t *name;
    void *next;
    size_t kept = 0;
    json_object_foreach_safe(l->names, next, party, name)
    {
        if (!is_match(s, party, json_string_value(name)) || ++kept > most) {
            json_object_del(l->names, party);
        }
    }
    l->more = kept > most;
}

static bool select_match(void *context, const char *party)
{
    struct selection *s = context;
    const struct index_row *row = row_in(s->list, party);
    if (row == NULL || !is_match(s, party, row->person.cells[PEOPLE_NAME])) {
        return true;
    }
    return select_party(s, party) && json_object_size(s->lookup->names) <= SEARCH_RESULTS_MAX;
}

static err select_names(struct lookup *l, const struct given *g)
{
    const char *text = given_value(g, "search");
    const struct name_words words = name_words_of_search(text == NULL ? "" : text);
    char number[PARTY_SIZE];
    struct selection s = {
        .lookup = l, .words = &words, .number = number_in(text, number), .batch = json_object()};
    bool asks = text != NULL && l->list_count > 0;
    if (text != NULL) {
        keep_matches(&s, SIZE_MAX);
    }
    for (size_t i = 0; words.count > 0 && i < l->list_count && !failed(s.failure); i++) {
        s.list = &l->lists[i];
        index_search(s.list->index, &words, select_match, &s);
        if (s.number != NULL && !failed(s.failure)) {
            index_search_ending(s.list->index, s.number, select_match, &s);
        }
        asks = asks && !s.list->is_readers;
    }
    for (size_t i = 0; l->list_count > 0 && given_each(g, "party", i) != NULL &&
                       select_party(&s, given_each(g, "party", i));
         i++) {
    }
    if (!failed(s.failure) && (asks || json_object_size(s.batch) > 0)) {
        s.failure = reveal_batch(&s);
    }
    if (text != NULL) {
        keep_matches(&s, SEARCH_RESULTS_MAX);
    }
    json_decref(s.batch);
    return s.failure;
}

/* ---- the command ---- */

static err look_up(struct lookup *l, struct directory_command *c)
{
    TRY(in_force_each(l->law, &c->folder, take_list, l));
    if (!l->selects) {
        return counterparties_find(l->law, &(struct counterparties_search){reveal, l, l->hidden});
    }
    TRY(select_names(l, c->given));
    for (size_t i = 0; i < l->list_count; i++) {
        TRY(index_status(l->lists[i].index, &c->session.why));
    }
    return err_ok();
}

static void show_names(const struct lookup *l, bool json)
{
    if (json) {
        show_json_line(json_pack("{sO sO sO* sO* so* so*}", "owners", l->owners, "names", l->names,
                                 "own", l->own, "registered",
                                 json_array_size(l->registered) > 0 ? l->registered : NULL,
                                 "people", l->selects ? json_integer((json_int_t)l->people) : NULL,
                                 "more", l->more ? json_true() : NULL));
        return;
    }
    for (void *at = json_object_iter(l->names); at != NULL;
         at = json_object_iter_next(l->names, at)) {
        printf("%s\t", json_object_iter_key(at));
        json_dumpf(json_object_iter_value(at), stdout, JSON_ENCODE_ANY);
        putchar('\n');
    }
    if (l->more) {
        report_note("more than %d names match; add a word", SEARCH_RESULTS_MAX);
    }
}

static err list_names(struct directory_command *c)
{
    const char *reader = given_value(c->given, "reader");
    if (given_has(c->given, "lists")) {
        snprintf(c->folder.path, sizeof c->folder.path, "%s", given_value(c->given, "lists"));
    } else if (reader == NULL) {
        reader = c->session.profile.party;
    }
    if (access(c->folder.path, X_OK) != 0) {
        return err_fail(&c->session.why, ERR_INVALID,
                        "directory list-names needs --lists DIR, a folder that you can read");
    }
    struct lookup l = {.law = &c->law,
                       .reader = reader == NULL ? "" : reader,
                       .names_max = c->folder.in_job ? LIST_NAMES_SHOWN_MAX : SIZE_MAX,
                       .selects = given_has(c->given, "search") || given_has(c->given, "party"),
                       .owners = json_array(),
                       .registered = json_array(),
                       .names = json_object()};
    const err e = look_up(&l, c);
    if (!failed(e)) {
        show_names(&l, c->given->json);
    }
    for (size_t i = 0; i < l.list_count; i++) {
        index_close(l.lists[i].index);
    }
    free(l.lists);
    json_decref(l.owners);
    json_decref(l.registered);
    json_decref(l.own);
    json_decref(l.names);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], list_names);
}

const struct command DIRECTORY_LIST_NAMES = {
    "directory list-names",
    "CONTRACT",
    1,
    1,
    "List the display names that a reader may see\n\n"
    "The gateway runs this command with its caller's session. A name is shown if a row\n"
    "that the profile may read names its party, or if the list discloses it.\n"
    "A search finds at most 100 names, among those alone.",
    OPTIONS,
    "  concordat directory list-names solar.roq --lists directory/solar.roq --reader "
    "c01\n"
    "  concordat directory list-names taxes.annecy --search 'zwahlen yv'\n",
    run};
