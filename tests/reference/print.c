/* Days and amounts as text. */
#include "tests/reference/names.h"

#include "base/require.h"
#include "rules/model/civil.h"
#include "rules/model/unit.h"

enum { DAYS_400Y = 146097, DAYS_100Y = 36524, DAYS_4Y = 1461, DAYS_1Y = 365 };

/* Days of a year before the first of each month, common and leap; [12] is the whole year. */
static const int32_t days_before[2][13] = {
    {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365},
    {0, 31, 60, 91, 121, 152, 182, 213, 244, 274, 305, 335, 366},
};

static int leap(int32_t year)
{
    return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 1 : 0;
}

struct civil_date civil_day_split(int32_t day)
{
    require(civil_day_valid(day));
    int32_t n = day - CIVIL_DAY_MIN; /* cycles of 400, 100, 4 and 1 years, from year 1 */
    int32_t year = 1 + n / DAYS_400Y * 400;
    n %= DAYS_400Y;
    int32_t centuries = n / DAYS_100Y < 3 ? n / DAYS_100Y : 3; /* the 4th has a day more */
    n -= centuries * DAYS_100Y;
    int32_t fours = n / DAYS_4Y;
    n %= DAYS_4Y;
    int32_t ones = n / DAYS_1Y < 3 ? n / DAYS_1Y : 3; /* and so has each 4th year */
    n -= ones * DAYS_1Y;
    year += centuries * 100 + fours * 4 + ones;
    const int32_t *before = days_before[leap(year)];
    int32_t month = n / 31 + 1; /* never too large, at most one too small */
    month += n >= before[month] ? 1 : 0;
    return (struct civil_date){year, month, n - before[month - 1] + 1};
}

/* Writes v with exactly count digits; returns the position after them. */
static char *put_number(char *at, uint32_t v, unsigned count)
{
    for (unsigned i = count; i > 0; i--) {
        at[i - 1] = (char)('0' + v % 10);
        v /= 10;
    }
    require(v == 0);
    return at + count;
}

size_t civil_day_print(int32_t day, char *text)
{
    require(text != NULL);
    struct civil_date d = civil_day_split(day);
    char *at = put_number(text, (uint32_t)d.year, 4);
    *at++ = '-';
    at = put_number(at, (uint32_t)d.month, 2);
    *at++ = '-';
    at = put_number(at, (uint32_t)d.day, 2);
    *at = 0;
    return (size_t)(at - text);
}

/* Long multiplication, one decimal digit at a time. */
size_t num_print_decimal(int128 count, uint64_t multiple, unsigned decimals, char *text)
{
    char reversed[NUM_TEXT_MAX];
    size_t size = 0;
    size_t length = 0;
    uint128 rest = multiple == 0 ? 0 : num_abs(count);
    if (count < 0 && rest != 0) {
        text[length++] = '-';
    }
    for (uint128 carry = 0; rest != 0 || carry != 0 || size <= decimals; rest /= 10, carry /= 10) {
        carry += rest % 10 * multiple;
        reversed[size++] = (char)('0' + carry % 10);
    }
    while (size > 0) {
        if (size == decimals) {
            text[length++] = '.';
        }
        text[length++] = reversed[--size];
    }
    text[length] = '\0';
    return length;
}

size_t num_print(int128 v, char *text)
{
    return num_print_decimal(v, 1, 0, text);
}

void unit_print_suffix(const struct rules_registry *r, const struct unit *u, struct buf *out)
{
    char text[NUM_TEXT_MAX];
    if (u->scale.num != 1 || u->scale.den != 1) {
        (void)num_print(u->scale.num, text);
        buf_put_text(out, "*");
        buf_put_text(out, text);
    }
    if (u->scale.den != 1) {
        (void)num_print(u->scale.den, text);
        buf_put_text(out, "/");
        buf_put_text(out, text);
    }
    if (u->dim.count > 0) {
        buf_put_text(out, " ");
        dim_print(r, &u->dim, out);
    }
}

void measure_print(const struct measure *m, int128 quanta, struct buf *out)
{
    char text[NUM_TEXT_MAX];
    size_t size = num_print_decimal(quanta, m->multiple, m->decimals, text);
    buf_put(out, text, size);
    buf_put_text(out, " ");
    buf_put_bytes(out, m->name);
}
