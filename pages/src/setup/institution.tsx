/** The institution's part: it reviews an application, registers the key and proposes the contract. */

import { create, toBinary } from "@bufbuild/protobuf";
import { NotFound, OthersData, Refused, WebCryptoSigner } from "concordat";
import { ArgsSchema } from "concordat/proto/rules";
import { useState } from "preact/hooks";
import { askMotions, headingOf } from "../council/motion";
import { type Setting, Settings } from "../council/provenance";
import { DeploymentRule } from "../council/rule";
import { KeyFileField } from "../entry/key-file-field";
import { attributesOf, bytesOfKey, heldKeys } from "../entry/registry";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { subjectOf } from "../outbox/subject";
import { href } from "../shell/address";
import { Field } from "../shell/controls";
import { desk } from "../shell/desk";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages, translate } from "../shell/messages";
import { site } from "../shell/site";
import { UpToDate } from "../shell/up-to-date";
import { isKeyRefused, visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { type Application, applicationOf, checkCodeOf, TEMPLATE } from "./application";

const VOTING_DAYS = 14;
const NAME_TAKEN_CLAUSES = ["2.1", "2.4"];

/** The country sets the prefixes of invoice numbers. */
const COUNTRIES: Record<string, { country: string }> = {
  "Europe/Vienna": { country: "AT" },
  "Europe/Paris": { country: "FR" },
};

interface Report {
  contract: string;
  manager: string;
  settings: Setting[];
}

async function render(application: Application) {
  const options = { ...COUNTRIES[application.options.zone], ...application.options };
  const [work, { events }] = await Promise.all([
    desk("community-new", { options }),
    visit().ledger.schema("ledger"),
    loadMessages(),
  ]);
  if (work.exit !== 0) {
    throw new UserError(t("setup.refused", { why: work.findings.map(translate).join("; ") }));
  }
  const report: Report = JSON.parse(work.output);
  const argument = (name: string, ending: string) => {
    const file = work.files.find((one) => one.name.endsWith(ending));
    const value = new TextDecoder().decode(file?.content);
    return { name, value: { kind: { case: "text" as const, value } } };
  };
  const hasPolicies = events.some(({ name }) => name === "policy_set");
  const args = [
    ...(hasPolicies ? [argument("policy", ".access")] : []),
    argument("text", ".rules"),
  ];
  return { ...application, ...report, deploy: toBinary(ArgsSchema, create(ArgsSchema, { args })) };
}

type Rendered = Awaited<ReturnType<typeof render>>;

async function progressOf({ contract, manager, key }: Rendered) {
  const { ledger } = visit();
  // Staff cannot tell a free name from one of another institution; registering it will.
  const absent = (error: unknown) =>
    error instanceof NotFound || error instanceof OthersData ? undefined : Promise.reject(error);
  const [held, deployed, motions] = await Promise.all([
    heldKeys(ledger, manager).catch(absent),
    visit()
      .schemas()
      .then((all) => all.find((one) => one.contract?.name === contract)),
    askMotions({}),
  ]);
  const proposal = motions.find((one) => headingOf(one)?.contract === contract)?.proposal;
  const isRegistered = held?.has(key) === true;
  if (!isRegistered && (held || deployed || proposal))
    throw new UserError(t("setup.taken", { manager }));
  return { isRegistered, isDeployed: deployed !== undefined, proposal };
}

function SignedAction(props: {
  event: "party_add" | "propose";
  signer: string;
  about: string;
  args(): Promise<object> | object;
  onDone(): void;
}) {
  const { event, signer } = props;
  const [keys, setKeys] = useState<CryptoKeyPair>();
  const confirmation = useConfirmation({
    subject: subjectOf({ contract: "ledger", event }, { name: props.about }),
    validate() {
      if (keys === undefined) throw new UserError(t("entry.file.none"));
    },
    async sign(notAfter) {
      const as = `ledger.${signer}`;
      const signers = [await WebCryptoSigner.from(as, keys as CryptoKeyPair)];
      return visit().ledger.prepare("ledger", event, await props.args(), { as, signers, notAfter });
    },
    explain: (cause) =>
      isKeyRefused(cause) || (cause instanceof Refused && cause.reason === "NOT_A_SIGNER")
        ? new UserError(t("community.key.wrong", { party: signer }), { cause })
        : cause,
    onDone: ({ accepted }) => accepted && props.onDone(),
  });
  const { result } = confirmation;
  const [outcome] = result?.is === "recorded" ? result.done.outcomes : [];
  if (outcome?.end === "rejected" && NAME_TAKEN_CLAUSES.includes(outcome.clause)) {
    return (
      <Notice tone="bad" focus>
        {t("setup.taken", { manager: props.about })}
      </Notice>
    );
  }
  return (
    <>
      {event === "propose" && <DeploymentRule />}
      <KeyFileField
        label={t(event === "propose" ? "council.vote.key" : "setup.officer.key")}
        onKeys={setKeys}
      />
      <Confirm of={confirmation} label={t(`event.ledger.${event}`)} />
    </>
  );
}

type Step = { of: Rendered; institution: string; onDone(): void };

function Register({ of, institution, onDone }: Step) {
  const [officer, setOfficer] = useState(`${institution}.officer`);
  const args = async () => ({
    party: of.manager,
    key: bytesOfKey(of.key),
    ...(await attributesOf(visit().ledger, { purpose: "paper" })),
  });
  return (
    <Card title={t("setup.register")}>
      <Notice tone="info">{t("setup.register.help", { code: checkCodeOf(of) })}</Notice>
      <Field label={t("setup.officer")} value={officer} onValue={setOfficer} />
      <SignedAction
        event="party_add"
        signer={officer.trim()}
        about={of.manager}
        args={args}
        onDone={onDone}
      />
    </Card>
  );
}

function Propose({ of, institution, onDone }: Step) {
  const closes = () => BigInt(Math.floor(Date.now() / 1000) + VOTING_DAYS * 86_400);
  const args = () => ({ action: "contract_deploy", args: of.deploy, closes: closes() });
  return (
    <Card title={t("setup.propose")}>
      <Notice tone="good" focus>
        {t("setup.registered", { manager: of.manager })}
      </Notice>
      <p>{t("setup.propose.help", { institution, days: VOTING_DAYS })}</p>
      <SignedAction
        event="propose"
        signer={institution}
        about={of.contract}
        args={args}
        onDone={onDone}
      />
    </Card>
  );
}

function Steps({ of }: { of: Rendered }) {
  const load = useLoad(() => progressOf(of), [of]);
  const step = { of, institution: site().profile.nodes[0]?.institution ?? "", onDone: load.again };
  return (
    <Loaded load={load}>
      {({ isRegistered, isDeployed, proposal }) => {
        if (!isRegistered) return <Register {...step} />;
        if (!isDeployed && !proposal) return <Propose {...step} />;
        return (
          <Notice tone="info" focus>
            <p>
              {t(proposal ? "setup.proposed" : "setup.deployed", { contract: of.contract })}{" "}
              {proposal && (
                <a href={href("council", proposal.number)}>
                  {t("council.proposal", { number: proposal.number })}
                </a>
              )}
            </p>
          </Notice>
        );
      }}
    </Loaded>
  );
}

export function Institution({ path }: { path: string[] }) {
  const load = useLoad(async () => render(applicationOf(path)), [path.join("/")]);
  return (
    <Loaded load={load}>
      {(rendered) => (
        <>
          <Card title={t("setup.review")}>
            <Settings template={TEMPLATE} settings={rendered.settings} />
          </Card>
          <UpToDate works={[{}]}>
            <Steps of={rendered} />
          </UpToDate>
        </>
      )}
    </Loaded>
  );
}
