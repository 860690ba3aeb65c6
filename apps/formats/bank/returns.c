#include "apps/formats/bank/returns.h"

#include "base/require.h"

bool return_is_claimed(const struct camt_payment *payment)
{
    return payment->returned || payment->return_in_text;
}

bool return_is_proven(const struct camt_payment *payment, int64_t order_cents)
{
    require((order_cents > 0) != (payment->cents > 0));
    require(payment->charges >= 0);

    /* What the account has lost through the order and this payment together. */
    const int64_t lost_cents = -(order_cents + payment->cents);
    if (lost_cents == 0) {
        return true;
    }
    if (lost_cents < 0 || !payment->returned) {
        return false;
    }
    if (lost_cents == payment->charges) {
        return true;
    }
    const bool is_payout = order_cents < 0;
    if (is_payout) {
        return false;
    }

    /* The bank has taken back all of a direct debit, and more. */
    if (payment->instructed == order_cents) {
        return true;
    }
    return !payment->fee && lost_cents <= RETURN_UNSTATED_CHARGES_CENTS_MAX;
}

bool return_code_is_valid(const char *code)
{
    const size_t length = strspn(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");
    return length == RETURN_CODE_LENGTH && code[length] == '\0';
}

const char *return_code_in(struct bytes text)
{
    static const char SEPARATORS[] = " /:;,.()";
    const char *found = NULL;
    for (size_t start = 0, end = 0; start < text.size; start = ++end) {
        while (end < text.size && strchr(SEPARATORS, text.data[end]) == NULL) {
            end++;
        }
        const struct bytes word = bytes_of(text.data + start, end - start);
        found = return_code_prefer(found, sepa_return_code(word));
    }
    return found;
}

const char *return_code_of(const struct camt_payment *payment)
{
    return return_code_is_valid(payment->reason) ? payment->reason
                                                 : return_code_in(bytes_text(payment->text));
}

const char *return_code_prefer(const char *first, const char *second)
{
    if (first == NULL || second == NULL) {
        return first == NULL ? second : first;
    }
    return sepa_final_return(first) == NULL && sepa_final_return(second) != NULL ? second : first;
}

const char *return_code_meaning(const char *code)
{
    if (strcmp(code, "AM04") == 0) {
        return "there is not enough money in the account";
    }
    return strcmp(code, "MS03") == 0 ? "the bank does not say why" : sepa_final_return(code);
}
