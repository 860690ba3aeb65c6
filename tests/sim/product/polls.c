#include "tests/sim/product/polls.h"

#include "ledger/governance/proposals.h"
#include "ledger/state/level.h"
#include "tests/sim/product/council_book.h"
#include "tests/sim/product/keyring.h"
#include "tests/sim/product/model.h"

enum {
    ROOM = 15,      /* as in council.c */
    ASKED_MAX = 64, /* votes and withdrawals: the serials that a deed has */
};

uint32_t polls_opener(struct world *w)
{
    const bool room = book_proposals(model_book(w->model)) < COUNCIL_PROPOSALS_MAX - ROOM;
    const bool may = w->chance[FAULT_JOIN] > 0 && model_ledger_level(w->model) >= LEVEL_2 && room;
    return !may || draw_below(&w->random_join, 2) == 0
               ? 0
               : 1 + (uint32_t)draw_below(&w->random_join, w->founders);
}

uint32_t polls_newcomer(struct world *w)
{
    const struct council_book *book = model_book(w->model);
    const uint32_t members = keyring_members(book_keys(book), model_height(w->model) + 1);
    const uint32_t without = members & ~book_with_nodes(book);
    for (uint32_t i = w->founders; i < SIM_INSTITUTIONS_MAX; i++) {
        if ((without >> i & 1) != 0 && draw_below(&w->random_join, 2) == 0) {
            return i + 1;
        }
    }
    return 0;
}

uint64_t polls_next(const struct world *w, struct poll *p)
{
    const struct council_book *book = model_book(w->model);
    const uint32_t members = keyring_members(book_keys(book), model_height(w->model) + 1);
    const uint32_t proposal = p->number == 0 ? 0 : book_opened_by(book, p->number);
    /* What is agreed, and would change the nodes in a way that cannot be, ends with its date. */
    if (proposal == 0 || p->votes == ASKED_MAX) {
        return 0;
    }
    struct council_deed deed = {.what = p->refused ? COUNCIL_WITHDRAW : COUNCIL_VOTE,
                                .institution = council_deed_of(p->number).institution,
                                .proposal = proposal,
                                .ballot = p->refused ? BALLOT_NONE : BALLOT_YES,
                                .serial = p->votes++};
    if (!p->refused) {
        deed.institution = (deed.institution + p->votes) % SIM_INSTITUTIONS_MAX;
        while ((members >> deed.institution & 1) == 0) {
            deed.institution = (deed.institution + 1) % SIM_INSTITUTIONS_MAX;
        }
    }
    return council_number(deed);
}
