#include "gateway/jobs/table.h"

/* clang-format off */
static const struct job JOBS[] = {
    {"invite", JOB_INVITERS, "party register-invitations --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS | JOB_GUARDED},
        {"party", JOB_WORD, JOB_NEEDED | JOB_MANY | JOB_GUARDED},
        {"key", JOB_KEY, JOB_NEEDED | JOB_MANY},
    }},
    {"invitation-status", JOB_INVITERS, "party register-invitations --json --dry-run", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS | JOB_GUARDED},
        {"party", JOB_WORD, JOB_NEEDED | JOB_MANY | JOB_GUARDED},
    }},
    {"directory-propose", JOB_MANAGERS, "directory propose-party --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"name", JOB_TEXT, 0},
        {"iban", JOB_TEXT, 0},
        {"prefix", JOB_WORD, 0},
    }},
    {"directory-names", JOB_ANYBODY, "directory list-names --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"lists", JOB_LISTS, 0},
        {"reader", JOB_PARTY, 0},
        {"search", JOB_TEXT, 0},
        {"party", JOB_TEXT, JOB_MANY},
    }},
    {"directory-check", JOB_MANAGERS, "directory check --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED | JOB_STORED},
    }},
    {"directory-store", JOB_MANAGERS, "directory store --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"checker", JOB_WORD, 0},
        {"dry-run", JOB_FLAG, 0},
        {"merge", JOB_FLAG, 0},
        {"remove-missing", JOB_FLAG, 0},
        {"same-person", JOB_TEXT, JOB_MANY},
        {"lost", JOB_FLAG, 0},
        {"revert-account", JOB_FLAG, 0},
        {"overwrite", JOB_FLAG, 0},
    }},
    {"directory-show", JOB_MANAGERS, "directory show --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"who", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"meters", JOB_FLAG, 0},
    }},
    {"directory-edit", JOB_MANAGERS, "directory edit --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"who", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"set", JOB_TEXT, JOB_MANY},
        {"was", JOB_TEXT, JOB_MANY},
        {"new", JOB_FLAG, 0},
        {"remove", JOB_FLAG, 0},
        {"remove-meter", JOB_FLAG, 0},
        {"same-person", JOB_TEXT, JOB_MANY},
        {"revert-account", JOB_FLAG, 0},
        {"dry-run", JOB_FLAG, 0},
    }},
    {"directory-forget", JOB_MANAGERS, "directory forget --json --out out/requests.jsonl", {
        {"who", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"contract", JOB_WORD, JOB_NEEDED | JOB_WRITES},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"force", JOB_FLAG, 0},
    }},
    {"directory-waiting", JOB_ANYBODY, "directory list-waiting --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"reader", JOB_PARTY, JOB_NEEDED},
        {"payee", JOB_WORD, 0},
    }},
    {"directory-documents", JOB_MANAGERS, "directory list-documents --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"who", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"all", JOB_FLAG, 0},
    }},
    {"directory-document", JOB_MANAGERS, "directory list-documents --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"who", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"document", JOB_TEXT, JOB_NEEDED},
    }},
    {"directory-own-documents", JOB_ANYBODY, "directory list-documents --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"who", JOB_PARTY, JOB_ARGUMENT | JOB_NEEDED | JOB_RECIPIENT},
        {"owner", JOB_WORD, JOB_NEEDED},
    }},
    {"directory-own-document", JOB_ANYBODY, "directory list-documents --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"who", JOB_PARTY, JOB_ARGUMENT | JOB_NEEDED | JOB_RECIPIENT},
        {"owner", JOB_WORD, JOB_NEEDED},
        {"document", JOB_TEXT, JOB_NEEDED},
    }},
    {"directory-get", JOB_MANAGERS, "directory check --copy-to out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED | JOB_STORED | JOB_RETURNED},
    }},
    {"status", JOB_STAFF, "status --json --history", {{0}}},
    {"proposal", JOB_ANYBODY, "proposal show --json --no-backtest", {
        {"number", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
    }},
    {"contract-text", JOB_ANYBODY, "contract show --text --json", {
        {"proposal", JOB_WORD, JOB_NEEDED},
        {"lang", JOB_WORD, JOB_NEEDED},
        {"presentation", JOB_LABELS, 0},
    }},
    {"bill", JOB_ANYBODY, "invoice write --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_ISSUES},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"member", JOB_PARTY, JOB_NEEDED | JOB_RECIPIENT},
        {"lang", JOB_WORD, JOB_NEEDED},
        {"draft", JOB_FLAG, 0},
        {"presentation", JOB_LABELS, 0},
    }},
    {"invoice", JOB_ANYBODY, "invoice write --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_ISSUES},
        {"number", JOB_TEXT, JOB_NEEDED},
        {"member", JOB_PARTY, JOB_NEEDED | JOB_RECIPIENT},
        {"lang", JOB_WORD, JOB_NEEDED},
        {"presentation", JOB_LABELS, 0},
    }},
    {"party-export", JOB_ANYBODY, "party export --json --no-access-log --out out/export.jsonl", {
        {"directory", JOB_LISTS, 0},
    }},
    {"import-readings", JOB_MANAGERS, "community import readings --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"meter", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED | JOB_MANY},
        {"points", JOB_FILE, JOB_STORED},
        {"stored", JOB_FLAG, JOB_ENABLES_STORED},
        {"unit", JOB_WORD, 0},
        {"stamped", JOB_WORD, 0},
        {"dates", JOB_WORD, 0},
        {"decimal", JOB_WORD, 0},
        {"step", JOB_WORD, 0},
        {"steps", JOB_WORD, 0},
        {"zone", JOB_TEXT, 0},
        {"meter-id", JOB_TEXT, 0},
        {"shares", JOB_WORD, 0},
        {"ignore-allocation", JOB_FLAG, 0},
        {"allocation-files", JOB_TEXT, JOB_MANY}, /* only compared with the uploads' names */
        {"rest-files", JOB_TEXT, JOB_MANY},
        {"consumption", JOB_WORD, 0},
        {"plausible", JOB_FLAG, 0},
        {"without", JOB_TEXT, JOB_MANY},
        {"reason", JOB_TEXT, 0},
        {"leave-out", JOB_TEXT, JOB_MANY},
        {"column", JOB_TEXT, JOB_MANY},
    }},
    {"import-members", JOB_MANAGERS, "community import members --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"same-person", JOB_TEXT, JOB_MANY},
        {"dates", JOB_WORD, 0},
        {"decimal", JOB_WORD, 0},
        {"remove-missing", JOB_FLAG, 0},
        {"reason", JOB_TEXT, 0},
        {"withdraw-key", JOB_WORD, JOB_MANY},
        {"column", JOB_TEXT, JOB_MANY},
        {"arg", JOB_TEXT, JOB_MANY},
    }},
    {"blank-caseload", JOB_ANYBODY, "care import caseload --json --blank out/caseload.csv", {{0}}},
    {"import-caseload", JOB_ANYBODY,
     "care import caseload --json --out out/requests.jsonl --people-out out/people.csv", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"as", JOB_PARTY, JOB_NEEDED},
        {"funder", JOB_WORD, 0},
        {"reason", JOB_TEXT, 0},
        {"from", JOB_WORD, 0},
        {"ended", JOB_TEXT, JOB_MANY},
        {"column", JOB_TEXT, JOB_MANY},
        {"arg", JOB_TEXT, JOB_MANY},
        {"unit", JOB_TEXT, 0},
        {"dates", JOB_WORD, 0},
        {"decimal", JOB_WORD, 0},
        {"same-person", JOB_TEXT, JOB_MANY},
    }},
    {"import-prices", JOB_MANAGERS, "community import prices --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"prices", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED | JOB_MANY},
        {"points", JOB_FILE, 0},
        {"schedule", JOB_TEXT, 0},
        {"from", JOB_WORD, 0},
        {"through", JOB_WORD, 0},
        {"reason", JOB_TEXT, 0},
        {"unit", JOB_TEXT, 0},
        {"column", JOB_TEXT, 0},
        {"zone", JOB_TEXT, 0},
        {"stamped", JOB_WORD, 0},
        {"step", JOB_WORD, 0},
        {"dates", JOB_WORD, 0},
        {"decimal", JOB_WORD, 0},
    }},
    {"import-hours", JOB_ANYBODY, "care import hours --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"as", JOB_PARTY, 0},
        {"received", JOB_WORD, 0},
        {"handed-over-on", JOB_WORD, 0},
        {"funder", JOB_WORD, 0},
        {"unit", JOB_WORD, 0},
        {"column", JOB_TEXT, JOB_MANY},
        {"dates", JOB_WORD, 0},
        {"decimal", JOB_WORD, 0},
        {"ignore-column", JOB_TEXT, JOB_MANY},
        {"status-column", JOB_TEXT, JOB_MANY},
        {"count-status", JOB_TEXT, JOB_MANY},
        {"skip-status", JOB_TEXT, JOB_MANY},
        {"allow-overlaps", JOB_FLAG, 0},
        {"allow-after-death", JOB_FLAG, 0},
        {"replace", JOB_FLAG, 0},
        {"correct", JOB_FLAG, 0},
        {"correct-again", JOB_TEXT, JOB_MANY},
        {"reason", JOB_TEXT, 0},
    }},
    {"enter-timesheets", JOB_ANYBODY, "care import hours --handed-over --json "
                                      "--out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"as", JOB_PARTY, 0},
        {"older-than", JOB_WORD, 0},
        {"replace", JOB_FLAG, 0},
    }},
    {"import-list", JOB_MANAGERS, "request import --json --split --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"list", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"event", JOB_WORD, JOB_NEEDED},
        {"as", JOB_PARTY, 0},
        {"column", JOB_TEXT, JOB_MANY},
        {"arg", JOB_TEXT, JOB_MANY},
        {"ignore-column", JOB_TEXT, JOB_MANY},
        {"batch", JOB_TEXT, 0},
        {"same-person", JOB_TEXT, JOB_MANY},
        {"dates", JOB_WORD, 0},
        {"decimal", JOB_WORD, 0},
    }},
    {"contract-upgrade", JOB_MANAGERS, "contract new --json --out out/next.rules", {
        {"template", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"replaces", JOB_FILE, JOB_NEEDED},
        {"settings", JOB_FILE, JOB_NEEDED},
        {"effective", JOB_WORD, JOB_NEEDED},
        {"drop-pending", JOB_FLAG, 0},
        {"repair", JOB_FLAG, 0},
    }},
    {"bills", JOB_MANAGERS, "invoice write --json --out out --html out/all.html "
                            "--unsigned out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"lang", JOB_WORD, 0},
        {"as-issued", JOB_FLAG, 0},
        {"draft", JOB_FLAG, 0},
        {"member", JOB_WORD, JOB_MANY},
        {"reissue", JOB_FLAG, 0},
        {"presentation", JOB_LABELS, 0},
    }},
    {"invoices", JOB_MANAGERS, "invoice write --json --pdf out/all.pdf --xlsx out/invoices.xlsx "
                               "--csv out/lines.csv --journal out/journal.csv "
                               "--unsigned out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"lang", JOB_WORD, 0},
        {"as-issued", JOB_FLAG, 0},
        {"draft", JOB_FLAG, 0},
        {"member", JOB_WORD, JOB_MANY},
        {"reissue", JOB_FLAG, 0},
        {"presentation", JOB_LABELS, 0},
    }},
    {"invoice-list", JOB_MANAGERS, "invoice write --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"lang", JOB_WORD, 0},
        {"draft", JOB_FLAG, 0},
    }},
    {"invoice-mail", JOB_MANAGERS, "invoice write --json --out out --mail out "
                                   "--unsigned out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"lang", JOB_WORD, 0},
        {"issued-since", JOB_WORD, 0},
        {"member", JOB_WORD, JOB_MANY},
        {"presentation", JOB_LABELS, 0},
    }},
    {"letters", JOB_MANAGERS, "letter write --json --pdf out/letters.pdf "
                              "--unsigned out/requests.jsonl", {
        {"kind", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"selection", JOB_TEXT, JOB_ARGUMENT},
        {"to", JOB_TEXT, JOB_MANY},
        {"lang", JOB_WORD, 0},
        {"date", JOB_WORD, 0},
        {"reissue", JOB_FLAG, 0},
        {"overdue", JOB_FLAG, 0},
        {"presentation", JOB_LABELS, 0},
    }},
    /* The limit keeps the PDF file of one list within the size of a response. */
    {"directory-unsent", JOB_MANAGERS, "letter list-waiting --json --limit 250", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"due", JOB_TEXT, JOB_ARGUMENT | JOB_MANY},
        {"mark-outdated", JOB_FLAG, 0},
        {"owner", JOB_PARTY, JOB_NEEDED},
    }},
    {"directory-print", JOB_MANAGERS, "letter print --json --pdf out/letters.pdf", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"document", JOB_TEXT, JOB_ARGUMENT | JOB_NEEDED | JOB_MANY},
        {"owner", JOB_PARTY, JOB_NEEDED},
    }},
    {"directory-posted", JOB_MANAGERS, "letter mark-posted --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"document", JOB_TEXT, JOB_ARGUMENT | JOB_NEEDED | JOB_MANY},
        {"owner", JOB_PARTY, JOB_NEEDED},
        {"undo", JOB_FLAG, 0},
    }},
    {"letter", JOB_ANYBODY, "letter write --json --out out", {
        {"kind", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_ISSUES},
        {"selection", JOB_TEXT, JOB_ARGUMENT},
        {"to", JOB_PARTY, JOB_NEEDED | JOB_RECIPIENT},
        {"lang", JOB_WORD, JOB_NEEDED},
        {"presentation", JOB_LABELS, 0},
    }},
    {"statement", JOB_ANYBODY, "letter write statement --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_ISSUES},
        {"selection", JOB_WORD, JOB_ARGUMENT},
        {"to", JOB_PARTY, JOB_NEEDED | JOB_RECIPIENT},
        {"lang", JOB_WORD, JOB_NEEDED},
    }},
    {"tax-notice", JOB_ANYBODY, "letter write tax-notice --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_ISSUES},
        {"selection", JOB_TEXT, JOB_ARGUMENT | JOB_NEEDED},
        {"to", JOB_PARTY, JOB_NEEDED | JOB_RECIPIENT},
        {"lang", JOB_WORD, JOB_NEEDED},
    }},
    {"remittance", JOB_ANYBODY, "letter write remittance --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_ISSUES},
        {"selection", JOB_TEXT, JOB_ARGUMENT | JOB_NEEDED},
        {"to", JOB_PARTY, JOB_NEEDED | JOB_RECIPIENT},
        {"lang", JOB_WORD, JOB_NEEDED},
    }},
    {"invitation-letters", JOB_MANAGERS, "letter write invitation --json --pdf out/letters.pdf", {
        {"codes", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"contract", JOB_WORD, JOB_ARGUMENT},
        {"people", JOB_FILE, JOB_STORED},
        {"from", JOB_TEXT, JOB_MANY},
        {"lang", JOB_WORD, 0},
    }},
    {"bank-export", JOB_MANAGERS, "bank export --json --out out --unsigned out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"due", JOB_WORD, JOB_NEEDED},
        {"only", JOB_WORD, 0},
        {"edition", JOB_WORD, 0},
        {"with", JOB_WORD, JOB_READS | JOB_MANY},
        {"release", JOB_TEXT, JOB_MANY},
        {"text", JOB_TEXT, 0},
        {"orders-only", JOB_FLAG, 0},
    }},
    {"bank-file", JOB_MANAGERS, "bank export --json --out out --unsigned out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"batch", JOB_TEXT, JOB_NEEDED},
        {"edition", JOB_WORD, 0},
        {"text", JOB_TEXT, 0},
    }},
    {"bank-due", JOB_MANAGERS, "bank list-due --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"with", JOB_WORD, JOB_READS | JOB_MANY},
        {"max-bills", JOB_WORD, 0},
    }},
    {"bank-owed", JOB_MANAGERS, "bank list-due --json --without-list", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"max-bills", JOB_WORD, 0},
    }},
    {"dues", JOB_ANYBODY, "dues show --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"party", JOB_PARTY, JOB_ARGUMENT | JOB_NEEDED | JOB_RECIPIENT},
    }},
    {"dues-of", JOB_MANAGERS, "dues show --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"party", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
    }},
    {"bank-files", JOB_MANAGERS, "bank list-files --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"batch", JOB_TEXT, JOB_ARGUMENT | JOB_MANY},
    }},
    {"bank-withdraw", JOB_MANAGERS, "bank withdraw --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"batch", JOB_TEXT, JOB_ARGUMENT | JOB_NEEDED},
        {"who", JOB_TEXT, JOB_ARGUMENT | JOB_MANY},
        {"reason", JOB_WORD, 0},
    }},
    {"bank-import", JOB_MANAGERS, "bank import --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_WRITES},
        {"statement", JOB_FILE, JOB_ARGUMENT | JOB_MANY},
        {"with", JOB_WORD, JOB_READS | JOB_MANY},
        {"own", JOB_WORD, 0},
        {"fees", JOB_TEXT, 0},
        {"assign", JOB_TEXT, JOB_MANY},
        {"skip", JOB_TEXT, JOB_MANY},
        {"undo", JOB_TEXT, JOB_MANY},
        {"split", JOB_TEXT, JOB_MANY},
        {"replace-from", JOB_WORD, 0},
        {"no-keep", JOB_FLAG, 0},
        {"column", JOB_TEXT, JOB_MANY},
        {"dates", JOB_WORD, 0},
    }},
    {"bank-waiting", JOB_MANAGERS, "bank list-waiting --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"no-holds", JOB_FLAG, 0},
    }},
    {"care-apply", JOB_ANYBODY, "care apply --json --unsigned out/requests.jsonl", {
        {"settings", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
        {"signer", JOB_PARTY, JOB_NEEDED},
        {"correct-rates", JOB_FLAG, 0},
        {"remove-missing", JOB_FLAG, 0},
    }},
    {"care-recalculate", JOB_ANYBODY, "care recalculate --json --csv out/claims.csv "
                                      "--out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"as", JOB_PARTY, JOB_NEEDED},
        {"reason", JOB_TEXT, 0},
        {"client", JOB_TEXT, JOB_MANY},
        {"agreement", JOB_TEXT, JOB_MANY},
        {"claim", JOB_TEXT, JOB_MANY},
        {"from", JOB_WORD, 0},
        {"through", JOB_WORD, 0},
        {"lang", JOB_WORD, 0},
    }},
    {"care-confirm", JOB_ANYBODY, "care confirm --json --csv out/claims.csv "
                                  "--out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"as", JOB_PARTY, JOB_NEEDED},
        {"checksum", JOB_WORD, 0},
        {"kind", JOB_WORD, JOB_MANY},
        {"drop", JOB_FLAG, 0},
        {"propose", JOB_FLAG, 0},
        {"reason", JOB_TEXT, 0},
        {"client", JOB_TEXT, JOB_MANY},
        {"agreement", JOB_TEXT, JOB_MANY},
        {"claim", JOB_TEXT, JOB_MANY},
        {"from", JOB_WORD, 0},
        {"through", JOB_WORD, 0},
        {"lang", JOB_WORD, 0},
    }},
    {"community-new", JOB_MANAGERS, "community new --json --no-key --dir out", {
        {"name", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"effective", JOB_WORD, JOB_NEEDED},
        {"title", JOB_TEXT, 0},
        {"country", JOB_WORD, 0},
        {"zone", JOB_TEXT, 0},
        {"vat", JOB_WORD, 0},
        {"fee", JOB_WORD, 0},
        {"surplus-price", JOB_WORD, 0},
        {"seller", JOB_WORD, 0},
        {"exemption", JOB_TEXT, 0},
        {"price", JOB_WORD, 0},
        {"monthly-fee", JOB_WORD, 0},
        {"shares", JOB_WORD, 0},
    }},
    {"community-books", JOB_MANAGERS, "community report --json --summary --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED | JOB_READS},
        {"period", JOB_WORD, JOB_ARGUMENT},
        {"from", JOB_WORD, 0},
        {"to", JOB_WORD, 0},
        {"account", JOB_TEXT, JOB_MANY},
        {"lang", JOB_WORD, 0},
    }},
    {"care-report", JOB_ANYBODY, "care report --json --csv out/funders.csv "
                                 "--out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"as", JOB_PARTY, JOB_NEEDED},
        {"month", JOB_WORD, 0},
        {"from", JOB_WORD, 0},
        {"through", JOB_WORD, 0},
        {"lang", JOB_WORD, 0},
    }},
    {"community-close", JOB_MANAGERS, "community close --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"excuse", JOB_WORD, JOB_MANY},
    }},
    {"community-settle", JOB_MANAGERS, "community settle --json --out out/requests.jsonl", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"as", JOB_PARTY, 0},
        {"from", JOB_WORD, 0},
        {"through", JOB_WORD, 0},
    }},
    {"community-meters", JOB_MANAGERS, "community list-meters --json", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"member", JOB_WORD, 0},
        {"points", JOB_FILE, JOB_NEEDED | JOB_STORED},
    }},
    {"community-keys", JOB_MANAGERS, "community write-keys --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"points", JOB_FILE, JOB_NEEDED | JOB_STORED},
        {"layout", JOB_WORD, 0}, /* a delivered one; or upload one under the role of that name */
        {"layout", JOB_FILE, 0},
        {"operation", JOB_WORD, 0},
        {"allow-gaps", JOB_FLAG, 0},
    }},
};
/* clang-format on */

