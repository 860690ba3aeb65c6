#include "apps/energy/meter/curve.h"

#include <string.h>

#include "rules/model/num.h"

static int64_t parse_wh(const char **at, const char *ends)
{
    const struct bytes text = bytes_of(*at, strcspn(*at, ends));
    int128 count = 0;
    unsigned decimals = 0;
    *at += text.size;
    if (text.size == 0 || num_decimal_parse(text, &count, &decimals) != NUM_OK || decimals > 3 ||
        count < 0 || count > CURVE_MWH_MAX / num_power10(3 - decimals)) {
        return CURVE_NONE;
    }
    return (int64_t)(count * num_power10(3 - decimals));
}

void curve_parse(const char *text, struct curve_slot ret[CURVE_SLOTS_MAX])
{
    for (size_t i = 0; i < CURVE_SLOTS_MAX; i++) {
        const int64_t energy = parse_wh(&text, "/,");
        text += *text == '/';
        const int64_t local = parse_wh(&text, ",");
        text += *text == ',';
        const bool valid = local != CURVE_NONE && local <= energy;
        ret[i] = (struct curve_slot){valid ? energy : CURVE_NONE, valid ? local : CURVE_NONE};
    }
}

static void put_wh(struct buf *out, int64_t mwh)
{
    char text[24];
    size_t at = sizeof text;
    for (int place = 0; place <= 3 || mwh > 0; place++, mwh /= 10) {
        if (place == 3 && at < sizeof text) {
            text[--at] = '.';
        }
        if (place >= 3 || mwh % 10 != 0 || at < sizeof text) {
            text[--at] = (char)('0' + (mwh % 10));
        }
    }
    buf_put(out, text + at, sizeof text - at);
}

void curve_print(const struct curve_slot slots[CURVE_SLOTS_MAX], struct buf *out)
{
    for (size_t i = 0, commas = 0; i < CURVE_SLOTS_MAX; i++) {
        if (slots[i].energy == CURVE_NONE) {
            continue;
        }
        for (; commas < i; commas++) {
            buf_put_u8(out, ',');
        }
        put_wh(out, slots[i].energy);
        buf_put_u8(out, '/');
        put_wh(out, slots[i].local);
    }
}
