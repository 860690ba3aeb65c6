#include "apps/energy/import/settled.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "proto/service.h"
#include "rules/model/civil.h"

enum { PLACE_MAX = 4096 };

/* A table, or the part of it before the start in its keys, read in order of time. */
struct walk {
    char *place; /* owned: "reading", "made[\"p01\"]" */
    uint32_t start_key;
    struct buf token; /* of the first page */
    struct rows rows; /* at the first row after the slot */
    json_t *slot;     /* owned: the rows of the slot that was asked for last; NULL: not begun */
    int64_t slot_s;
    bool ended;
};

struct settled {
    struct session *session;
    const struct rules_program *program;
    struct walk **walks; /* owned */
    size_t walk_count;
    struct settled_reading *found; /* owned */
    size_t room;
    bool warned;
};

/* ---- pages ---- */

static bool start_of(const struct walk *w, const json_t *row, int64_t *ret)
{
    const char *text = json_string_value(json_array_get(json_object_get(row, "key"), w->start_key));
    struct civil_time time;
    if (text == NULL || civil_time_parse(bytes_text(text), &time) != NUM_OK) {
        return false;
    }
    *ret = time.seconds;
    return true;
}

/* A list may begin at any stored key (query.proto): the first page begins at the slot. */
static err first_token(const struct settled *s, struct walk *w, int64_t start_s)
{
    char place[PLACE_MAX];
    char time[CIVIL_TIME_TEXT_MAX];
    size_t table;
    size_t size = strlen(w->place);
    bool keys = size > 0 && w->place[size - 1] == ']';
    civil_time_print((struct civil_time){.seconds = start_s}, time);
    snprintf(place, sizeof place, "%.*s%s%s]", (int)(size - keys), w->place, keys ? ", " : "[",
             time);
    buf_clear(&w->token);
    return rules_row_prefix(s->program, bytes_text(place), &w->token, &table, &s->session->why);
}

static err next_row(struct settled *s, struct walk *w)
{
    w->ended = !rows_next(&w->rows);
    if (w->rows.partial && !s->warned) {
        session_warn_filtered(bytes_text(w->place));
        s->warned = true;
    }
    return w->ended ? rows_close(&w->rows) : err_ok();
}

/* Collects the rows of the slot in w->slot. */
static err advance(struct settled *s, struct walk *w, int64_t start_s)
{
    if (w->slot == NULL) {
        TRY(first_token(s, w, start_s));
        const struct rows_query query = {
            .request = {.contract = rules_program_facts(s->program)->contract,
                        .place = bytes_text(w->place),
                        .page_size = PAGE_SIZE_MAX,
                        .page_token = buf_bytes(&w->token)},
            .view = ROWS_VISIBLE};
        w->slot = json_array();
        rows_open(&w->rows, s->session, &query);
        TRY(next_row(s, w));
    }
    if (start_s != w->slot_s) {
        json_array_clear(w->slot);
        w->slot_s = start_s;
    }
    while (!w->ended) {
        int64_t row_s = 0;
        if (!start_of(w, w->rows.row.json, &row_s)) {
            field_reject(&w->rows.row, "start");
        } else if (row_s > start_s) {
            break;
        } else if (row_s == start_s) {
            json_array_append(w->slot, w->rows.row.json);
        }
        TRY(next_row(s, w));
    }
    return err_ok();
}

/* ---- places ---- */

/* The keys before the start, which must be known: words, or the party. False: they are not. */
static bool place_of(const struct intake_record *r, const char *party, struct buf *ret,
                     uint32_t *ret_start_key)
{
    buf_put_bytes(ret, r->table);
    for (uint32_t i = 0; i < r->key_count; i++) {
        if (r->keys[i] == INTAKE_START) {
            buf_put_text(ret, i == 0 ? "" : "]");
            *ret_start_key = i;
            return true;
        }
        if (r->keys[i] == INTAKE_METER && party == NULL) {
            return false;
        }
        buf_put_text(ret, i == 0 ? "[\"" : ", \"");
        buf_put_bytes(ret, r->keys[i] == INTAKE_METER ? bytes_text(party) : r->words[i]);
        buf_put_text(ret, "\"");
    }
    return false;
}

