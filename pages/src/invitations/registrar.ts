/** Invitations that the gateway's registrar signs for a manager (docs/reference/job-api.md). */

import { translatedMessages } from "../directory/store";
import { newCode } from "../entry/code";
import { desk } from "../shell/desk";
import { atThisGateway } from "../shell/names";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Invitation, Mailing } from "./issue";

/** Why only an officer can invite her. `off`: the gateway does not have the setting. */
export type Obstacle = "off" | "outside" | "role" | "limit";
export type Standing = "new" | "invited" | "expired" | "signed-up" | "taken" | Obstacle;

interface Report {
  people: { party: string; state: Standing }[];
  last_day?: string;
}

/** Of one job. */
export const PARTIES_MAX = 100;

export const hasRegistrar = (): boolean =>
  visit().signer !== undefined && site().desk.includes("invite");

/** Undefined if one of them is not in the visitor's stored list. */
async function run(job: string, options: Record<string, string>): Promise<Report | undefined> {
  const work = await desk(job, { options }, atThisGateway());
  const report: Report & { missing?: string[] } = JSON.parse(work.output || "{}");
  if (work.exit === 0) return report;
  if (report.missing?.length) return undefined;
  const why = (await translatedMessages(work)).join(" · ");
  throw new UserError(t("invite.failed"), { cause: why });
}

/** Undefined if she is not in the visitor's stored list. */
export async function standingOf(contract: string, party: string): Promise<Standing | undefined> {
  if (!hasRegistrar()) return "off";
  return (await run("invitation-status", { contract, party }))?.people[0]?.state;
}

export const prefixOf = (party: string) => party.replace(/[^.]*$/, "");

/** That of the names which the visitor's list gives to newcomers. */
export async function ownPrefix(contract: string): Promise<string> {
  const work = await desk("directory-propose", { options: { contract } }, atThisGateway());
  if (work.exit !== 0) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  return prefixOf(JSON.parse(work.output).party);
}

async function reportOf(job: string, contract: string, some: Invitation[], more = {}) {
  const party = some.map((one) => one.party).join("\n");
  const report = await run(job, { contract, party, ...more });
  if (report === undefined) throw new UserError(t("invite.unlisted"));
  const states = new Map(report.people.map(({ party, state }) => [party, state]));
  return { states, lastDay: report.last_day };
}

function note(one: Invitation, standing: Standing | undefined): void {
  if (standing === "outside" || standing === "role" || standing === "limit") {
    one.obstacle = standing;
  } else {
    one.state = "taken";
  }
}

/** A letter that is on its way stays valid, unless the mailing is meant to replace it. */
async function skipInvited(contract: string, some: Invitation[]): Promise<void> {
  const { states } = await reportOf("invitation-status", contract, some);
  for (const one of some) {
    const standing = states.get(one.party);
    if (standing !== "new" && standing !== "expired") note(one, standing);
  }
}

/** Gives each a state or an obstacle. After an error it can be called again, with the same codes. */
export async function issueByRegistrar(mailing: Mailing, some: Invitation[]): Promise<void> {
  const { registrar: contract = "", replaces } = mailing;
  const untried = some.filter(({ key }) => key === undefined);
  if (!replaces && untried.length > 0) await skipInvited(contract, untried);
  const due = some.filter(({ state, obstacle }) => !state && !obstacle);
  if (due.length === 0) return;
  for (const one of due.filter(({ key }) => key === undefined)) {
    const { code, signer } = await newCode("once", one.party);
    Object.assign(one, { code, key: signer.publicText });
  }
  const key = due.map((one) => one.key).join("\n");
  const { states, lastDay } = await reportOf("invite", contract, due, { key });
  for (const one of due) {
    if (states.get(one.party) === "invited") Object.assign(one, { state: "invited", lastDay });
    else note(one, states.get(one.party));
  }
}
