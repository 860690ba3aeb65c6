/* What a person has decided about lines: --assign, --split, --skip, --undo and --fees. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_WORDS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_WORDS_H

#include "apps/common/bank/statements/bank_account.h"

/* Sets the words and fee options of `m`. Sets *ret_skips_gap for `--skip gap`. INVALID. */
err bank_words_read(struct bank_tables *b, struct match *m, bool *ret_skips_gap) ERR_MUST_USE;

/* Converts the names of parties to the matcher's, after bank_account_read. INVALID. */
err bank_words_resolve(struct bank_account *a, struct match *m) ERR_MUST_USE;

/* After match_run. INVALID if a word names no item, or if it or a strike is impossible. */
err bank_words_check(struct bank_tables *b, const struct match *m) ERR_MUST_USE;

#endif
