/* Suggests the correct form of an invalid argument. Tools add these hints before anything is sent;
 * they are never part of the reason that a ledger records (section 11.3). */
#ifndef RULES_TOOLS_ADVICE_H
#define RULES_TOOLS_ADVICE_H

#include "rules/rules.h"

/* As rules_args_from_json, with "; " and the right form behind the reason where one is known:
 * "args.price: EUR/kWh expected; decimals follow a point: 0.12 EUR/kWh". */
err rules_args_advised(const struct rules_program *program, struct bytes event, struct bytes json,
                       struct buf *ret_args, struct errtext *reterr) ERR_MUST_USE;

/* If the arguments were refused because a well-formed amount has an unknown unit or the wrong
 * dimension, returns the expected measure, which lives as long as the program. Otherwise the result
 * is empty. */
struct bytes rules_unit_wanted(const struct rules_program *program, struct bytes event,
                               struct bytes json, const char *why);

/* Appends a line for each amount with exactly three decimals whose measure has fewer in that unit:
 * much of Europe writes a thousand as "1.000 EUR". The line says how to write it. */
void rules_args_thousands(const struct rules_program *program, struct bytes event,
                          struct bytes json, struct buf *out);

/* Appends the JSON for a value that was typed after NAME=. If the argument's declared type is a
 * bool, int, list or record, the value is already JSON; any other value becomes a string. */
void rules_arg_typed(const struct rules_program *program, struct bytes event, struct bytes name,
                     struct bytes typed, struct buf *out);

/* Appends the names of the events that parties may send: "admit, pay_in". */
void rules_events_print(const struct rules_program *program, struct buf *out);

#endif
