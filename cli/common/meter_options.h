/* The options of commands that read meter files, and what they say. */
#ifndef CLI_COMMON_METER_OPTIONS_H
#define CLI_COMMON_METER_OPTIONS_H

#include "cli/common/command.h"
#include "formats/meter/meter.h"
#include "formats/meter/points.h"

/* For option tables. */
#define METER_OPTIONS                                                                              \
    {"unit", "UNIT", "of values whose heading names none: Wh, kWh, MWh, W, kW or MW", false},      \
        {"zone", "ZONE",                                                                           \
         "of times without an offset: Europe/Paris, UTC, +01:00; default as\n"                     \
         "the format has it, else that of the contract",                                           \
         false},                                                                                   \
        {"stamped", "start|end", "whether a time is the start or the end of its step", false},     \
        {"dates", "dmy|mdy", "the order of day and month in 04/11/2025", false},                   \
        {"decimal", "point|comma", "the decimal sign, where 1.250 may also be a thousand", false}, \
        {"meter-id", "ID", "the meter of a file that names none", false},                          \
        {"points", "FILE", "a list of meters: lines ID,POINT as 'ES0021...,c01'; it stays here",   \
         false},                                                                                   \
        {"step", "MINUTES", "15, 30 or 60, where the rows do not tell", false},                    \
        {"steps", "split", "halves and hours beside quarter-hours count in equal parts", false},   \
    {                                                                                              \
        "plausible", NULL, "the sizes of the readings are right as they are", false                \
    }

struct meter_given {
    struct meter_options options;
    const char *left_out[OPTION_VALUES_MAX + 1]; /* texts are those of the command line */
    struct points_list points;                   /* of --points; options.known shows it */
};

/* Reads them all; usual_zone is the caller's. False: it was said what is wrong, and nothing is
 * owned. */
bool meter_given_read(const struct given *g, struct meter_given *ret);

/* Findings for people, on standard error. */
void meter_say(const struct buf *told);

/* Accepts an all-zero struct. */
void meter_given_done(struct meter_given *m);

#endif
