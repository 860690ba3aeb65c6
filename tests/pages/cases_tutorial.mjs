// The tutorial's contract gets its pages from the tutorial's presentation file.
import { appendFileSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { link, rowsOf, signAndReturn, submit } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";

const CONTRACT = "purse.village";

function blocks(stage, name, kind) {
  const text = readFileSync(join(stage.root, "docs/tutorials", `${name}.md`), "utf8");
  const found = text.matchAll(new RegExp(`^\`\`\`${kind}(?: file=\\S+)?\n(.*?)^\`\`\``, "gms"));
  return Array.from(found, (match) => match[1]).join("\n");
}

const members = (page) => page.getByRole("table", { name: "Members" }).locator("tbody tr");

async function longList(stage, office) {
  const ledger = await stage.ledger("office.village");
  const admit = (_, at) => ({ contract: CONTRACT, event: "admit", args: { who: `v${1000 + at}` } });
  await (await ledger.prepareMany(Array.from({ length: 1200 }, admit))).send();
  await office.press("list.more");
  await office.sees("v1058");
  await expect(members(office)).toHaveCount(60);
  await office.enter("list.search.in", "V2199");
  await office.press("list.search");
  await office.sees("v2199");
  await expect(members(office)).toHaveCount(1);
  stage.ok("a long list is paged, and searched to its end");
}

async function withView(page, view, more = {}) {
  const json = [{ name: "purse", local: true, match: { contracts: [CONTRACT] }, view, ...more }];
  await page.route(/presentations\.\w+\.json/, (route) => route.fulfill({ json })); // also with ?brief
  await page.reload();
}

async function expressions(stage, page) {
  const expected = {
    "balance(purse[me]) * 2 - '0.50 EUR'": "€14.50",
    "balance(purse['v1000']) ?? member['v1000'].since ?? 'hidden'": "hidden",
    "has(member[me].reduced + '1 EUR/kWh')": "No",
    "range(1, 5).filter(n, !(n in [2, 4])).map(n, {no: n * n}).sum(r, r.no)": "35",
    "[10, 9, 11].sort(n, -n).take(2)": "11, 10",
    "'2028-02-28' + 2": "1 March 2028",
    "history(notice).map(n, n.answered)": "No, Yes",
    "'<b>a[1, 2]</b>'": "<b>a[1, 2]</b>",
  };
  const named = Object.fromEntries(Object.keys(expected).map((text, at) => [`v${at}`, text]));
  await withView(page, [{ name: "values", let: named, facts: Object.keys(named) }]);
  await page.sees("Values");
  await expect(page.locator("main dd")).toHaveText(Object.values(expected));
  stage.ok("expressions compute exactly, and others' data count as absent");
}

async function mistakes(stage, page) {
  await page.go(`#/cases/${CONTRACT}`);
  await withView(page, [{ name: "a", colums: [], facts: "x" }]);
  await page.sees("view[0]: unknown key 'colums'");
  await page.sees("view[0].facts: expected list, found string");
  const actions = [{ event: "take_out", set: { sum: "1 +" } }];
  await withView(page, [{ name: "purse", let: { price: "term.prize" }, actions }]);
  await page.sees("view[purse].let.price: unknown field 'prize'; known: price");
  await page.sees("view[purse].actions[take_out].set: unknown argument 'sum'; known: amount");
  await page.sees("set.sum: Expected expression after +");
  const person = [{ name: "a", extends: "b" }, { name: "c", rows: "notice.matching({whom: person})", happened: "until" }];
  await withView(page, [], { person, staff: "clerk[me]" });
  await page.sees("person[a].extends: unknown section 'b'");
  await page.sees("person[c].rows: unknown field 'whom'");
  await page.sees("staff: unknown name 'clerk'");
  stage.ok("a view's mistakes are listed with their places");
}

export async function ownContract(stage) {
  const source = ["first-contract", "extend-a-contract"].map((name) => blocks(stage, name, "rules"));
  for (const party of ["office.village", "meters.village", "ann"]) await stage.party(party);
  await stage.run("contract", "deploy", stage.scratch("purse.rules", source.join("\n")));
  const file = stage.scratch("presentations/purse.ui.json", blocks(stage, "add-a-web-page", "json"));
  appendFileSync(stage.path("ville/gateway/gateway.yaml"), `presentations: ${dirname(file)}\n`);
  await stage.kill("ville/gateway");
  await stage.start("ville/gateway");

  const office = await stage.signIn("office.village");
  await office.press(link(office, "Admit"));
  await office.enter("arg.who", "ann");
  await submit(office);
  const ann = await stage.signIn("ann", { at: "#/" });
  await ann.sees("home.nothing");
  await office.press(link(office, "Pay in"));
  await office.enter("arg.amount", "12");
  await submit(office);
  await office.press(office.locator(".more-list > a", { hasText: "Ask" }));
  await signAndReturn(office);
  await ann.sees("home.due");
  await stage.audit(ann, "tutorial-member");
  await ann.press(ann.getByRole("link", { name: /Do you want to stay a member/ }));
  await signAndReturn(ann);
  await ann.go(`#/cases/${CONTRACT}`);
  await ann.sees("€12.00");
  await ann.press(link(ann, "Take out"));
  await ann.enter("arg.amount", "4.50");
  await submit(ann);
  await office.sees("€7.50");
  stage.ok("the tutorial's contract has live pages from its presentation file alone");
  await office.press(link(office, "ann"));
  await expect(office.locator(".totals")).toContainText("€7.50");
  await expect(rowsOf(office, "person.history")).toHaveText([/Withdrawal.*4\.50/, /Deposit.*12\.00/]);
  await office.go(`#/cases/${CONTRACT}`);
  stage.ok("a member's name leads to her page, with her balance and history");
  await longList(stage, office);
  await expressions(stage, ann);
  await mistakes(stage, ann);
  for (const page of [office, ann]) await page.context().close();
}
