#include "rules/model/digits.h"

#define ONE(n) (0x303030U | (n) / 100U | (n) / 10U % 10U << 8U | (n) % 10U << 16U)
#define FIVE(n) ONE(n), ONE((n) + 1U), ONE((n) + 2U), ONE((n) + 3U), ONE((n) + 4U)
#define TWENTY(n) FIVE(n), FIVE((n) + 5U), FIVE((n) + 10U), FIVE((n) + 15U)
#define HUNDRED(n)                                                                                 \
    TWENTY(n), TWENTY((n) + 20U), TWENTY((n) + 40U), TWENTY((n) + 60U), TWENTY((n) + 80U)

const uint32_t digits_of[1000] = {
    HUNDRED(0U),   HUNDRED(100U), HUNDRED(200U), HUNDRED(300U), HUNDRED(400U),
    HUNDRED(500U), HUNDRED(600U), HUNDRED(700U), HUNDRED(800U), HUNDRED(900U),
};
