/* Pays an invoice, once however often it runs:
 *
 *   cc example.c $(pkg-config --cflags --libs concordat) -o example && ./example profile.json */
#include <stdio.h>

#include <concordat.h>

int main(int argc, char **argv)
{
    const char *profile = argc > 1 ? argv[1] : "profile.json";
    const struct concordat_options options = {.id = "invoice 2026-117"};
    const char *payment =
        "{\"debtor\": \"lea\", \"creditor\": \"mill\", \"amount\": \"12.34 EUR\"}";
    struct concordat_amount balance;
    struct concordat_error *error = NULL;

    struct concordat_ledger *ledger = concordat_open(profile, "pmo.roquefort", &error);
    struct concordat_done *done =
        concordat_submit(ledger, "transfer.roquefort", "pay", payment, &options, &error);
    const bool paid = concordat_balance(ledger, "transfer.roquefort", "wallet",
                                        (const char *[]){"mill", NULL}, &balance, &error);

    if (paid) {
        printf("%s; mill has %s\n", done->duplicate ? "paid before" : "paid", balance.text);
    } else {
        fprintf(stderr, "%s: %s\n", error->name, error->message);
    }
    concordat_error_clear(&error);
    concordat_done_free(done);
    concordat_close(ledger);
    return paid ? 0 : 1;
}
