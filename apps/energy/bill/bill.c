#include "apps/energy/bill/bill.h"

int64_t bill_share(const struct bill_day *day)
{
    return day->energy <= 0 ? FIGURE_UNKNOWN : (day->local * 1000 + day->energy / 2) / day->energy;
}

int64_t bill_whole(int64_t energy)
{
    return (energy + (energy < 0 ? -500 : 500)) / 1000 * 1000;
}
