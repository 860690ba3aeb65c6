/** What a proposal changes. */

import { Operator } from "concordat/proto/operator";
import { hex } from "../shell/hex";
import { Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Contract } from "./contract";
import { type Two, useDifference } from "./difference";
import { durationText, type Motion, named } from "./motion";
import { Readers } from "./readers";

function Policy({ motion }: { motion: Motion }) {
  return (
    <Loaded load={useDifference(motion)}>{({ policy }) => <Readers policy={policy} />}</Loaded>
  );
}

function Voters({ when, count, spare }: { when: keyof Two; count: number; spare: number }) {
  return (
    <div class="voters">
      <b>{t(`council.${when}`)}</b>
      <span aria-hidden="true">
        {Array.from({ length: count }, (_, at) => (
          <i key={at} class={at < count - spare ? undefined : "spare"} />
        ))}
      </span>
      <span>{t("council.voters", { voters: count, count: spare })}</span>
    </div>
  );
}

function Failures({ motion }: { motion: Motion }) {
  return (
    <Loaded load={useDifference(motion)}>
      {({ voters, failures_survived: spare, receipt_failures_survived: receipts }) =>
        voters &&
        spare && (
          <>
            <h3>{t("council.failures")}</h3>
            <Voters when="before" count={voters.before} spare={spare.before} />
            <Voters when="after" count={voters.after} spare={spare.after} />
            {spare.after < spare.before && <Notice tone="warn">{t("council.weaker")}</Notice>}
            {receipts && receipts.after < receipts.before && (
              <Notice tone="warn">{t("council.weaker.receipts", { ...receipts })}</Notice>
            )}
          </>
        )
      }
    </Loaded>
  );
}

function Setting({ motion: { args } }: { motion: Motion }) {
  const load = useLoad(() => visit().ledger.call(Operator.method.institutions, {}), []);
  const today = load.value?.settings.find(({ name }) => name === args.name)?.value;
  return today && <p>{t("council.today", { value: named("council.value", today) })}</p>;
}

/** Certificates and long keys are compared by their hash. */
function Octets({ digits }: { digits: string }) {
  const load = useLoad(async () => {
    const bytes = Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
    return `SHA-256 ${hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)))}`;
  }, [digits]);
  return <code>{digits.length <= 64 ? digits : load.value}</code>;
}

/** All arguments, so that nothing is voted on unseen. */
function Arguments({ motion: { args, node, proposal } }: { motion: Motion }) {
  function shown(name: string, value: string) {
    if (name === "node" && node) return `${node.name} (${node.institution})`;
    if (name === "grace") return durationText(Number(value));
    if (name === "positions") return value.replaceAll(",", ", ");
    if (/(^|_)key$|^certificate$/.test(name)) return <Octets digits={value} />;
    return proposal.action === "setting_change" ? named("council.value", value) : value;
  }
  const items = Object.entries(args).filter(([name]) => name !== "policy");
  return <Facts items={items.map(([name, v]) => [named("council.arg", name), shown(name, v)])} />;
}

export function Changes({ motion }: { motion: Motion }) {
  const { action, endedHeight } = motion.proposal;
  const pending = endedHeight === 0n;
  return (
    <Card title={t("council.changes")}>
      {pending && /^(node|institution)_/.test(action) && <Failures motion={motion} />}
      {action === "contract_deploy" ? <Contract motion={motion} /> : <Arguments motion={motion} />}
      {action === "policy_set" && <Policy motion={motion} />}
      {motion.args.policy && (
        <details>
          <summary>{t("council.policy")}</summary>
          <pre>{motion.args.policy}</pre>
        </details>
      )}
      {pending && action === "setting_change" && <Setting motion={motion} />}
    </Card>
  );
}
