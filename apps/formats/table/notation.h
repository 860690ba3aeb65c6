/* What the cells of a table may leave open, so that the user has to state it. */
#ifndef APPS_FORMATS_TABLE_NOTATION_H
#define APPS_FORMATS_TABLE_NOTATION_H

enum meter_side { METER_ASK, METER_CONSUMES, METER_PRODUCES };
enum meter_dates { METER_DATES_ASK, METER_DATES_DMY, METER_DATES_MDY };
enum meter_decimal { METER_DECIMAL_ASK, METER_DECIMAL_POINT, METER_DECIMAL_COMMA };

#endif