static struct walk *walk_of(struct settled *s, const struct intake_record *r, const char *party)
{
    SCOPED(buf) place = buf_empty(PLACE_MAX);
    struct walk *found = NULL;
    uint32_t start_key = 0;
    bool known = place_of(r, party, &place, &start_key) && !place.overflow;
    for (size_t i = 0; known && i < s->walk_count; i++) {
        if (bytes_equal(bytes_text(s->walks[i]->place), buf_bytes(&place))) {
            found = s->walks[i];
        }
    }
    if (known && found == NULL) {
        s->walks = mem_resize(s->walks, s->walk_count + 1, sizeof(struct walk *));
        found = s->walks[s->walk_count++] = mem_new(1, sizeof *found);
        found->start_key = start_key;
        found->place = mem_new(1, place.size + 1);
        memcpy(found->place, place.data, place.size);
        buf_init(&found->token, 1 << 20);
    }
    return found;
}

/* ---- readings ---- */

/* "235.000 Wh" */
static int64_t parse_mwh(const char *text)
{
    static const struct {
        const char *unit;
        int64_t mwh;
    } UNITS[] = {{" Wh", 1000}, {" kWh", 1000000}, {" MWh", 1000000000}};
    size_t digits = strspn(text, "0123456789.");
    int64_t whole = 0;
    int64_t part = 0;
    int64_t parts = 1;
    for (size_t i = 0; i < digits && whole < INT64_C(1000000000000); i++) {
        bool behind = memchr(text, '.', i) != NULL;
        if (text[i] != '.' && !behind) {
            whole = whole * 10 + (text[i] - '0');
        } else if (text[i] != '.' && parts < 1000000000) {
            part = part * 10 + (text[i] - '0');
            parts *= 10;
        }
    }
    for (size_t i = 0; digits > 0 && i < sizeof UNITS / sizeof *UNITS; i++) {
        if (strcmp(text + digits, UNITS[i].unit) == 0 && whole < INT64_MAX / UNITS[i].mwh) {
            return whole * UNITS[i].mwh + part * UNITS[i].mwh / parts;
        }
    }
    return SETTLED_UNKNOWN;
}

static int64_t energy_of(const struct intake_record *r, const json_t *row)
{
    char name[NAME_BYTES_MAX + 1];
    snprintf(name, sizeof name, "%.*s", (int)r->energy.size, (const char *)r->energy.data);
    const char *text = json_get_text_or_null(json_object_get(row, "row"), name);
    return text == NULL ? SETTLED_UNKNOWN : parse_mwh(text);
}

/* The meter of a row of this inlet, or NULL. */
static const char *party_of(const struct intake_record *r, const json_t *row)
{
    const json_t *keys = json_object_get(row, "key");
    const char *party = NULL;
    for (uint32_t i = 0; i < r->key_count; i++) {
        const char *text = json_string_value(json_array_get(keys, i));
        if (text == NULL ||
            (r->keys[i] == INTAKE_WORD && !bytes_equal(bytes_text(text), r->words[i]))) {
            return NULL;
        }
        if (r->keys[i] == INTAKE_METER) {
            party = text;
        }
    }
    return party;
}

err settled_read(struct settled *s, const struct intake_inlet *inlet, const char *party,
                 int64_t start_s, const struct settled_reading **ret, size_t *ret_count)
{
    const struct intake_record *r = &inlet->record;
    struct walk *w = r->table.size == 0 ? NULL : walk_of(s, r, party);
    size_t count = 0;
    *ret = s->found;
    *ret_count = 0;
    if (w == NULL) {
        return err_ok();
    }
    TRY(advance(s, w, start_s));
    JSON_EACH (row, w->slot) {
        const char *of = party_of(r, row);
        if (of == NULL || (party != NULL && strcmp(of, party) != 0)) {
            continue;
        }
        if (count == s->room) {
            s->room = s->room == 0 ? 256 : 2 * s->room;
            s->found = mem_resize(s->found, s->room, sizeof *s->found);
        }
        bool marked = json_get_bool(json_object_get(row, "row"), INTAKE_MARK);
        s->found[count++] = (struct settled_reading){of, energy_of(r, row), marked};
    }
    *ret = s->found;
    *ret_count = count;
    return err_ok();
}

struct settled *settled_new(struct session *s, const struct rules_program *program)
{
    struct settled *new = mem_new(1, sizeof *new);
    new->session = s;
    new->program = program;
    return new;
}

void settled_free(struct settled *s)
{
    for (size_t i = 0; s != NULL && i < s->walk_count; i++) {
        SCOPED_FREE struct walk *w = s->walks[i];
        if (w->slot != NULL && !w->ended) {
            const err e = rows_close(&w->rows);
            require(!failed(e)); /* a failure ends the walk */
        }
        json_decref(w->slot);
        buf_done(&w->token);
        free(w->place);
    }
    if (s != NULL) {
        free(s->walks);
        free(s->found);
        free(s);
    }
}
