#include "cli/import/settled.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "proto/service.h"
#include "rules/model/civil.h"

enum { PAGE_ARENA = 64 << 20, PLACE_MAX = 4096 };

struct stored {
    int64_t start_s;
    json_t *json; /* owned */
};

/* A table, or the part of it before the start in its keys, read in order of time. */
struct walk {
    char *place; /* owned: "reading", "made[\"p01\"]" */
    uint32_t start_key;
    struct arena arena; /* of the page */
    struct stored *rows;
    size_t count, at;
    struct buf token; /* of the next page */
    bool begun, ended;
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

static void forget_page(struct walk *w)
{
    for (size_t i = 0; i < w->count; i++) {
        json_decref(w->rows[i].json);
    }
    w->count = w->at = 0;
    arena_reset(&w->arena);
}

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

static err next_page(struct settled *s, struct walk *w)
{
    struct session *session = s->session;
    struct bytes answer;
    struct rows_reply *r;
    struct rows_request q = {.contract = rules_program_facts(s->program)->contract,
                             .place = bytes_text(w->place),
                             .page_size = PAGE_SIZE_MAX,
                             .page_token = buf_bytes(&w->token)};
    buf_clear(&session->request);
    rows_request_encode(&q, &session->request);
    forget_page(w);
    err e = client_ask(session->client, METHOD_ROWS, &session->request, &w->arena, &answer,
                       &session->why);
    buf_clear(&session->request);
    TRY(e);
    TRY(rows_reply_decode(answer, &w->arena, &r, &session->why));
    if (r->sifted && !s->warned) {
        session_warn_sifted(q.place);
        s->warned = true;
    }
    w->rows = arena_new(&w->arena, r->row_count + 1, sizeof *w->rows);
    for (size_t i = 0; i < r->row_count; i++) {
        struct bytes json = r->rows[i].json;
        struct stored *row = &w->rows[w->count++];
        row->json = json_loadb((const char *)json.data, json.size, 0, NULL);
        if (!start_of(w, row->json, &row->start_s)) {
            return err_fail(&session->why, ERR_INVALID, "%s: a row without a time: %.200s",
                            w->place, (const char *)json.data);
        }
    }
    buf_clear(&w->token);
    buf_put_bytes(&w->token, r->next_page_token);
    w->ended = w->token.size == 0;
    return err_ok();
}

/* Whether the slot's rows go on in the next page. */
static bool is_cut(const struct walk *w, int64_t start_s)
{
    return !w->ended && w->at < w->count && w->rows[w->count - 1].start_s == start_s;
}

/* Goes on to the first row that is not before the slot; then all of the slot is in the page. */
static err advance(struct settled *s, struct walk *w, int64_t start_s)
{
    if (!w->begun) {
        w->begun = true;
        TRY(first_token(s, w, start_s));
        TRY(next_page(s, w));
    }
    for (;;) {
        while (w->at < w->count && w->rows[w->at].start_s < start_s) {
            w->at++;
        }
        if (w->at < w->count || w->ended) {
            break;
        }
        TRY(next_page(s, w));
    }
    if (is_cut(w, start_s)) {
        TRY(first_token(s, w, start_s));
        TRY(next_page(s, w));
    }
    return is_cut(w, start_s)
               ? err_fail(&s->session->why, ERR_LIMIT, "%s: more than %d readings in one slot",
                          w->place, PAGE_SIZE_MAX)
               : err_ok();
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
    struct buf place;
    struct walk *found = NULL;
    uint32_t start_key = 0;
    buf_init(&place, PLACE_MAX);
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
        arena_init(&found->arena, PAGE_ARENA);
        buf_init(&found->token, 1 << 20);
    }
    buf_done(&place);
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
    const char *text = json_string_value(json_object_get(json_object_get(row, "row"), name));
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
        party = r->keys[i] == INTAKE_METER ? text : party;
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
    for (size_t i = w->at; i < w->count && w->rows[i].start_s == start_s; i++) {
        const char *of = party_of(r, w->rows[i].json);
        if (of == NULL || (party != NULL && strcmp(of, party) != 0)) {
            continue;
        }
        if (count == s->room) {
            s->room = s->room == 0 ? 256 : 2 * s->room;
            s->found = mem_resize(s->found, s->room, sizeof *s->found);
        }
        const json_t *row = w->rows[i].json;
        bool marked = json_is_true(json_object_get(json_object_get(row, "row"), INTAKE_MARK));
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
        struct walk *w = s->walks[i];
        forget_page(w);
        arena_done(&w->arena);
        buf_done(&w->token);
        free(w->place);
        free(w);
    }
    if (s != NULL) {
        free(s->walks);
        free(s->found);
        free(s);
    }
}