const struct job *job_table_at(size_t index)
{
    return index < sizeof JOBS / sizeof *JOBS ? &JOBS[index] : NULL;
}

const struct job *job_table_find(struct bytes name)
{
    size_t i = 0;
    while (job_table_at(i) != NULL && !bytes_equal(name, bytes_text(JOBS[i].name))) {
        i++;
    }
    return job_table_at(i);
}

bool job_needs_directory(const struct job *job)
{
    return job->callers == JOB_INVITERS ||
           (bytes_has_prefix(bytes_text(job->name), bytes_text("directory-")) &&
            strcmp(job->name, "directory-check") != 0);
}

bool job_needs_signature(const struct job *job)
{
    return strcmp(job->name, "directory-store") == 0 || strcmp(job->name, "directory-edit") == 0 ||
           strcmp(job->name, "directory-forget") == 0;
}

bool job_uses_registrar(const struct job *job)
{
    return job->callers == JOB_INVITERS;
}

bool job_reads_issuers_list(const struct job *job)
{
    const struct job_input *in = job->inputs;
    while (in->name != NULL && (in->flags & JOB_RECIPIENT) == 0) {
        in++;
    }
    return in->name != NULL;
}

bool job_is_status(const struct job *job)
{
    return strcmp(job->name, "status") == 0;
}

bool job_has_input(const struct job *job, const char *name)
{
    const struct job_input *in = job->inputs;
    while (in->name != NULL && strcmp(in->name, name) != 0) {
        in++;
    }
    return in->name != NULL;
}

bool job_takes(const struct job *job, enum job_kind kind)
{
    const struct job_input *in = job->inputs;
    while (in->name != NULL && in->kind != kind) {
        in++;
    }
    return in->name != NULL;
}
