/* libconcordat against clients/vectors. Sessions are not here: real nodes accept them. */
#include <stdio.h>

#include "base/hex.h"
#include "proto/envelope.h"
#include "tests/integration/clients/library.h"
#include "tests/vectors/clients_json.h"

static struct arena arena;

static const char *text_of(const json_t *item, const char *name)
{
    return json_string_value(json_object_get(item, name));
}

static bool is_bad(const json_t *item)
{
    return json_is_true(json_object_get(item, "bad"));
}

static bool is_hex_of(const json_t *item, const char *name, const void *data, size_t size)
{
    char *text = arena_new(&arena, 2 * size + 1, 1);
    hex_encode(bytes_of(data, size), text);
    return same(text, text_of(item, name));
}

static void judge(const json_t *item, bool right)
{
    if (!right) {
        json_dumpf(item, stderr, 0);
        fputc('\n', stderr);
        GOOD(right);
    }
    concordat_error_clear(&error);
}

static bool amount(const json_t *item)
{
    struct concordat_amount a;
    if (!concordat_amount_parse(text_of(item, "text"), &a, &error)) {
        return is_bad(item) && error->kind == CONCORDAT_BAD_ARGUMENT;
    }
    return !is_bad(item) && (uint64_t)a.count == member_number(item, "count") &&
           a.decimals == json_integer_value(json_object_get(item, "decimals")) &&
           same(a.unit, text_of(item, "unit"));
}

static bool receipt(const json_t *policies, const json_t *item)
{
    const json_t *want = json_object_get(item, "record");
    struct concordat_record *r = concordat_verify_receipt(
        text_of(item, "receipt"), text_of(policies, text_of(item, "policy")), &error);
    const bool right =
        r == NULL
            ? is_bad(item) && error->kind == CONCORDAT_NOT_PROVED
            : !is_bad(item) && r->position == member_number(want, "position") &&
                  r->height == member_number(want, "height") &&
                  r->time_ns == member_number(want, "time_ns") &&
                  (r->kind == CONCORDAT_RECORD_TIMER) == same(text_of(want, "kind"), "timer") &&
                  same(r->contract, text_of(want, "contract")) &&
                  is_hex_of(want, "request_hash", r->request_hash, sizeof r->request_hash) &&
                  is_hex_of(want, "digest", r->digest, sizeof r->digest);
    concordat_record_free(r);
    return right;
}

static bool arguments(struct concordat_ledger *l, const json_t *item)
{
    const struct concordat_event event = {
        .contract = KINDS,
        .action = text_of(item, "event"),
        .json = arguments_text(json_object_get(item, "args"), &arena)};
    struct concordat_request *r = concordat_prepare(l, &event, 1, NULL, &error);
    struct envelope *e = NULL;
    struct bytes wire;
    if (r == NULL) {
        return is_bad(item) && same(error->name, text_of(item, "kind")) &&
               same(error->path, text_of(item, "path"));
    }
    wire.data = concordat_request_bytes(r, &wire.size);
    require(!failed(envelope_decode(wire, &arena, &e, NULL)));
    const struct bytes args = e->body.events[0].args;
    const bool right = !is_bad(item) && is_hex_of(item, "encoded", args.data, args.size);
    concordat_request_free(r);
    return right;
}

/* Whether the text of a date, a time or a duration is taken; arguments.json has what it becomes. */
static bool taken(struct concordat_ledger *l, const char *name, const json_t *item)
{
    const struct concordat_event event = {
        .contract = KINDS,
        .action = "times",
        .texts = TEXTS(arena_printf(&arena, "%s=%s", name, text_of(item, "text")))};
    struct concordat_request *r = concordat_prepare(l, &event, 1, NULL, &error);
    const bool right = r != NULL ? !is_bad(item) : is_bad(item) && same(error->path + 5, name);
    concordat_request_free(r);
    return right;
}

