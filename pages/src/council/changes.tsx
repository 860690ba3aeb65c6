/** What a proposal changes. */

import { hex } from "../shell/hex";
import { institutionName } from "../shell/institution-names";
import { Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { Brakes } from "./brakes";
import { Contract } from "./contract";
import { type Two, useDifference } from "./difference";
import { type Motion, named } from "./motion";
import { Readers } from "./readers";
import { NewReaders } from "./review";
import { spokenArguments } from "./sentences";

function Policy({ motion }: { motion: Motion }) {
  return (
    <Loaded load={useDifference(motion)}>
      {({ policy, opens }) => (
        <>
          <NewReaders widening={opens} />
          <Readers policy={policy} />
        </>
      )}
    </Loaded>
  );
}

function Timers({ motion }: { motion: Motion }) {
  return <Loaded load={useDifference(motion)}>{(review) => <Brakes {...review} />}</Loaded>;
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
      {({
        voters,
        failures_survived: spare,
        receipt_failures_survived: receipts,
        new_host: host,
        most_voters: alone,
      }) =>
        voters &&
        spare && (
          <>
            {host && (
              <Notice tone="warn">
                {t("council.new_host", { institution: institutionName(host) })}
              </Notice>
            )}
            {alone && (
              <Notice tone="warn">
                {t("council.most_voters", { institution: institutionName(alone) })}
              </Notice>
            )}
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

/** Certificates and long keys are compared by their hash. */
function Bytes({ digits }: { digits: string }) {
  const load = useLoad(async () => {
    const bytes = Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
    return `SHA-256 ${hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)))}`;
  }, [digits]);
  return <code>{digits.length <= 64 ? digits : load.value}</code>;
}

/** All arguments, so that nothing is voted on unseen. */
function Arguments({ motion }: { motion: Motion }) {
  const shown = (name: string, value: string) =>
    /(^|_)key$|^certificate$/.test(name) ? <Bytes digits={value} /> : value;
  // The policy has its own section. A pruning's height is where its time and position are.
  const items = Object.entries(spokenArguments(motion)).filter(
    ([name]) => name !== "policy" && name !== "height",
  );
  return <Facts items={items.map(([name, v]) => [named("council.arg", name), shown(name, v)])} />;
}

export function Changes({ motion }: { motion: Motion }) {
  const { action, endedHeight } = motion.proposal;
  const pending = endedHeight === 0n;
  return (
    <Card title={t("council.changes")}>
      {pending && /^(node|institution)_/.test(action) && <Failures motion={motion} />}
      {action === "contract_deploy" ? <Contract motion={motion} /> : <Arguments motion={motion} />}
      {pending && ["contract_resume", "timer_cancel"].includes(action) && (
        <Timers motion={motion} />
      )}
      {action === "policy_set" && <Policy motion={motion} />}
      {motion.args.policy && (
        <details>
          <summary>{t("council.policy")}</summary>
          <pre>{motion.args.policy}</pre>
        </details>
      )}
    </Card>
  );
}
