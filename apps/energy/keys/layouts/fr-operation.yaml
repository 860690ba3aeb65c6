title: France, one dynamic key for the whole operation
coefficients: quarter_hour
unit: percent
decimals: 2
meter_digits: 14
file: "{operation}_15_{DD}{MM}{YYYY}_{last_DD}{MM}{YYYY}.txt"
header: Horodate
header_each: ";{meter}"
row: "{DD}/{MM}/{YYYY} {hh}:{mm}"
row_each: ";{coefficient}"
