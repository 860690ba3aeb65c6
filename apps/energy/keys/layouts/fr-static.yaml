title: France, the shares of a static key
coefficients: key
unit: percent
decimals: 2
meter_digits: 14
file: "{operation}_statique_{DD}{MM}{YYYY}.csv"
header: PRM;Coefficient
row: "{meter};{coefficient}"
