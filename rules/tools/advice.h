/* The right form of an argument that was refused, for whoever typed it. Tools add it before
 * anything is sent; the reason that a ledger records (section 11.3) has none of these words. */
#ifndef RULES_TOOLS_ADVICE_H
#define RULES_TOOLS_ADVICE_H

#include "rules/rules.h"

/* As rules_args_from_json, with "; " and the right form behind the reason where one is known:
 * "args.price: EUR/kWh expected; decimals follow a point: 0.12 EUR/kWh". */
err rules_args_advised(const struct rules_program *program, struct bytes event, struct bytes json,
                       struct buf *ret_args, struct errtext *reterr) ERR_MUST_USE;

/* If that is why the arguments were refused: the measure of one that is a well-formed amount in a
 * unit that is unknown or of another dimension. Else empty. It lives as long as the program. */
struct bytes rules_unit_wanted(const struct rules_program *program, struct bytes event,
                               struct bytes json, const char *why);

/* Appends a line for each amount with exactly three decimals whose measure has fewer in that unit:
 * much of Europe writes a thousand as "1.000 EUR". The line says how the amount is read. */
void rules_args_thousands(const struct rules_program *program, struct bytes event,
                          struct bytes json, struct buf *out);

/* The JSON text of a value typed behind NAME= for that argument, appended: by its declared type a
 * bool, an int, a list or a record is JSON already, and everything else is a text. */
void rules_arg_typed(const struct rules_program *program, struct bytes event, struct bytes name,
                     struct bytes typed, struct buf *out);

/* Appends the names of the events that parties may send: "admit, pay_in". */
void rules_events_print(const struct rules_program *program, struct buf *out);

#endif
