#include "apps/tax/tax_texts.h"

#include "input/json_access.h"
#include "proto/chunks.h"
#include "proto/methods.h"

enum { PAYERS_MAX = 64 }; /* that a watch can name */

/* The parts of an effect ["put", LINE, TABLE, KEYS, FIELDS]. */
enum { EFFECT_KIND = 0, EFFECT_TABLE = 2, EFFECT_KEYS = 3 };

struct reading {
    struct tax_texts *texts;
    struct session *session;
    struct chunks chunks;
    struct arena arena; /* of one message */
    bool done;
    err failure;
};

void tax_texts_init(struct tax_texts *t, struct arena *arena)
{
    *t = (struct tax_texts){.arena = arena,
                            .payer_list = arena_new(arena, PAYERS_MAX, sizeof *t->payer_list)};
    map_init(&t->wanted, 0, 0);
    map_init(&t->payers, 0, 0);
}

void tax_texts_done(struct tax_texts *t)
{
    map_done(&t->wanted);
    map_done(&t->payers);
}

static struct bytes name_of(struct tax_row_key row, struct arena *a)
{
    return bytes_text(arena_printf(a, "%s %s %lld %s", row.table, row.what == NULL ? "" : row.what,
                                   (long long)row.no, row.id));
}

const struct tax_text *tax_texts_want(struct tax_texts *t, struct tax_row_key row,
                                      const char *payer, const char *stored)
{
    struct tax_text *text = arena_new(t->arena, 1, sizeof *text);
    text->text = arena_text(t->arena, bytes_text(stored));
    if (stored[0] != '\0' || payer[0] == '\0') {
        return text;
    }
    (void)map_put(&t->wanted, name_of(row, t->arena), text);
    const struct bytes party = bytes_text(arena_text(t->arena, bytes_text(payer)));
    if (map_put(&t->payers, party, t) == NULL && t->payers.count <= PAYERS_MAX) {
        t->payer_list[t->payers.count - 1] = party;
    }
    return text;
}

/* NULL unless the effect writes a row whose text is wanted. */
static struct tax_text *wanted_by(struct reading *r, const json_t *effect)
{
    const char *kind = json_string_value(json_array_get(effect, EFFECT_KIND));
    const json_t *keys = json_array_get(effect, EFFECT_KEYS);
    const struct tax_row_key row = {.table =
                                        json_string_value(json_array_get(effect, EFFECT_TABLE)),
                                    .id = json_string_value(json_array_get(keys, 0)),
                                    .what = json_string_value(json_array_get(keys, 1)),
                                    .no = json_integer_value(json_array_get(keys, 2))};
    if (kind == NULL || strcmp(kind, "put") != 0 || row.table == NULL || row.id == NULL) {
        return NULL;
    }
    return map_get(&r->texts->wanted, name_of(row, &r->arena));
}

/* A later request replaces the text, as when an objection is struck and answered again. */
static void take_entry(struct reading *r, const struct watch_entry *entry)
{
    json_auto_t *args =
        json_loadb((const char *)entry->args.data, entry->args.size, JSON_ALLOW_NUL, NULL);
    json_auto_t *effects =
        json_loadb((const char *)entry->effects.data, entry->effects.size, JSON_ALLOW_NUL, NULL);
    const char *name = json_object_get(args, "answer") != NULL ? "answer" : "reason";
    JSON_EACH (effect, effects) {
        struct tax_text *wanted = wanted_by(r, effect);
        if (wanted != NULL) {
            wanted->text = arena_text(r->texts->arena, bytes_text(json_get_text(args, name)));
        }
    }
}

static void on_message(void *ctx, struct bytes message)
{
    struct reading *r = ctx;
    struct watch_reply *reply = NULL;
    if (failed(r->failure)) {
        return;
    }
    arena_reset(&r->arena);
    r->failure = chunks_watch_decode(&r->chunks, message, &r->arena, &reply, &r->session->why);
    for (size_t i = 0; !failed(r->failure) && i < reply->entry_count; i++) {
        take_entry(r, &reply->entries[i]);
    }
}

static void on_done(void *ctx, const struct client_result *result)
{
    struct reading *r = ctx;
    r->done = true;
    if (result->end != CLIENT_ANSWERED && !failed(r->failure)) {
        r->failure = err_fail(
            &r->session->why, result->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT,
            "cannot read the reasons of the decisions: %s: %.300s", result->node, result->text);
    }
}

static void watch_once(struct reading *r, const struct watch_request *q)
{
    struct session *s = r->session;
    r->done = false;
    r->failure = err_ok();
    chunks_init(&r->chunks);
    buf_clear(&s->request);
    watch_request_encode(q, &s->request);
    client_start(s->client, &(struct client_call){.path = METHOD_WATCH,
                                                  .message = buf_bytes(&s->request),
                                                  .on_message = on_message,
                                                  .on_done = on_done,
                                                  .ctx = r});
    while (!r->done) {
        client_turn(s->client, NS_PER_S);
    }
    buf_clear(&s->request);
    chunks_done(&r->chunks);
}

err tax_texts_read(struct tax_texts *t, struct session *s, const char *contract)
{
    if (t->wanted.count == 0) {
        return err_ok();
    }
    const struct bytes actions[] = {bytes_text("supplement"), bytes_text("correct_bill"),
                                    bytes_text("correct_waiver"), bytes_text("relieve"),
                                    bytes_text("reject_objection")};
    const struct watch_request q = {.contract = bytes_text(contract),
                                    .until_now = true,
                                    .actions = actions,
                                    .action_count = sizeof actions / sizeof *actions,
                                    .parties = t->payer_list,
                                    .party_count =
                                        t->payers.count <= PAYERS_MAX ? t->payers.count : 0,
                                    .chunks = true,
                                    .requests = true,
                                    .skip_pruned = true};
    struct reading r = {.texts = t, .session = s};
    arena_init(&r.arena, SESSION_ARENA);
    watch_once(&r, &q);
    /* The client does not retry a stream. */
    for (size_t i = 0; i < s->profile.node_count && err_is(r.failure, ERR_TIMEOUT); i++) {
        watch_once(&r, &q);
    }
    arena_done(&r.arena);
    return r.failure;
}
