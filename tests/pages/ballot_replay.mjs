// Replays a vote in Pabulib's format through the booth's code and three gateways, while the leader
// is killed. The data: City of Warsaw, Marysin Wawerski Północny, 2018; pabulib.org.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { PAGES, ROOT } from "./lab.mjs";

const CONTRACT = "votes.lac";
const INSTITUTIONS = ["ville", "energie", "social"];
const WARSAW = "data/votes/warszawa_2018_marysin.pb";
const MADE_UP = `META key;value budget;100
  PROJECTS project_id;cost;votes;name;selected a;70;7;A;1 b;40;5;B;0 c;30;3;C;1
  VOTES voter_id;vote 1;a 2;a,b 3;a,b,c 4;b 5;a,c 6;a 7;a,b 8;c 9;a,b`.replace(/\s+/g, "\n");

const as = (stage, party) => ({ profile: stage.path(`as-${party}`, "profile.json") });

export const codesOf = (stage, id) =>
  Object.values(JSON.parse(readFileSync(stage.path(id, "codes.json"))).codes);

export const recount = (...args) =>
  execFileSync(join(ROOT, "docs/examples/recount.py"), args).toString();

async function trustees(stage, verb, id, names) {
  let status;
  for (const name of names) {
    const own = ["--secret", stage.path(id, `${name}.key`), "--node", name];
    status = await stage.json("ballot", verb, CONTRACT, id, ...own, as(stage, `${name}.trustee`));
  }
  return status;
}

export async function finish(stage, id) {
  const signers = ["--as=greffe.lac", "--as=observateur.lac"];
  await stage.run("submit", CONTRACT, "close_early", `--arg=id=${id}`, ...signers);
  return trustees(stage, "count", id, ["social", "energie", "social"]);
}

function readVote() {
  const shared = process.env.CONCORDAT_SHARED;
  if (!shared) console.log("SKIP: CONCORDAT_SHARED is not set; made-up votes replace Warsaw's");
  const text = shared ? readFileSync(join(shared, WARSAW), "utf8") : MADE_UP;
  return text.split(/^(?:META|PROJECTS|VOTES)$/m).slice(1).map((section) => {
    const [head, ...rows] = section.trim().split(/\r?\n/).map((line) => line.split(";"));
    return rows.map((row) => Object.fromEntries(head.map((name, at) => [name, row[at]])));
  });
}

function boothModule(stage, name) {
  const outfile = stage.scratch(`${name}.mjs`, "");
  const entryPoints = [join(ROOT, `pages/src/ballot/${name}.ts`)];
  const nodePaths = [join(PAGES, "source/node_modules")];
  buildSync({ entryPoints, outfile, nodePaths, bundle: true, format: "esm", platform: "node" });
  return import(outfile);
}

async function setUp(stage, id, [meta, projects, votes]) {
  const sheet = ["name;cost", ...projects.map(({ name, cost }) => `${name};${cost}`)].join("\n");
  const roll = ["member number,name", ...votes.map(({ voter_id }) => `${voter_id},Anna`)].join("\n");
  const rules = [
    `--budget=${meta.find(({ key }) => key === "budget").value} PLN`,
    `--closes=${new Date(Date.now() + 86_400_000).toISOString()}`,
    ...["--title=Budżet", "--min=1", "--meeting"],
    ...INSTITUTIONS.flatMap((name) => [`--trustee=${name}.trustee`, `--box=${name}.box`]),
  ];
  const ballot = (verb, ...args) => stage.run("ballot", verb, CONTRACT, id, ...args);
  const codes = `--codes=${stage.path(id, "codes.json")}`;
  mkdirSync(stage.path(id));
  await ballot("new", stage.scratch("projects.csv", sheet), ...rules, as(stage, "greffe.lac"));
  await ballot("fix-roll", stage.scratch("roll.csv", roll), codes, as(stage, "registre.lac"));
  await trustees(stage, "keygen", id, Array(3).fill(INSTITUTIONS).flat());
}

export async function replay(stage) {
  const [id, data] = ["replay", readVote()];
  const [, projects, votes] = data;
  const { makeBallot, hash } = await boothModule(stage, "belenios");
  const { askAny, askMajority } = await boothModule(stage, "gateways");
  const { nodes } = stage.profile;
  await setUp(stage, id, data);
  const { text } = await askMajority(nodes, { contract: CONTRACT, id });
  const [codes, trackers, queue] = [codesOf(stage, id), [], votes.entries()];
  const numberOf = (project) => projects.findIndex(({ project_id }) => project_id === project);
  let killed;
  async function booth(_, first) {
    const gateways = [...nodes.slice(first), ...nodes.slice(0, first)];
    for (const [index, { vote }] of queue) {
      if (index === Math.floor(votes.length / 3)) killed = await stage.killLeader();
      const ballot = makeBallot(text, codes[index], vote.split(",").map(numberOf));
      const send = () => askAny(gateways, "ballot-cast", { contract: CONTRACT, id, ballot });
      await stage.until("the ballot is cast", () => send().catch(() => false));
      trackers.push(hash(ballot));
    }
  }
  await Promise.all(nodes.map(booth));
  await stage.start(killed);
  const { options } = await finish(stage, id);
  assert.deepEqual(
    options.map(({ name, votes, wins }) => [name, votes, wins]),
    projects.map(({ name, votes, selected }) => [name, Number(votes), selected === "1"]),
  );
  const archive = stage.path(id, "result.bel");
  const observer = as(stage, "observateur.lac");
  await stage.run("ballot", "export", CONTRACT, id, archive, "--node", killed, observer);
  assert.match(recount(archive, ...trackers), /recount: passed/);
  stage.ok(`${votes.length} ballots give the published counts and winners, with the leader killed`);
}
