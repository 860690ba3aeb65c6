/* concordat directory names: who sees which name (docs/reference/directory.md). */
#include "apps/common/commands.h"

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
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct open_list {
    struct list_index *index;
    int64_t edition;
};

struct lookup {
    struct law *law;
    const char *reader; /* "": a certificate */
    size_t names_max;
    struct open_list *lists; /* owned; in the order of the header */
    size_t list_count;
    size_t hidden; /* at most so many names are not visible yet */
    json_t *owners, *registered, *own;
    int own_urgency;
    json_t *names; /* by party */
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
    if (s.is_readers && people <= l->names_max) {
        index_each_listed(list->stored.index, take_name, &s);
        return;
    }
    const size_t before = json_object_size(l->names);
    take_name(&s, l->reader);
    json_t *declared = counterparties_of_header(l->law);
    for (size_t i = 0; i < json_array_size(declared); i++) {
        take_name(&s, json_string_value(json_array_get(declared, i)));
    }
    json_decref(declared);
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
        complain(EXIT_DONE, "%s", l->law->session->why.text);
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
    l->lists[l->list_count++] = (struct open_list){list->stored.index, in_force_edition(list)};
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

static err look_up(struct lookup *l, struct folder *folder)
{
    TRY(in_force_each(l->law, folder, take_list, l));
    return counterparties_find(l->law, &(struct counterparties_search){reveal, l, l->hidden});
}

static void show_names(const struct lookup *l, bool json)
{
    if (json) {
        show_json_line(json_pack("{sO sO sO* sO*}", "owners", l->owners, "names", l->names, "own",
                                 l->own, "registered",
                                 json_array_size(l->registered) > 0 ? l->registered : NULL));
        return;
    }
    for (void *at = json_object_iter(l->names); at != NULL;
         at = json_object_iter_next(l->names, at)) {
        printf("%s\t", json_object_iter_key(at));
        json_dumpf(json_object_iter_value(at), stdout, JSON_ENCODE_ANY);
        putchar('\n');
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
                        "directory names needs --lists DIR, a folder that you can read");
    }
    struct lookup l = {.law = &c->law,
                       .reader = reader == NULL ? "" : reader,
                       .names_max = c->folder.in_job ? LIST_NAMES_SHOWN_MAX : SIZE_MAX,
                       .owners = json_array(),
                       .registered = json_array(),
                       .names = json_object()};
    const err e = look_up(&l, &c->folder);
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

const struct command DIRECTORY_NAMES = {
    "directory names",
    "CONTRACT",
    1,
    1,
    "List the display names that a reader may see\n\n"
    "The gateway runs this command with its caller's session. A name is shown if a row\n"
    "that the profile may read names its party, or if the list discloses it.",
    OPTIONS,
    "  concordat directory names solar.roquefort --lists directory/solar.roquefort --reader c01\n",
    run};
