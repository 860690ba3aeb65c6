// A shop's takings, sales and refunds in a local currency, and the report for the city.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Circulation } from "pages/currency/circulation";
import { signed, takingsOf, totalsOf } from "pages/currency/day";
import { Refund, refundable } from "pages/currency/refund";
import { Flows, kindOf, Rounds } from "pages/currency/report";
import { paymentsFor, settlementOf } from "pages/currency/settlement";
import { Balance } from "pages/my/account";
import { samePayments } from "pages/my/pay";
import { typedAmount } from "pages/my/payment";
import { TopUp } from "pages/my/topup";
import { UserError } from "pages/shell/words";
import { draw, figuresIn, loadedWith, plotIn, propsWith, tableIn } from "./screen.mjs";
import { eur, schemaWith, signInAs } from "./visitor.mjs";

const PAY = { name: "pay", legalDate: { zone: "Europe/Paris" } };
const WAY = { schema: { ...schemaWith(), events: [PAY] }, family: "wallet", unit: "EUR", decimals: 2 };

/** Each payment is `[payer, payee, amount, memo, time]`, at the position of its index. */
function signInAsShop(payments) {
  const account = (who) => ({ family: "wallet", keys: { who } });
  const records = payments.map(([payer, payee, amount, memo = "", time = "2026-05-04T12:00+02:00"], at) => ({
    position: BigInt(at),
    time: new Date(time),
    action: "pay",
    accepted: true,
    args: { memo },
    namedEffects: [{ kind: "transfer", from: account(payer), to: account(payee), amount: `${amount} EUR` }],
  }));
  return signInAs("shop", {
    statement: (_contract, _family, _keys, { since }) => records.filter(({ time }) => time >= since),
    watch: ({ fromPosition }) => records.filter(({ position }) => position >= fromPosition),
  });
}

test("a day's takings are its sales less its refunds, without what the shop buys", async () => {
  await signInAsShop([
    ["ann", "shop", "100.00", "", "2026-05-03T23:59+02:00"],
    ["ann", "shop", "10.00", "", "2026-05-04T00:00+02:00"],
    ["shop", "mill", "40.00"],
    ["shop", "ann", "3.00", "[refund 1]"],
    ["bob", "shop", "2.50", "[refund 1]"], // A customer's memo makes no refund.
    ["ann", "shop", "200.00", "", "2026-05-05T00:00+02:00"],
  ]);
  const takings = await takingsOf(WAY, "2026-05-04");
  assert.deepEqual(takings.map(signed), ["10.00", "-3.00", "2.50"].map(eur));
  assert.deepEqual(totalsOf(WAY, takings), { net: eur("9.50"), refunded: eur("3.00"), count: 2 });
  assert.deepEqual(await takingsOf(WAY, "2026-05-04", takings.slice(0, 1)), takings);
});

test("a supplier's refund is no sale", async () => {
  await signInAsShop([
    ["shop", "mill", "40.00", "", "2026-05-03T12:00+02:00"],
    ["mill", "shop", "15.00", "[refund 0]"],
    ["ann", "shop", "2.00", "[refund 0]"], // The shop has not paid her.
    ["mill", "shop", "1.00", "[refund 99]"],
  ]);
  assert.deepEqual((await takingsOf(WAY, "2026-05-04")).map(signed), ["2.00", "1.00"].map(eur));
});

test("a correction that the board takes back counts again, and can be refunded again", async () => {
  const wallet = (who) => ({ family: "wallet", keys: { who } });
  const moved = (from, to, amount) => ({ kind: "transfer", from: wallet(from), to: wallet(to), amount });
  const put = (payer, payee, no, fields = {}) => ({ kind: "put", table: "payment", keys: { payer, payee, no }, fields });
  const [sale, corrected] = [put("ann", "shop", 1), put("shop", "ann", 1, { corrects: 1 })];
  const records = [
    ["pay", moved("ann", "shop", "10.00 EUR"), sale],
    ["correct_payment", corrected, sale, moved("shop", "ann", "9.00 EUR")],
    ["correct_payment", corrected, sale, put("ann", "shop", 2, { corrects: 1 }), moved("ann", "shop", "5.00 EUR")],
    // The shop's own purchase.
    ["correct_payment", put("shop", "mill", 1), put("mill", "shop", 1, { corrects: 1 }), moved("mill", "shop", "3.00 EUR")],
    ["correct_payment", put("mill", "shop", 1, { corrects: 1 }), put("shop", "mill", 1), put("shop", "mill", 2, { corrects: 1 }), moved("shop", "mill", "2.00 EUR")],
    ["correct_payment", put("shop", "mill", 2, { corrects: 1 }), put("mill", "shop", 1, { corrects: 1 }), put("mill", "shop", 2, { corrects: 2 }), moved("mill", "shop", "0.50 EUR")],
  ].map(([action, ...namedEffects], at) => {
    return { position: BigInt(at), time: new Date("2026-05-04T12:00+02:00"), action, accepted: true, args: {}, namedEffects };
  });
  await signInAs("shop", { statement: () => records, watch: () => records });
  assert.deepEqual(totalsOf(WAY, await takingsOf(WAY, "2026-05-04")), { net: eur("6.00"), refunded: eur("4.00"), count: 1 });
  assert.deepEqual((await refundable(WAY, 0n)).rest, eur("6.00"));
});

