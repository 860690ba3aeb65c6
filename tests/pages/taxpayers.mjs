// Adds any number of listed people, each with a notice, to the story tax.
export const [CONTRACT, OFFICE] = ["taxes.annecy", "annecy.fisc"];
const EVENTS_PER_REQUEST = 2000;

export const partyOf = (no) => `annecy.p${no}`;
export const nameOf = (no) => `Zoé ${[...`${no}`.padStart(6, "0")].map((digit) => `${"bcdfghklmn"[digit]}a`).join("")}`;

export async function populate(stage, count) {
  const all = Array.from({ length: count }, (_, no) => no);
  const list = ["party,name", ...all.map((no) => `${partyOf(no)},${nameOf(no)}`), ""].join("\n");
  const ledger = await stage.ledger(OFFICE);
  const base_day = stage.story.new_year;
  for (let first = 0; first < count; first += EVENTS_PER_REQUEST) {
    const events = all.slice(first, first + EVENTS_PER_REQUEST).map((no) => {
      const args = { id: `N-${no}`, payer: partyOf(no), kind: "land", base: "1200 EUR", base_day };
      return { contract: CONTRACT, event: "assess", args };
    });
    await (await ledger.prepareMany(events)).send();
  }
  await stage.run("directory", "store", CONTRACT, stage.scratch("people.csv", list), "--merge", "--owner", OFFICE);
}
