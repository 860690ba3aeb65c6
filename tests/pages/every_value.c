/* The C library's part of every_value.mjs. Each command prints a line for each result.
 *
 *   every_value PROFILE PARTY CONTRACT submit EVENT JSON
 *   every_value PROFILE PARTY CONTRACT rows TABLE
 *   every_value PROFILE PARTY CONTRACT balances FAMILY...
 *   every_value PROFILE PARTY CONTRACT parse TEXT...
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "clients/c/concordat.h"

enum { TIMEOUT_MS = 120000 };

static struct concordat_error *error;

static void print_amount(const struct concordat_amount *amount)
{
    printf("%" PRId64 " %" PRIu32 " %s\n", amount->count, amount->decimals, amount->unit);
}

static void print_rows(struct concordat_ledger *l, const char *contract, const char *table)
{
    struct concordat_rows *rows = concordat_rows_new(l, contract, table, NULL, NULL, &error);
    for (const char *row; (row = concordat_rows_next(rows, &error)) != NULL;) {
        puts(row);
    }
    concordat_rows_free(rows);
}

static void print_balances(struct concordat_ledger *l, const char *contract, char **families)
{
    struct concordat_amount balance;
    while (*families != NULL && concordat_balance(l, contract, *families, NULL, &balance, &error)) {
        print_amount(&balance);
        families++;
    }
}

static void print_parsed(char **texts)
{
    for (; *texts != NULL; texts++) {
        struct concordat_amount amount;
        if (concordat_amount_parse(*texts, &amount, &error)) {
            print_amount(&amount);
        } else {
            puts("refused");
            concordat_error_clear(&error);
        }
    }
}

int main(int argc, char **argv)
{
    require(argc >= 6);
    const char *contract = argv[3];
    const char *command = argv[4];
    struct concordat_ledger *l = concordat_open(argv[1], argv[2], &error);
    concordat_set_timeout(l, TIMEOUT_MS);
    if (strcmp(command, "submit") == 0) {
        concordat_done_free(concordat_submit(l, contract, argv[5], argv[6], NULL, &error));
    } else if (strcmp(command, "rows") == 0) {
        print_rows(l, contract, argv[5]);
    } else if (strcmp(command, "balances") == 0) {
        print_balances(l, contract, argv + 5);
    } else {
        require(strcmp(command, "parse") == 0);
        print_parsed(argv + 5);
    }
    const bool has_failed = error != NULL;
    if (has_failed) {
        puts(error->message);
    }
    concordat_error_clear(&error);
    concordat_close(l);
    return has_failed;
}