test("a refund that the board takes back counts again, and can be refunded again", async () => {
  const wallet = (who) => ({ family: "wallet", keys: { who } });
  const moved = (from, to, amount) => ({ kind: "transfer", from: wallet(from), to: wallet(to), amount });
  const put = (payer, payee, no, fields = {}) => ({ kind: "put", table: "payment", keys: { payer, payee, no }, fields });
  const records = [
    ["pay", "", moved("ann", "shop", "14.00 EUR"), put("ann", "shop", 1)],
    ["pay", "[refund 0]", moved("shop", "ann", "6.50 EUR"), put("shop", "ann", 1)],
    ["correct_payment", "", put("shop", "ann", 1), put("ann", "shop", 2, { corrects: 1 }), moved("ann", "shop", "6.00 EUR")],
  ].map(([action, memo, ...namedEffects], at) => {
    return { position: BigInt(at), time: new Date("2026-05-04T12:00+02:00"), action, accepted: true, args: { memo }, namedEffects };
  });
  await signInAs("shop", { statement: () => records, watch: () => records });
  assert.deepEqual(totalsOf(WAY, await takingsOf(WAY, "2026-05-04")), { net: eur("13.50"), refunded: eur("0.50"), count: 1 });
  assert.deepEqual((await refundable(WAY, 0n)).rest, eur("13.50"));
});

/** Ann's sales of 9.00, each `["sale"]`, and `["refund" or "correct", index of the sale, amount]`. */
async function restsAfter(steps) {
  const wallet = (who) => ({ family: "wallet", keys: { who } });
  const moved = (from, to, amount) => ({ kind: "transfer", from: wallet(from), to: wallet(to), amount: `${amount} EUR` });
  const put = (payer, payee, no, fields = {}) => ({ kind: "put", table: "payment", keys: { payer, payee, no }, fields });
  const records = steps.map(([kind, sale, amount], at) => ({
    position: BigInt(at),
    action: kind === "correct" ? "correct_payment" : "pay",
    accepted: true,
    args: { memo: kind === "refund" ? `[refund ${sale}]` : "" },
    namedEffects:
      kind === "sale"
        ? [moved("ann", "shop", "9.00"), put("ann", "shop", at)]
        : [moved("shop", "ann", amount), put("shop", "ann", at, kind === "correct" ? { corrects: sale } : {})],
  }));
  await signInAs("shop", { watch: ({ fromPosition }) => records.filter(({ position }) => position >= fromPosition) });
  const rests = [];
  for (const { position } of records.filter((_, at) => steps[at][0] === "sale")) {
    const found = await refundable(WAY, position).catch((error) => assert.ok(error instanceof UserError));
    rests.push(Number.parseFloat(found?.rest ?? 0));
  }
  return rests;
}

test("a correction of a sale that the shop has refunded counts for an equal one", async () => {
  const SALE = ["sale"];
  assert.deepEqual(await restsAfter([SALE, SALE, ["refund", 1, "9.00"], ["correct", 1, "5.00"], SALE]), [4, 0, 9]);
  assert.deepEqual(await restsAfter([SALE, SALE, SALE, ["refund", 2, "7.00"], ["correct", 2, "5.00"]]), [9, 6, 0]);
  const twice = [["correct", 1, "2.00"], ["correct", 0, "5.00"]];
  assert.deepEqual(await restsAfter([SALE, SALE, ["refund", 0, "9.00"], ...twice]), [0, 2]);
});

