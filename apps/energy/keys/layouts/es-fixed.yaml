title: Spain, fixed coefficients
coefficients: key
unit: fraction
decimals: 6
expects_whole: true
file: "{operation}_{YYYY}.txt"
row: "{meter};{coefficient}"
final_line_end: false
