title: France, a dynamic key for each producer
coefficients: quarter_hour
unit: percent
decimals: 2
meter_digits: 14
file: "{producer}_15_{DD}{MM}{YYYY}_{last_DD}{MM}{YYYY}.csv"
header: Horodate
header_each: ";{meter}"
row: "{DD}/{MM}/{YYYY} {hh}:{mm}"
row_each: ";{coefficient}"