test("what can be refunded is always what was paid, less what came back", async () => {
  let seed = 1;
  const draw = (count) => (seed = (seed * 48271) % 2147483647) % count;
  for (let story = 0; story < 40; story++) {
    const steps = [["sale"]];
    let kept = 9;
    while (steps.length < 9) {
      const rests = await restsAfter(steps);
      assert.equal(rests.reduce((sum, rest) => sum + rest), kept, JSON.stringify(steps));
      const sales = steps.flatMap(([kind], at) => (kind === "sale" ? [at] : []));
      const [kind, which] = [["sale", "refund", "correct"][draw(3)], draw(sales.length)];
      const most = { sale: 0, refund: rests[which], correct: Math.min(kept, 8) }[kind];
      const amount = most === 0 ? -9 : 1 + draw(most);
      steps.push(most === 0 ? ["sale"] : [kind, sales[which], `${amount}.00`]);
      kept -= amount;
    }
  }
});

test("a debt in euros is not shown as a payout", async () => {
  await signInAs("shop", {});
  const account = { schema: { ...WAY.schema, families: [], tables: [] }, family: "payable", keys: ["shop"] };
  const shown = (balance) => figuresIn(draw(Balance, { account, balance: eur(balance) }));
  assert.deepEqual(shown("-14.00"), { "You owe": "€14.00" });
  assert.deepEqual(shown("14.00"), { "To be paid out to you": "€14.00" });
});

test("a sale can be refunded up to what its earlier refunds have left", async () => {
  await signInAsShop([
    ["ann", "shop", "10.00"],
    ["bob", "shop", "5.00"],
    ["shop", "ann", "3.00", "[refund 0]"],
    ["shop", "bob", "5.00", "[refund 1]"],
    ["shop", "ann", "0.50", "[refund 0]"],
    ["ann", "shop", "1.00", "[refund 0]"],
  ]);
  assert.deepEqual((await refundable(WAY, 0n)).rest, eur("6.50"));
  await assert.rejects(refundable(WAY, 1n), UserError);
});

test("the board's correction is not taken for an earlier payment of the same amount", async () => {
  const event = (name, ...numbers) => ({ name, clauses: numbers.map((number) => ({ number })) });
  const schema = { ...WAY.schema, events: [event("pay", "4"), event("correct_payment", "17", "17.1")] };
  // Clause 3.9 is of an earlier version, so it may have been a payment.
  const postings = ["17.1", "4", "3.9"].map((clause, position) => ({ position, clause, amount: eur("-25.00"), counter: "wallet[ann]" }));
  await signInAs("shop", { statement: () => postings });
  const same = await samePayments({ schema, event: "pay" }, { schema }, { payee: "ann", amount: eur("25.00") }, new Date(0));
  assert.deepEqual(same.map(({ id }) => id), ["1", "2"]);
});

test("a sale is paid once the payments with its memo reach its amount", () => {
  const transfers = [["shop", "a", "6.00"], ["shop", "b", "50.00"], ["mill", "a", "70.00"], ["shop", "a", "4.00"]];
  const payments = paymentsFor("a", "shop", transfers.map(([payee, memo, amount]) => ({ payee, memo, amount: eur(amount) })));
  for (const [asked, rest, isCovered] of [["10.01", "0.01", false], ["10.00", "0.00", true], ["9.00", "-1.00", true]]) {
    assert.deepEqual(settlementOf(WAY, eur(asked), payments), { received: eur("10.00"), rest: eur(rest), isCovered });
  }
});

test("a typed payment may have its unit, and must be above zero", () => {
  for (const text of ["12,5", "€12.50", "12,50 eur"]) assert.deepEqual(typedAmount(text, WAY), eur("12.50"), text);
  assert.deepEqual(typedAmount("0.01", WAY), eur("0.01"));
  for (const text of ["0", "-1", "0.001"]) assert.throws(() => typedAmount(text, WAY), UserError, text);
});

/** Each step is `[count, kind, amount, from, to, category]`, and is made by `count` pairs of parties. */
function published(steps) {
  const circulation = new Circulation();
  for (const [count, kind, amount, from, to, category] of steps) {
    for (let no = 0; no < count; no++) {
      const holder = (name) => name && { account: name + no, party: name + no };
      circulation.add({ month: "2026-05", kind, amount, from: holder(from), to: holder(to), category });
    }
  }
  const { months, rounds } = circulation.publish(["2026-05"]);
  return { ...months[0], categories: Object.fromEntries(months[0].categories), rounds };
}

