/** Mandates and agreements. Of a paper the ledger gets only a salted hash. */
import { hex } from "../forms/codecs";
import type { Values } from "../forms/draft";
import type { FormProps } from "../forms/Form";
import { choiceOf, titleOf } from "../forms/labels";
import type { Told } from "../forms/told";
import { trial } from "../forms/trial";
import { Files, save } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, type Tone } from "../shell/layout";
import { visit } from "../shell/visit";
import { Told as Complaint, t, type Word } from "../shell/words";
import { type Attestation, one, type Paper, rows } from "./books";
import { DOCUMENTS, MANDATES } from "./contracts";
import { Asked, Doing, Go, type Screen, tell } from "./parts";

const DOMAIN = "concordat/document/v1\n";
const PAPER_BYTES_MAX = 50e6;

const random = (bytes: number) => crypto.getRandomValues(new Uint8Array(bytes));

/** Makes the argument `name` of a file that is chosen below the fields. */
function sealing(name: string, required: boolean) {
  const salt = random(32);
  let paper: File | undefined;
  async function complete(args: Values): Promise<Values> {
    if (required && !paper) throw new Complaint(t("care.paper.missing"));
    if (paper && paper.size > PAPER_BYTES_MAX) throw new Complaint(t("problem.too_large"));
    const sealed = await new Blob([DOMAIN, salt, paper ?? ""]).arrayBuffer();
    return { ...args, [name]: new Uint8Array(await crypto.subtle.digest("SHA-256", sealed)) };
  }
  const keepSalt = () => (
    <>
      <p>{t("care.salt.help")}</p>
      <button type="button" onClick={() => save(`${paper?.name}.salt`, salt)}>
        {t("care.salt")}
      </button>
    </>
  );
  const label = required ? t("care.paper") : t("forms.optional", { label: t("care.paper") });
  const take = ([file]: File[]) => {
    paper = file;
  };
  return {
    complete,
    children: <Files label={label} hint={t("care.paper.hint")} onFiles={take} />,
    tell: (told: Told) => (paper && told.end === "accepted" ? keepSalt() : tell(told)),
  } satisfies Partial<FormProps>;
}

export function Register({ standing, path: [holder = visit().party] }: Screen) {
  async function ask() {
    const seal = sealing("seal", true);
    async function complete(args: Values): Promise<Values> {
      const earlier = await rows<Paper>(DOCUMENTS, "document", [`${args.id}`]);
      return seal.complete({ ...args, no: BigInt(earlier.length + 1) });
    }
    return {
      ...{ ...seal, complete },
      given: { since: standing.today },
      fixed: { type: "agreement", ward: holder === visit().party ? undefined : holder },
      without: ["no", "seal", "ward", "until"],
      hidden: ["type", "seal"],
    };
  }
  return (
    <Doing contract={DOCUMENTS} event="register" lead="care.register.lead" back={[]} ask={ask} />
  );
}

export function Give({ standing }: Screen) {
  const ask = async () => ({
    ...sealing("evidence", false),
    given: { since: standing.today, scope: "approve", may_pass_on: false },
    fixed: { id: `M-${hex(random(6))}`, type: "own", holder: visit().party },
    without: ["evidence"],
    hidden: ["id", "type", "holder", "evidence"],
  });
  return (
    <Doing contract={MANDATES} event="attest" lead="care.give.lead" back={["mandates"]} ask={ask} />
  );
}

export function End({ standing: { today }, path: [id = ""] }: Screen) {
  async function ask() {
    const mandate = await one<Attestation>(MANDATES, "attestation", [id]);
    return {
      above: <Card title={mandate.agent}>{terms(mandate)}</Card>,
      given: { from_day: mandate.from > today ? mandate.from : today, reason: "end" },
      fixed: { id },
      hidden: ["id"],
      options: { reason: ["end", "error", "fraud"] },
    };
  }
  return (
    <Doing contract={MANDATES} event="revoke" lead="care.end.lead" back={["mandates"]} ask={ask} />
  );
}

function terms({ type, scope, from, until, limit, effective }: Attestation) {
  if (effective) {
    const days = { from: format.day(from), day: format.day(effective) };
    return (
      <p>
        {choiceOf(MANDATES, "type", type)}. {t("care.mandate.ended_on", days)}
      </p>
    );
  }
  return (
    <p>
      {choiceOf(MANDATES, "type", type)}.{" "}
      {t(`care.mandate.${scope}`, { from: format.day(from), until: format.day(until) })}{" "}
      {limit && t("care.mandate.limit", { amount: format.amount(limit) })}
    </p>
  );
}

type Mandate = Attestation & { stands: [Tone, Word] };

/** A mandate also falls with the one it was passed on from, or when its holder becomes a ward. */
async function holds({ id, holder, agent, issuer, after = "" }: Attestation, today: string) {
  const { party, signer } = visit();
  const [current] = await rows<{ id: string }>(MANDATES, "mandate", [holder, agent]);
  if (current?.id !== id) return false;
  if (party === holder || signer === undefined) {
    const placed = await rows<{ since: string }>(MANDATES, "placed", [holder]);
    return issuer !== holder || !placed.some(({ since }) => after < since && since <= today);
  }
  const args = { holder, scope: "view" };
  const { told } = await trial({ contract: MANDATES, event: "may_act", args, signer });
  return told?.end !== "rejected";
}

async function judged(it: Attestation, today: string): Promise<Mandate> {
  if (it.state === "revoked" || it.until < today) {
    return { ...it, stands: ["bad", "care.mandate.ended"] };
  }
  if (it.suspended) return { ...it, stands: ["warn", "care.mandate.suspended"] };
  if (it.from > today) return { ...it, stands: ["info", "care.mandate.coming"] };
  const inForce = await holds(it, today);
  return {
    ...it,
    stands: inForce ? ["good", "care.mandate.runs"] : ["bad", "care.mandate.lapsed"],
  };
}

function List({ mandates, other }: { mandates: Mandate[]; other: "agent" | "holder" }) {
  return (
    <>
      {mandates.map((it) => (
        <div class="mandate" key={it.id}>
          <h3>
            {it[other]} <Badge tone={it.stands[0]}>{t(it.stands[1])}</Badge>
          </h3>
          {terms(it)}
          {it.issuer === visit().party && it.stands[1] !== "care.mandate.ended" && (
            <Go to={["end", it.id]} text={t("care.end", { agent: it.agent })} />
          )}
        </div>
      ))}
    </>
  );
}

export function Mandates({ standing }: Screen) {
  const { party } = visit();
  async function ask(): Promise<[Mandate[], Mandate[]]> {
    const all = await rows<Attestation>(MANDATES, "attestation");
    all.sort((a, b) => b.from.localeCompare(a.from));
    const as = (side: "holder" | "agent") =>
      Promise.all(all.filter((it) => it[side] === party).map((it) => judged(it, standing.today)));
    return Promise.all([as("holder"), as("agent")]);
  }
  return (
    <Asked ask={ask}>
      {([given, held]) => (
        <>
          {held.length > 0 && (
            <Card title={t("care.mandates.held")}>
              <List mandates={held} other="holder" />
            </Card>
          )}
          <Card title={t("care.mandates.given")}>
            <List mandates={given} other="agent" />
            {given.length === 0 && <p>{t("care.mandates.none")}</p>}
            <div class="buttons">
              <Go to={["give"]} text={titleOf({ contract: MANDATES, event: "attest" })} primary />
            </div>
          </Card>
        </>
      )}
    </Asked>
  );
}
