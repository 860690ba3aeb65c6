/** What the institutions decide together. */
import "./council.css";
import { Nowhere } from "../shell/layout";
import { visit } from "../shell/visit";
import { Overview } from "./overview";
import { ProposalPage } from "./proposal";
import { ProposeValue } from "./propose";

export function Council({ path }: { path: string[] }) {
  const where = path.join("/");
  if (where === "" || where === "decided") return <Overview ended={where === "decided"} />;
  if (where === "propose" && !visit().signer) return <ProposeValue />;
  if (!/^[1-9]\d{0,14}$/.test(where)) return <Nowhere />;
  return <ProposalPage key={where} number={BigInt(where)} />;
}
