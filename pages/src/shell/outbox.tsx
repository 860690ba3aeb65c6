/** A signed request is kept until its one true answer has come, so a reload cannot make it twice. */
import { type Done, OutcomeUnknown, Rejected, type Request } from "concordat";
import { useMemo } from "preact/hooks";
import { Card } from "./layout";
import { Loaded, useLoad } from "./load";
import { Receipt, sent } from "./receipt";
import { site } from "./site";
import { forget, keep, recallAll } from "./store";
import { visit } from "./visit";
import { t } from "./words";

const prefix = () => `outbox/${site().profile.ledger_id}/${visit().party}/`;

/** As request.send(). After OutcomeUnknown, give it the same request again. */
export async function send(request: Request): Promise<Done> {
  const name = `${prefix()}${request.party}/${request.id.join()}`;
  await keep(name, request.bytes);
  const note = ({ position }: Done) =>
    sent.set(position, { party: request.party, requestId: request.id });
  try {
    const done = await request.send({ timeout: 60 });
    note(done);
    await forget(name);
    return done;
  } catch (error) {
    if (error instanceof Rejected) note(error.done);
    if (!(error instanceof OutcomeUnknown)) await forget(name);
    throw error;
  }
}

function Left({ bytes }: { bytes: Uint8Array }) {
  const load = useLoad(async () => send(visit().ledger.restore(bytes)), [bytes]);
  const toldAt = useMemo(() => location.hash, [load.state]);
  if (load.state === "ready" && toldAt !== location.hash) return null;
  return (
    <Card title={t("outbox.title")}>
      <Loaded load={load} waiting={t("problem.unknown")}>
        {(done) => (
          <>
            <p>{t("outbox.recorded")}</p>
            <Receipt position={done.position} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** Sends what an earlier visit has left, and tells how it ended. */
export function Outbox() {
  const { value = [] } = useLoad(() => recallAll<Uint8Array>(prefix()), []);
  return (
    <>
      {value.map((bytes, index) => (
        <Left key={index} bytes={bytes} />
      ))}
    </>
  );
}
