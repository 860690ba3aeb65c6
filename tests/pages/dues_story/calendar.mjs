// Days, as YYYY-MM-DD.
const DAY_MS = 86_400_000;
// TARGET closes on these, and on Good Friday and Easter Monday, in the years that a story can reach.
const HOLIDAYS = /-(01-01|05-01|12-25|12-26)$|2026-04-0[36]|2027-03-2[69]|2028-04-1[47]|2029-(03-30|04-02)/;

export const isoDay = (time) => new Date(time).toISOString().slice(0, 10);
export const addDays = (day, count) => isoDay(Date.parse(day) + count * DAY_MS);
export const weekdayFrom = (day) => (new Date(day).getUTCDay() % 6 === 0 ? weekdayFrom(addDays(day, 1)) : day);

export function businessDayFrom(day) {
  const weekday = weekdayFrom(day);
  return HOLIDAYS.test(weekday) ? businessDayFrom(addDays(weekday, 1)) : weekday;
}

/** A bank needs a business day between getting a file and debiting. */
export const firstDebitDay = (today) => businessDayFrom(addDays(businessDayFrom(today), 1));

/** A month without that day gives its last. */
export function addMonths(day, count) {
  const [year, month, date] = day.split("-").map(Number);
  return isoDay(Math.min(Date.UTC(year, month - 1 + count, date), Date.UTC(year, month + count, 0)));
}
