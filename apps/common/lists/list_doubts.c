/* Rows that a contract would accept, but that are probably typing errors. */
#include "apps/common/directory/folder.h"
#include "apps/common/directory/stored_file.h"
#include "apps/common/lists/list_import.h"
#include "apps/formats/bank/sepa.h"
#include "apps/formats/text/name_list.h"
#include "base/map.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

/* ---- parties ---- */

static bool takes_party(const struct list_import *m)
{
    bool takes = false;
    for (size_t i = 0; i < m->argument_count; i++) {
        takes |= bytes_equal(m->arguments[i].type, bytes_text("party"));
    }
    return takes;
}

/* False if the signer has no stored list, or it cannot be read: `directory verify` says why. */
static bool read_people(struct list_import *m, const char *directory, struct people *ret)
{
    struct folder folder = {0};
    struct findings findings = {0};
    struct bytes owner = {0};
    char path[PATH_MAX];
    bool found =
        !failed(list_import_owner(m, &owner)) &&
        !failed(folder_locate(directory, m->session, m->law->name, &folder)) &&
        folder_find(&folder,
                    arena_printf(&m->arena, "%s" FILE_SUFFIX, arena_text(&m->arena, owner)), path);
    if (found) {
        stored_file_read_people(path, m->law->name, ret, &findings);
        people_bind_roles(ret, law_today(m->law));
        found = findings.fault_count == 0;
    }
    findings_done(&findings);
    folder_close(&folder);
    return found;
}

/* A list need not have every party of any event: a sensor, for one, is no person. */
static void note_unlisted(struct list_import *m, const struct people *people)
{
    json_auto_t *parties = list_import_new_parties(m);
    struct name_list unlisted = {0};
    const char *name;
    json_t *line;
    json_object_foreach(parties, name, line)
    {
        if (people_find(people, name) == NULL) {
            name_list_add(
                &unlisted,
                arena_printf(&m->arena, "%s (%s:%lld)", name, m->path, json_integer_value(line)),
                &m->arena);
        }
    }
    if (unlisted.count > 0) {
        find_note(&m->findings, NULL, bytes_of(NULL, 0), "not in your people list: %s",
                  name_list_text(&unlisted, &m->arena));
    }
}

static void check_payers(struct list_import *m, const struct people *people)
{
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        const char *payer = json_get_text_or_null(row->args, "payer");
        if (!row->there && payer != NULL && people_find(people, payer) == NULL) {
            find_fault(&m->findings, &row->at, bytes_text(payer),
                       "this payer is not in the people list; correct her name, or add her to the "
                       "list first");
        }
    }
}

/* ---- payment references ---- */

struct references {
    struct list_import *import;
    struct map rows; /* the new ones, by reference */
};

static const char *id_of(const struct import_row *row)
{
    const char *id = json_get_text_or_null(row->args, "id");
    return id == NULL ? "" : id;
}

/* The contract itself rejects an equal id. */
static void compare_ids(struct references *r, const struct import_row *row, const char *other)
{
    if (row != NULL && strcmp(id_of(row), other) != 0) {
        struct list_import *m = r->import;
        const char *both = arena_printf(&m->arena, "%s, %s", id_of(row), other);
        find_fault(&m->findings, &row->at, bytes_text(both),
                   "these bills would have the same payment reference, so that their payments "
                   "are not booked automatically; choose another id");
    }
}

static void on_bill(void *ctx, struct table_row *row)
{
    struct references *r = ctx;
    char reference[SEPA_ID_SIZE];
    if (sepa_reference(field_text(row, "id"), reference)) {
        compare_ids(r, map_get(&r->rows, bytes_text(reference)), field_text(row, "id"));
    }
}

static bool issues_bills(const struct list_import *m)
{
    const struct rules_program *p = m->law->programs[0];
    return program_has_field(p, "bank_item", "holder") && program_has_field(p, "bill", "id") &&
           (bytes_equal(m->event, bytes_text("assess")) ||
            bytes_equal(m->event, bytes_text("supplement")));
}

static err check_references(struct list_import *m)
{
    struct references r = {.import = m};
    char reference[SEPA_ID_SIZE];
    map_init(&r.rows, 0, 0);
    for (struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (!row->there && sepa_reference(id_of(row), reference)) {
            const struct import_row *earlier = map_put(&r.rows, bytes_text(reference), row);
            compare_ids(&r, row, id_of(earlier == NULL ? row : earlier));
        }
    }
    const struct table_scan bills = {m->law->programs[0], "bill", NULL, ROWS_OPTIONAL, on_bill, &r};
    struct rows rows;
    const err e = r.rows.count == 0 ? err_ok() : rows_for_each(m->session, &bills, false, &rows);
    map_done(&r.rows);
    return e;
}

static err check_parties(struct list_import *m, const char *directory)
{
    struct people people = {0};
    const bool found = read_people(m, directory, &people);
    if (found && issues_bills(m)) {
        check_payers(m, &people);
    } else if (found) {
        note_unlisted(m, &people);
    }
    people_done(&people);
    if (!found && issues_bills(m)) {
        return err_fail(&m->session->why, ERR_INVALID,
                        "a roll's payers must be in your people list; store it first, with "
                        "`concordat directory store %s FILE`",
                        m->law->name);
    }
    return err_ok();
}

err list_import_find_doubts(struct list_import *m, const char *directory)
{
    if (!m->admits && takes_party(m)) {
        TRY(check_parties(m, directory));
    }
    return issues_bills(m) ? check_references(m) : err_ok();
}
