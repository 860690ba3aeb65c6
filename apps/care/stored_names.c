#include "apps/care/stored_names.h"

#include <unistd.h>

#include "apps/common/directory/list_in_force.h"
#include "cli/common/session.h"
#include "cli/common/show.h"

struct search {
    const char *reader;
    json_t *parties, *names;
    const struct list_in_force *list;
};

static void take_name(void *ctx, const char *party)
{
    const struct search *s = ctx;
    if (party[0] == '\0' || json_object_get(s->names, party) != NULL) {
        return;
    }
    const struct index_row *row =
        index_as_of(index_versions(s->list->stored.index, party), in_force_edition(s->list));
    if (row != NULL && row->person.cells[PEOPLE_NAME][0] != '\0') {
        json_object_set_new(s->names, party, show_text(bytes_text(row->person.cells[PEOPLE_NAME])));
    }
}

static err take_list(void *ctx, struct list_in_force *list)
{
    struct search *s = ctx;
    list->stored.quick = true;
    TRY(stored_list_open(&list->stored));
    TRY(list->registration.registered ? in_force_read_entries(list, list->stored.owner)
                                      : stored_list_refresh(&list->stored));
    s->list = list;
    for (void *at = json_object_iter(s->parties); at != NULL;
         at = json_object_iter_next(s->parties, at)) {
        take_name(s, json_object_iter_key(at));
    }
    index_each_disclosed(list->stored.index, s->reader, take_name, s);
    return stored_list_status(&list->stored);
}

json_t *stored_names_find(struct law *care, const char *reader, json_t *parties)
{
    struct session *s = care->session;
    struct search search = {.reader = reader, .parties = parties, .names = json_object()};
    struct folder folder = {0};
    err e = folder_locate(given_value(s->given, "directory"), s, care->name, &folder);
    if (!failed(e) && access(folder.path, X_OK) == 0) {
        e = in_force_each(care, &folder, take_list, &search);
    }
    if (failed(e)) {
        report_warning("names are left out: %s", s->why.text);
    }
    folder_close(&folder);
    return search.names;
}
