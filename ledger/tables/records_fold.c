#include "ledger/tables/records_fold.h"

#include <stdlib.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/varint.h"
#include "ledger/tables/families.h"

enum {
    DIGITS_MAX = 18, /* of an amount that is taken out: it fits 64 bits */
    DECIMALS_MAX = 9,
    SIZES_BYTES = 2 * sizeof(uint32_t), /* of one value: its text's, its amounts' */
};

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

/* The first blank from `from` on, or `end`. In effects each follows an amount. */
static const uint8_t *next_blank(const uint8_t *from, const uint8_t *end)
{
    const uint8_t *blank = from == end ? NULL : memchr(from, ' ', (size_t)(end - from));
    return blank == NULL ? end : blank;
}

/* ---- folding ---- */

void record_run_init(struct record_run *run)
{
    *run = (struct record_run){0};
    buf_init(&run->sizes, KV_PACK_VALUES * SIZES_BYTES);
    buf_init(&run->texts, UINT32_MAX);
    buf_init(&run->amounts, UINT32_MAX);
}

void record_run_done(struct record_run *run)
{
    buf_done(&run->sizes);
    buf_done(&run->texts);
    buf_done(&run->amounts);
}

bool record_run_takes(const struct record_run *run, size_t size)
{
    return run->count == 0 ||
           (run->count < KV_PACK_VALUES && run->texts.size + size <= KV_FOLDED_TEXT_BYTES);
}

struct amount {
    const uint8_t *begin;
    uint64_t quanta;
    size_t decimals;
};

/* Whether the text ends in a quote and a number that amount_put prints just so. */
static bool amount_before(const uint8_t *text, const uint8_t *end, struct amount *ret)
{
    struct amount a = {.begin = end};
    size_t digits = 0;
    for (uint64_t power = 1; a.begin > text; a.begin--) {
        const uint8_t c = a.begin[-1];
        if (is_digit(c) && digits < DIGITS_MAX) {
            a.quanta += power * (uint64_t)(c - '0');
            power *= 10;
            digits++;
        } else if (c == '.' && a.decimals == 0 && digits > 0) {
            a.decimals = digits;
        } else {
            break;
        }
    }
    const size_t whole = digits - a.decimals;
    *ret = a;
    return a.begin > text && a.begin[-1] == '"' && a.decimals <= DECIMALS_MAX &&
           (whole == 1 || (whole > 1 && *a.begin != '0'));
}

void record_run_add(struct record_run *run, uint64_t position, struct bytes value)
{
    if (run->count == 0) {
        run->first = position;
    }
    require(position == run->first + run->count && record_run_takes(run, value.size));
    const size_t amounts_before = run->amounts.size;
    const uint8_t *const end = value.data + value.size;
    const uint8_t *from = value.data;
    uint8_t *const text = buf_room(&run->texts, value.size); /* it only gets shorter */
    uint8_t *to = text;
    require(text != NULL);
    for (const uint8_t *at = next_blank(from, end); at < end; at = next_blank(at + 1, end)) {
        struct amount a;
        if (amount_before(from, at, &a)) {
            to = mempcpy(to, from, (size_t)(a.begin - from));
            *to++ = (uint8_t)('0' + a.decimals);
            varint_put(&run->amounts, a.quanta);
            from = at;
        }
    }
    to = mempcpy(to, from, (size_t)(end - from));
    buf_added(&run->texts, (size_t)(to - text));
    buf_put_u32(&run->sizes, (uint32_t)(to - text));
    buf_put_u32(&run->sizes, (uint32_t)(run->amounts.size - amounts_before));
    run->count++;
}

void record_run_put(struct record_run *run, struct kv_batch *batch, const struct kv *kv)
{
    if (run->count == 0) {
        return;
    }
    buf_put_bytes(&run->texts, buf_bytes(&run->amounts));
    buf_put_bytes(&run->texts, buf_bytes(&run->sizes));
    require(!run->sizes.overflow && !run->amounts.overflow && !run->texts.overflow);
    const struct kv_folded folded = {run->first, run->count, buf_bytes(&run->texts)};
    kv_batch_put_folded(batch, kv, FAMILY_RECORDS, &folded);
    buf_clear(&run->sizes);
    buf_clear(&run->texts);
    buf_clear(&run->amounts);
    run->count = 0;
}

/* ---- unfolding ---- */

/* A run that is read: only the value that is asked for gets its amounts back. */
struct unfolded {
    struct bytes texts[KV_PACK_VALUES], amounts[KV_PACK_VALUES];
    struct buf value;
};

static void run_close(void *opened)
{
    struct unfolded *u = opened;
    buf_done(&u->value);
    free(u);
}

static void *run_open(const struct kv_folded *folded)
{
    const size_t sizes_size = (size_t)folded->count * SIZES_BYTES;
    if (folded->count > KV_PACK_VALUES || sizes_size > folded->bytes.size) {
        return NULL;
    }
    struct cursor sizes = cursor_of(folded->bytes);
    struct cursor rest = cursor_of(cursor_bytes(&sizes, folded->bytes.size - sizes_size));
    struct unfolded *u = mem_new(1, sizeof(*u));
    buf_init(&u->value, SIZE_MAX / 2); /* at most eight times its text */
    for (uint32_t i = 0; i < folded->count; i++) {
        u->texts[i] = cursor_bytes(&rest, cursor_u32(&sizes));
        u->amounts[i].size = cursor_u32(&sizes);
        if (u->texts[i].size == 0) {
            cursor_fail(&rest);
        }
    }
    for (uint32_t i = 0; i < folded->count; i++) {
        u->amounts[i] = cursor_bytes(&rest, u->amounts[i].size);
    }
    if (!cursor_done(&rest)) {
        run_close(u);
        return NULL;
    }
    return u;
}

static void amount_put(struct buf *b, uint64_t quanta, size_t decimals)
{
    uint8_t room[24]; /* twenty digits and a point */
    uint8_t *const end = room + sizeof(room);
    uint8_t *at = end;
    for (size_t digits = 0; quanta > 0 || digits <= decimals; digits++) {
        if (digits == decimals && digits > 0) {
            *--at = '.';
        }
        *--at = (uint8_t)('0' + quanta % 10);
        quanta /= 10;
    }
    buf_put(b, at, (size_t)(end - at));
}

/* Amounts that do not fit their text give a wrong value, as any damage to a pack does. The state
 * digest detects that. */
static struct bytes run_value(void *opened, uint32_t index)
{
    struct unfolded *u = opened;
    struct cursor amounts = cursor_of(u->amounts[index]);
    const uint8_t *from = u->texts[index].data;
    const uint8_t *const end = from + u->texts[index].size;
    buf_clear(&u->value);
    for (const uint8_t *at = next_blank(from, end); at < end; at = next_blank(at + 1, end)) {
        if (at - from >= 2 && at[-2] == '"' && is_digit(at[-1])) {
            buf_put(&u->value, from, (size_t)(at - 1 - from));
            amount_put(&u->value, varint_read(&amounts), (size_t)(at[-1] - '0'));
            from = at;
        }
    }
    buf_put(&u->value, from, (size_t)(end - from));
    return buf_bytes(&u->value);
}

const struct kv_folding RECORDS_FOLDING = {run_open, run_value, run_close};
