#include "cli/authoring/add_bank_retention.h"

#include "cli/common/command.h"

bool bank_retention_covers(const struct bank_choice *bank, struct bytes table)
{
    const struct {
        const char *name;
        bool is_covered;
    } tables[] = {{"bank_item", true},
                  {"bank_entry", true},
                  {"bank_batch", true},
                  {"bank_rejection", true},
                  {"bank_late", true},
                  {"bank_books", true},
                  {"bank_account", true},
                  {"bank_line", true},
                  {"bank_aside", true},
                  {"bank_reversal", true},
                  {"bank_asked", bank->collects},
                  {"bank_write_off", bank->writes_off},
                  {"bank_lost", bank->writes_off}};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        if (bytes_equal(table, bytes_text(tables[i].name))) {
            return tables[i].is_covered;
        }
    }
    return false;
}

void bank_retention_put(const struct bank_choice *bank, struct buf *out)
{
    buf_printf(
        out,
        "\n"
        "table forgotten { received: EUR }  // the sum of the bank entries that have gone\n"
        "keep forgotten forever \"it names nobody\"\n"
        "define bank_has_old_debt(who: party, floor: date): bool = balance(%s[who]) < 0 EUR\n"
        "// Whether one of your rows still rests on this order or entry.\n"
        "define bank_item_is_needed(batch: string(24), who: party): bool = false\n"
        "define bank_entry_is_needed(ref: string(40)): bool = false\n"
        "include bank_retention(collects: %s, writes_off: %s) from clause %u\n",
        bank->debt, bank->collects ? "true" : "false", bank->writes_off ? "true" : "false",
        bank->clause);
}

void bank_retention_advise(void)
{
    report_note("bank orders and entries will go after the retention period. `bank "
                "export` then needs their sum, so add to the read policy: allow \"The sum "
                "of forgotten bank entries is public\" on table forgotten to everybody");
}
