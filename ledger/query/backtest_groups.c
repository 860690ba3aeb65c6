/* Aggregates backtest results into groups, so that no single account is reported. */
#include <stdlib.h>

#include "base/require.h"
#include "ledger/query/backtest.h"
#include "ledger/tables/read.h"
#include "rules/model/num.h"
#include "rules/rules.h"

bool backtest_loss_parse(struct bytes text, struct backtest_loss *ret)
{
    struct backtest_loss loss = {.parts = 1};
    size_t at = 0;
    bool point = false;
    for (; at < text.size && at < 20 && text.data[at] != ' '; at++) {
        const uint8_t c = text.data[at];
        if (c == '.' && !point && at > 0) {
            point = true;
        } else if (c >= '0' && c <= '9' && loss.number < INT64_MAX / 100) {
            loss.number = 10 * loss.number + (c - '0');
            loss.parts *= point ? 10 : 1;
        } else {
            return false;
        }
    }
    if (text.size > 0 && (at == 0 || at + 1 >= text.size || text.size - at > sizeof(loss.unit))) {
        return false;
    }
    if (text.size > 0) {
        memcpy(loss.unit, text.data + at + 1, text.size - at - 1);
    }
    *ret = loss;
    return true;
}

/* Whether a change is a loss above the sum: exactly, whatever the quantum. */
static bool loses(const struct backtest_loss *loss, struct rules_measure measure, int64_t quanta)
{
    const bool same = loss->unit[0] == '\0' || strcmp(loss->unit, measure.unit) == 0;
    return same && -(int128)quanta * measure.quantum_num * loss->parts >
                       (int128)loss->number * measure.quantum_den;
}

static int order(const void *left, const void *right)
{
    const struct backtest_change *l = left;
    const struct backtest_change *r = right;
    int by_name = l->family != r->family ? (l->family > r->family) - (l->family < r->family)
                                         : bytes_compare(l->institution, r->institution);
    return by_name != 0 ? by_name : (l->quanta > r->quanta) - (l->quanta < r->quanta);
}

static int128 sum_of(const struct backtest_change *changes, size_t count)
{
    int128 sum = 0;
    for (size_t i = 0; i < count; i++) {
        sum += changes[i].quanta;
    }
    return sum;
}

static bool amount(struct rules_measure measure, int64_t quanta, struct arena *a, struct bytes *ret)
{
    struct buf text;
    buf_init(&text, 256);
    rules_amount_print(measure, quanta, &text);
    bool kept = keep(a, buf_bytes(&text), ret);
    buf_done(&text);
    return kept;
}

/* Equal parts of at least BACKTEST_GROUP_MIN. */
static bool distribute(const struct backtest_change *changes, size_t count,
                       struct rules_measure measure, struct arena *a,
                       struct ledger_backtest_group *ret)
{
    const size_t most = count / BACKTEST_GROUP_MIN;
    ret->part_count = most < BACKTEST_PARTS_MAX ? most : BACKTEST_PARTS_MAX;
    for (size_t i = 0; i < ret->part_count; i++) {
        const size_t from = i * count / ret->part_count;
        const size_t until = (i + 1) * count / ret->part_count;
        struct ledger_backtest_part *part = &ret->parts[i];
        part->accounts = until - from;
        part->quanta = (int64_t)(sum_of(changes + from, until - from) / (int128)(until - from));
        if (!amount(measure, part->quanta, a, &part->average)) {
            return false;
        }
    }
    return true;
}

static err group_make(const struct rules_program *program, const struct backtest_loss *loss,
                      const struct backtest_change *changes, size_t count, struct arena *a,
                      struct ledger_backtest_group *ret, struct errtext *reterr)
{
    const struct rules_family_facts *family = rules_program_family(program, changes->family);
    const int128 sum = sum_of(changes, count);
    if (sum > INT64_MAX || sum < INT64_MIN) {
        return err_fail(reterr, ERR_LIMIT, "the changes add up beyond 64 bits");
    }
    *ret = (struct ledger_backtest_group){.accounts = count, .quanta = (int64_t)sum};
    for (size_t i = 0; i < count; i++) {
        ret->losing += loses(loss, family->measure, changes[i].quanta);
    }
    /* The others are a group, too. */
    ret->has_losing = (ret->losing == 0 || ret->losing >= BACKTEST_GROUP_MIN) &&
                      (ret->losing == count || count - ret->losing >= BACKTEST_GROUP_MIN);
    ret->losing = ret->has_losing ? ret->losing : 0;
    return keep(a, family->name, &ret->family) &&
                   keep(a, changes->institution, &ret->institution) &&
                   amount(family->measure, ret->quanta, a, &ret->total) &&
                   distribute(changes, count, family->measure, a, ret)
               ? err_ok()
               : no_room(reterr);
}

err backtest_groups(const struct rules_program *program, const struct backtest_loss *loss,
                    struct backtest_change *changes, size_t count, struct arena *a,
                    struct ledger_backtest_result *ret, struct errtext *reterr)
{
    require(program != NULL);
    require(ret != NULL);
    struct ledger_backtest_result found = {
        .groups = arena_try(a, count / BACKTEST_GROUP_MIN + 1, sizeof(*found.groups))};
    if (found.groups == NULL) {
        return no_room(reterr);
    }
    qsort(changes, count, sizeof(*changes), order);
    for (size_t from = 0, until = 0; from < count; from = until) {
        while (until < count && changes[until].family == changes[from].family &&
               bytes_equal(changes[until].institution, changes[from].institution)) {
            until++;
        }
        if (until - from < BACKTEST_GROUP_MIN) {
            found.hidden += until - from;
            continue;
        }
        TRY(group_make(program, loss, changes + from, until - from, a, &found.groups[found.count],
                       reterr));
        found.count++;
    }
    *ret = found;
    return err_ok();
}