const ISSUE = [5, "issued", 1000n, undefined, "home"];

test("money that is spent again leaves an account in proportion to its rounds", () => {
  const report = published([
    ISSUE,
    [5, "paid", 300n, "home", "shop", "food"],
    [5, "issued", 100n, undefined, "shop"],
    // Of each shop's 400, a quarter is new: 50 are spent for the first time, and 150 for the second.
    [5, "paid", 200n, "shop", "mill", "trade"],
    [5, "other", 7n, "home"],
    [5, "redeemed", 60n, "mill"],
  ]);
  const categories = { food: 1500n, trade: 1000n };
  assert.deepEqual(report, { month: "2026-05", issued: 5500n, paid: 2500n, redeemed: 300n, categories, rounds: [1750n, 750n] });
});

test("a month of four payers is suppressed", () => {
  const { issued, paid, categories, rounds } = published([ISSUE, [4, "paid", 300n, "home", "shop", "food"]]);
  assert.deepEqual([issued, paid, categories, rounds], [5000n, undefined, {}, []]);
});

test("a category or round of four payers is merged, so that subtraction does not reveal it", () => {
  const { categories, rounds } = published([
    ISSUE,
    [5, "paid", 300n, "home", "shop", "food"],
    [5, "paid", 100n, "home", "cafe", "drink"],
    [4, "paid", 10n, "shop", "mill", "trade"],
  ]);
  assert.deepEqual([categories, rounds], [{ food: 1500n, "": 540n }, [2040n]]);
});

test("an account cannot spend more than the history has given it", () => {
  assert.equal(published([ISSUE, [5, "redeemed", 1000n, "home"]]).redeemed, 5000n);
  assert.throws(() => published([ISSUE, [5, "redeemed", 1001n, "home"]]), /incomplete/);
});

test("a closed wallet counts as redeemed, and demurrage does not count", () => {
  const kinds = ["pay", "redeem", "close_wallet", "demurrage"].map((action) => kindOf(action, { kind: "transfer" }));
  assert.deepEqual([kindOf("buy", { kind: "issue" }), ...kinds], ["issued", "paid", "redeemed", "redeemed", "other"]);
  for (const action of ["correct_payment", "reopen_wallet"]) assert.equal(kindOf(action, { kind: "issue" }), "other");
});

test("the report draws the four largest categories of the year, and the rest together", () => {
  const month = (name, paid, categories) => ({ month: name, paid, categories: new Map(Object.entries(categories)) });
  const months = [
    month("2026-01", 2100n, { a: 100n, b: 200n, c: 300n, d: 400n, e: 500n, "": 600n }),
    month("2026-02", 900n, { a: 900n }),
    month("2026-03", undefined, {}),
  ];
  const tree = draw(Flows, { report: { months, money: (cents) => eur((Number(cents) / 100).toFixed(2)) } });
  assert.deepEqual(tableIn(tree).map(([, sum]) => sum), ["€10.00", "€5.00", "€4.00", "€3.00", "€2.00", "€6.00"]);
  assert.deepEqual(plotIn(tree).at(-1), [8, 0, null]);
});

test("money is spent again in each round but the first", () => {
  const tree = draw(Rounds, { report: { rounds: [600n, 300n, 100n], money: (count) => eur(count) } });
  assert.deepEqual(figuresIn(tree), { "Spent again": "40%" });
});

test("a refund may be all that is left of the sale, and not a cent more", async () => {
  await signInAsShop([["ann", "shop", "10.00"], ["shop", "ann", "3.00", "[refund 0]"]]);
  const form = loadedWith(await refundable(WAY, 0n), draw(Refund, { way: WAY, position: 0n }));
  const { validate } = propsWith("preset", form).preset;
  await assert.doesNotReject(validate(eur("7.00")));
  await assert.rejects(validate(eur("7.01")), /up to €7\.00/);
});

test("a top-up goes to the association's new account from the day that was voted", async () => {
  await signInAs("ann");
  const values = [{ fromOpt: {}, json: '"OLD"' }, { fromOpt: { value: 20_000 }, json: '"NEW"' }];
  const terms = [{ name: "iban", values }];
  const iban = (today) => figuresIn(draw(TopUp, { way: { schema: { terms, today } } })).IBAN;
  assert.deepEqual([19_999, 20_000].map(iban), ["OLD", "NEW"]);
});