static bool id(struct concordat_ledger *l, const json_t *item)
{
    const struct concordat_event event = {.contract = KINDS, .action = "nothing"};
    struct concordat_request *r = concordat_prepare(
        l, &event, 1, &(struct concordat_options){.id = text_of(item, "text")}, &error);
    const bool right =
        r != NULL && is_hex_of(item, "id", concordat_request_id(r), CONCORDAT_ID_SIZE);
    concordat_request_free(r);
    return right;
}

static bool request(struct concordat_ledger *l, const json_t *item)
{
    struct concordat_event events[4];
    const struct concordat_signer *signers[4] = {NULL};
    uint8_t raw_id[CONCORDAT_ID_SIZE];
    size_t i;
    const json_t *one;
    size_t size = 0;
    require(!failed(hex_decode(member_text(item, "id"), raw_id, sizeof raw_id)));
    json_array_foreach(json_object_get(item, "signed_by"), i, one)
    {
        signers[i] = concordat_party(l, json_string_value(one), &error);
    }
    json_array_foreach(json_object_get(item, "events"), i, one)
    {
        events[i] =
            (struct concordat_event){.contract = text_of(one, "contract"),
                                     .action = text_of(one, "action"),
                                     .json = arguments_text(json_object_get(one, "json"), &arena),
                                     .legal_date = text_of(one, "given_date")};
    }
    const struct concordat_options o = {.raw_id = raw_id,
                                        .signers = signers,
                                        .not_after_ns = member_number(item, "not_after_ns"),
                                        .atomic = json_is_true(json_object_get(item, "atomic"))};
    struct concordat_request *r = concordat_prepare(l, events, i, &o, &error);
    const uint8_t *bytes = concordat_request_bytes(r, &size);
    const bool right = r != NULL && is_hex_of(item, "envelope", bytes, size);
    concordat_request_free(r);
    return right;
}

static json_t *load(const char *folder, const char *name)
{
    json_t *file =
        json_load_file(arena_printf(&arena, "%s/%s", folder, name), JSON_ALLOW_NUL, NULL);
    require(file != NULL);
    return file;
}

static void values(struct concordat_ledger *l, const json_t *file)
{
    static const char *const LISTS[][2] = {
        {"dates", "due"}, {"times", "moment"}, {"durations", "span"}};
    size_t i;
    const json_t *item;
    json_array_foreach(json_object_get(file, "amounts"), i, item)
    {
        judge(item, amount(item));
    }
    for (size_t k = 0; k < 3; k++) {
        json_array_foreach(json_object_get(file, LISTS[k][0]), i, item)
        {
            judge(item, taken(l, LISTS[k][1], item));
        }
        GOOD(i > 20);
    }
}

void library_vectors(const char *folder)
{
    size_t i;
    const json_t *item;
    arena_init(&arena, 64 << 20);
    struct concordat_ledger *l = open_patient("profile.json", "anna");
    /* The nodes lend their contract and their level to the ledger of the vectors. */
    struct concordat_ledger *lent = open_patient("vectors.json", NULL);
    json_t *files[] = {load(folder, "values.json"), load(folder, "ids.json"),
                       load(folder, "arguments.json"), load(folder, "requests.json"),
                       load(folder, "receipts.json")};
    values(l, files[0]);
    json_array_foreach(files[1], i, item)
    {
        judge(item, id(l, item));
    }
    json_array_foreach(json_object_get(files[2], "cases"), i, item)
    {
        judge(item, arguments(l, item));
    }
    GOOD(i > 80);
    json_array_foreach(json_object_get(files[3], "cases"), i, item)
    {
        judge(item, json_integer_value(json_object_get(item, "level")) == 1 || request(lent, item));
    }
    GOOD(i > 10);
    json_array_foreach(json_object_get(files[4], "cases"), i, item)
    {
        judge(item, receipt(json_object_get(files[4], "policies"), item));
    }
    GOOD(i > 80);
    for (i = 0; i < sizeof files / sizeof *files; i++) {
        json_decref(files[i]);
    }
    concordat_close(lent);
    concordat_close(l);
    arena_done(&arena);
}
