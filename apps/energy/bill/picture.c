#include "apps/energy/bill/picture.h"

#include "rules/model/civil.h"

enum { WIDTH = 1400, HEIGHT = 340, LEFT = 100, TOP = 44, FOOT = 300, STEPS_MAX = 4 };

/* 1, 2 or 5 times a power of ten, from 1 Wh on, of which STEPS_MAX reach the highest day. */
static int64_t step_for(int64_t highest)
{
    static const int64_t FACTORS[] = {1, 2, 5};
    for (int64_t power = 1000;; power *= 10) {
        for (size_t i = 0; i < sizeof FACTORS / sizeof *FACTORS; i++) {
            if (FACTORS[i] * power * STEPS_MAX >= highest) {
                return FACTORS[i] * power;
            }
        }
    }
}

static int height_of(int64_t energy, int64_t top)
{
    return energy <= 0 ? 0 : (int)((energy * (FOOT - TOP) + top / 2) / top);
}

static void put_day(const struct markup *k, const struct bill_month *m, int32_t index,
                    const struct bill_day *day, int64_t top)
{
    const int pitch = (WIDTH - LEFT) / m->day_count;
    const int middle = LEFT + index * pitch + pitch / 2;
    const int width = pitch * 3 / 4;
    const int all = height_of(day->energy, top);
    const int local = height_of(day->local < day->energy ? day->local : day->energy, top);
    const char *mark = day->substitutes > 0 ? "*" : !day->read || day->gaps > 0 ? "?" : NULL;
    if (day->read) {
        buf_printf(k->out, "<rect class=\"rest\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>",
                   middle - width / 2, FOOT - all, width, all - local);
        buf_printf(k->out, "<rect class=\"local\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>",
                   middle - width / 2, FOOT - local, width, local);
    }
    if (mark != NULL) {
        buf_printf(k->out, "<text class=\"mark\" x=\"%d\" y=\"%d\">%s</text>", middle,
                   FOOT - all - 6, mark);
    }
    buf_printf(k->out, "<text%s x=\"%d\" y=\"%d\">%d</text>\n",
               civil_day_weekday(m->period + index) > 5 ? " class=\"weekend\"" : "", middle,
               FOOT + 28, index + 1);
}

void picture_put(const struct markup *k, const struct bill_month *m, const struct bill_energy *e,
                 const char *label)
{
    int64_t highest = 1;
    for (int32_t i = 0; i < m->day_count; i++) {
        if (e->days[i].energy > highest) {
            highest = e->days[i].energy;
        }
    }
    const int64_t step = step_for(highest);
    const int64_t top = (highest + step - 1) / step * step;
    buf_printf(k->out, "<svg viewBox=\"0 0 %d %d\" role=\"img\"", WIDTH, HEIGHT);
    PUT(k, " aria-label=\"@\">\n", label);
    buf_printf(k->out, "<text class=\"scale\" x=\"%d\" y=\"18\">kWh</text>\n", LEFT - 12);
    for (int64_t energy = 0; energy <= top; energy += step) {
        const int y = FOOT - height_of(energy, top);
        buf_printf(k->out, "<path d=\"M%d %dH%d\"/><text class=\"scale\" x=\"%d\" y=\"%d\">", LEFT,
                   y, WIDTH, LEFT - 12, y + 6);
        PUT(k, "@</text>\n", locale_number(&k->locale, energy, KWH_DECIMALS, 0));
    }
    for (int32_t i = 0; i < m->day_count; i++) {
        put_day(k, m, i, &e->days[i], top);
    }
    buf_put_text(k->out, "</svg>\n");
}
