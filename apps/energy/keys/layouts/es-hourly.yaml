title: Spain, hourly coefficients
coefficients: hour
unit: fraction
decimals: 6
expects_whole: true
file: "{operation}_{YYYY}_{MM}.txt"
row: "{meter};{hour_of_year};{coefficient}"
final_line_end: false
