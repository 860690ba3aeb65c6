// Runs the page's proofs of the export in the working directory, without a browser, and prints
// [positions, cents] of each account of a contract.
const fs = require("node:fs");
const vm = require("node:vm");

const run = (path) => vm.runInThisContext(fs.readFileSync(path, "utf8"), path);
run("page/verify.js");
globalThis.load = async (path) => {
  if (!store.loaded.has(path)) store.loaded.set(path, run(path));
};

async function main(wanted) {
  run("page/facts.js");
  for (const name of fs.readdirSync("page/accounts")) run(`page/accounts/${name}`);
  await proveHead();
  const shown = [];
  for (const { contract, place, postings, positions } of store.accounts.values()) {
    if (contract !== wanted) continue;
    const { lines } = await statementOf(contract, place, [...new Set(positions)]);
    if (lines.length !== postings) throw new Error(`${place}: ${lines.length} of ${postings}`);
    for (const account of new Set(lines.map((line) => line.account))) {
      const own = lines.filter((line) => line.account === account);
      const balance = own.at(-1).balance.split(" ").at(-2);
      const cents = Number(balance.replace("\u2212", "-").replace(".", ""));
      shown.push([own.map((line) => line.position), cents]);
    }
  }
  console.log(JSON.stringify(shown));
}

main(process.argv[2]);
