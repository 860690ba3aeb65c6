#include "apps/energy/bill/mandatory.h"

void mandatory_add_line(struct mandatory_facts *facts, int64_t rate, bool reverse)
{
    if (reverse) {
        facts->reverse = true;
    } else if (rate > 0) {
        facts->taxed = true;
    } else if (rate == 0) {
        facts->exempt = true;
    }
}

uint32_t mandatory_missing(const struct mandatory_facts *facts)
{
    const bool business = !facts->private_seller;
    const bool lacks[BILL_MENTIONS] = {
        [BILL_SELLER_NAME] = !facts->seller.name,
        [BILL_SELLER_ADDRESS] = !facts->seller.address,
        [BILL_SELLER_VAT] = (facts->taxed || facts->reverse) && !facts->seller.vat,
        [BILL_SELLER_REGISTRATION] =
            facts->french_seller && business && !facts->seller.registration,
        [BILL_EXEMPTION] = facts->exempt && business && !facts->seller.note,
        [BILL_BUYER_NAME] = !facts->buyer.name,
        [BILL_BUYER_ADDRESS] = !facts->buyer.address,
        [BILL_BUYER_VAT] = facts->reverse && !facts->buyer.vat,
    };
    uint32_t missing = 0;
    for (uint32_t mention = 0; mention < BILL_MENTIONS; mention++) {
        if (lacks[mention]) {
            missing |= 1U << mention;
        }
    }
    return missing;
}
