#include "ledger/query/successors.h"

#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"

enum { SUCCESSORS_MAX = 16 }; /* as declared below */

static const char SOURCE[] =
    "rules 1 contract " SUCCESSORS_CONTRACT " version 1 effective 2000-01-01\n"
    "table successor [contract_name: string(64), former: party] { parties: list<party, max 16> }\n";

/* With its final NUL. */
static const char PREFIX[] = SUCCESSORS_CONTRACT "\0successor";

struct rules_program *successors_program(const struct rules_registry *registry)
{
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct rules_program *program = NULL;
    struct rules_diag diag;
    const err e = rules_compile(&env, bytes_text(SOURCE), &program, &diag);
    require(!failed(e));
    return program;
}

bool successors_is_table_key(struct bytes key)
{
    return bytes_has_prefix(key, bytes_of(PREFIX, sizeof PREFIX));
}

/* Calls on_party for each other party that had a role of the version `now` before it. */
static void each_former(const struct ledger *l, const struct contract_entry *now, size_t role,
                        void *ctx, void (*on_party)(void *ctx, struct bytes party))
{
    const struct contract_entry *end = l->contracts.list + l->contracts.count;
    const struct contract_entry *v =
        ledger_contract_entry(l, &(struct ledger_contract){.name = now->is.name});
    for (; v < end && bytes_equal(v->is.name, now->is.name) && v->is.height < next_height(l); v++) {
        for (size_t i = 0; v->is.effective <= now->is.effective && i < v->roles.count; i++) {
            if (bytes_equal(v->roles.list[i], now->roles.list[role]) &&
                !bytes_equal(v->holders.list[i], now->holders.list[role])) {
                on_party(ctx, v->holders.list[i]);
            }
        }
    }
}

struct search {
    struct bytes former;
    bool found;
};

static void find_former(void *ctx, struct bytes party)
{
    struct search *s = ctx;
    s->found = s->found || bytes_equal(party, s->former);
}

/* A text component ends with two NULs. One that contains a NUL names nothing. */
static struct bytes next_name(struct bytes *rest)
{
    const size_t size = strnlen((const char *)rest->data, rest->size);
    if (size + 2 > rest->size || rest->data[size + 1] != 0) {
        return bytes_text("");
    }
    const struct bytes name = bytes_of(rest->data, size);
    *rest = bytes_of(rest->data + size + 2, rest->size - size - 2);
    return name;
}

bool successors_row(const struct ledger *l, int32_t day, struct bytes key, struct buf *out)
{
    require(successors_is_table_key(key));
    struct bytes rest = bytes_of(key.data + sizeof PREFIX, key.size - sizeof PREFIX);
    const struct contract_entry *now = ledger_contract_in_force(l, next_name(&rest), day);
    const struct bytes former = next_name(&rest);
    struct bytes parties[SUCCESSORS_MAX];
    uint32_t count = 0;
    for (size_t i = 0; now != NULL && i < now->roles.count && count < SUCCESSORS_MAX; i++) {
        struct search s = {.former = former};
        each_former(l, now, i, &s, find_former);
        if (s.found) {
            parties[count++] = now->holders.list[i];
        }
    }
    buf_put_u8(out, 1); /* the field is present */
    buf_put_u32(out, count);
    for (uint32_t i = 0; i < count; i++) {
        buf_put_sized(out, parties[i]);
    }
    return count > 0;
}

void successors_each_former(const struct ledger *l, int32_t day, struct bytes holder, void *ctx,
                            void (*on_party)(void *ctx, struct bytes party))
{
    for (size_t at = 0; at < l->contracts.count; at++) {
        const struct contract_entry *v = &l->contracts.list[at];
        for (size_t i = 0; i < v->holders.count; i++) {
            if (bytes_equal(v->holders.list[i], holder) &&
                v == ledger_contract_in_force(l, v->is.name, day)) {
                each_former(l, v, i, ctx, on_party);
            }
        }
    }
}
