/* Party names are global: whoever holds the key of a name reads its data in every contract. So a
 * list may bring in a name that is used elsewhere only after the manager has confirmed it. */
#include <string.h>

#include "apps/common/lists/list_import.h"
#include "apps/common/retention/retention.h"
#include "input/json_access.h"
#include "proto/methods.h"
#include "proto/persons.h"

struct batch {
    struct bytes names[CHECK_NAMES_MAX];
    uint64_t lines[CHECK_NAMES_MAX];
    size_t count;
};

static bool is_confirmed(const struct option_values *confirmed, const char *name)
{
    for (size_t i = 0; i < confirmed->count; i++) {
        const char *value = confirmed->items[i];
        if (strcmp(value, "*") == 0 || strcasecmp(value, name) == 0) {
            return true;
        }
    }
    return false;
}

static err ask(struct list_import *m, struct batch *b, struct bytes *ret)
{
    const struct check_names_request q = {bytes_text(m->law->name), m->event, b->names, b->count};
    check_names_request_encode(&q, &m->session->request);
    return session_ask(m->session, METHOD_CHECK_NAMES, ret);
}

/* Registering a member before admitting her is an ordinary order of work. */
static bool is_only_registered(const struct check_names_reply *r, struct bytes name)
{
    for (size_t i = 0; i < r->registered_only_count; i++) {
        if (bytes_equal(r->registered_only[i], name)) {
            return true;
        }
    }
    return false;
}

/* A contract that has deleted a member cannot tell her name from a stranger's. */
static void tell_taken(const struct list_import *m, unsigned long long line, const char *name,
                       bool deletes_members)
{
    if (deletes_members) {
        complain(EXIT_REFUSED,
                 "%s:%llu: %s is known to the ledger, but is no member of %s. If `retention run` "
                 "has deleted this former member, delete her line; otherwise choose another name, "
                 "or confirm with --same-person %s",
                 m->path, line, name, m->law->name, name);
    } else {
        complain(EXIT_REFUSED,
                 "%s:%llu: the name %s is already in use outside %s; choose another name, or "
                 "confirm with --same-person %s",
                 m->path, line, name, m->law->name, name);
    }
}

static err check_batch(struct list_import *m, struct batch *b)
{
    struct check_names_reply *r = NULL;
    struct bytes answer = {NULL, 0};
    struct retention_floors floors;
    TRY(retention_read_floors(m->law, NULL, &floors));
    TRY(ask(m, b, &answer));
    TRY(check_names_reply_decode(answer, &m->session->arena, &r, &m->session->why));
    for (size_t i = 0, next = 0; i < b->count && next < r->taken_count; i++) {
        if (bytes_equal(b->names[i], r->taken[next])) {
            const char *name = arena_text(&m->arena, r->taken[next++]);
            if (is_only_registered(r, b->names[i])) {
                report_warning(
                    "%s:%llu: your institution has already registered %s; that party will "
                    "read this member's data",
                    m->path, (unsigned long long)b->lines[i], name);
                continue;
            }
            json_array_append_new(m->taken, json_string(name));
            tell_taken(m, b->lines[i], name, floors.earliest != NO_DAY);
        }
    }
    b->count = 0;
    return err_ok();
}

json_t *list_import_new_parties(const struct list_import *m)
{
    json_t *parties = json_object();
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        for (size_t i = 0; i < m->argument_count && !row->there; i++) {
            const struct event_argument *a = &m->arguments[i];
            const char *name = json_string_value(
                json_object_getn(row->args, (const char *)a->name.data, a->name.size));
            if (name != NULL && bytes_equal(a->type, bytes_text("party")) &&
                json_object_get(parties, name) == NULL) {
                json_set_int(parties, name, (json_int_t)row->at.line);
            }
        }
    }
    return parties;
}

err list_import_check_parties(struct list_import *m, json_t *parties)
{
    struct batch b = {.count = 0};
    const char *name;
    json_t *line;
    json_object_foreach(parties, name, line)
    {
        if (!is_confirmed(&m->options.same_people, name)) {
            b.lines[b.count] = (uint64_t)json_integer_value(line);
            b.names[b.count++] = bytes_text(name);
        }
        if (b.count == CHECK_NAMES_MAX) {
            TRY(check_batch(m, &b));
        }
    }
    return b.count == 0 ? err_ok() : check_batch(m, &b);
}

err list_import_check_names(struct list_import *m)
{
    json_auto_t *parties = list_import_new_parties(m);
    err e = list_import_check_parties(m, parties);
    if (err_is(e, ERR_DENIED) && m->facts->anyone) {
        report_warning("this profile cannot check whether these names are in use "
                       "elsewhere; make sure that they are the right people");
        e = err_ok();
    } else if (err_is(e, ERR_DENIED)) {
        e = err_wrapf(&m->session->why, e,
                      "this profile cannot check whether the names are in use elsewhere; use the "
                      "signer's profile, or confirm all names with --same-person '*'");
    }
    if (json_array_size(m->taken) > 0) {
        complain(EXIT_REFUSED,
                 "nothing was sent: whoever holds the key of such a name could read this member's "
                 "data. A prefix of your own, as in mytown.c01, keeps names unique");
    }
    return e;
}
