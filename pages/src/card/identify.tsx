/** An office checks an identity document and prints a slip. Only salted digests are sent. */

import { useRef, useState } from "preact/hooks";
import { Send } from "../outbox/send";
import type { Deployed } from "../proofs/contracts";
import { digestOf, makeDisclosure } from "../proofs/token";
import { Choice, Field } from "../shell/controls";
import { Card, Notice, Page } from "../shell/layout";
import { Loaded, useLoad, useRecovery } from "../shell/load";
import { type Person as Listed, optionsOf } from "../shell/names";
import { serviceName } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { typedDay } from "../values/days";
import { appointments } from "./access";
import { type Slip, writeSlip } from "./formats";
import { loadPeople } from "./mandates";
import { Person } from "./people";
import { Sheet } from "./sheet";

/** Two such names still fit into a QR code that a phone can read. */
const NAME_LENGTH_MAX = 100;
/** No party has this name. */
const UNLISTED = "?";

function slipOf(party: string, typedName: string, born: string, today: string): Slip {
  const name = typedName.normalize().replace(/\s+/g, " ").trim();
  if (!party || !name) throw new UserError(t("identify.missing"));
  if (name.length > NAME_LENGTH_MAX)
    throw new UserError(t("identify.long", { count: NAME_LENGTH_MAX }));
  const birthdate = born.trim() === "" ? undefined : typedDay(born);
  if (birthdate && birthdate > today) throw new UserError(t("identify.future"));
  const disclosures = [makeDisclosure("name", name)];
  if (birthdate) disclosures.push(makeDisclosure("birthdate", birthdate));
  return { party, name, birthdate, disclosures };
}

function Entry(props: { registers: Deployed[]; people: Listed[]; onSlip(slip: Slip): void }) {
  const { registers, people } = props;
  const [contract, setContract] = useState(registers[0]?.contract ?? "");
  const [chosen, setChosen] = useState(people.length > 0 ? "" : UNLISTED);
  const [typed, setTyped] = useState("");
  const [name, setName] = useState("");
  const [born, setBorn] = useState("");
  const slip = useRef<Slip | undefined>(undefined);
  const person = chosen === UNLISTED ? typed.trim() : chosen;
  const read = () => slipOf(person, name, born, registers[0]?.today ?? "");
  function choose(party: string): void {
    setChosen(party);
    setName(people.find((one) => one.party === party)?.name ?? "");
  }
  async function args() {
    slip.current = read();
    return { person, digests: (await Promise.all(slip.current.disclosures.map(digestOf))).sort() };
  }
  const others = optionsOf(people.filter(({ party }) => party !== visit().party));
  return (
    <Card>
      {registers.length > 1 && (
        <Choice
          label={t("check.contract")}
          value={contract}
          onValue={setContract}
          options={registers.map((one) => [one.contract, serviceName(one.contract)])}
        />
      )}
      {people.length > 0 && (
        <Choice
          label={t("identify.person")}
          value={chosen}
          onValue={choose}
          options={[["", t("directory.choose")], ...others, [UNLISTED, t("identify.unlisted")]]}
        />
      )}
      {chosen === UNLISTED && (
        <Field label={t("identify.party")} value={typed} onValue={setTyped} />
      )}
      <Field
        label={t("identify.name")}
        value={name}
        onValue={setName}
        autocomplete="off"
        spellcheck={false}
      />
      <Field
        label={t("forms.optional", { label: t("identify.born") })}
        hint={t("identify.born.hint")}
        value={born}
        onValue={setBorn}
        autocomplete="off"
      />
      <p class="hint">{t("identify.again")}</p>
      <Send
        contract={contract}
        event="identify"
        label={t("identify.send")}
        validate={read}
        args={args}
        onAccepted={() => slip.current && props.onSlip(slip.current)}
      />
    </Card>
  );
}

function Printout({ slip, onNext }: { slip: Slip; onNext(): void }) {
  return (
    <Page title={t("identify.slip")}>
      <div class="on-screen">
        <Notice tone="warn" live="status" focus>
          {t("identify.print_now")}
        </Notice>
      </div>
      <Sheet name={slip.name} text={writeSlip(slip)} title={t("identify.slip")}>
        <Person {...slip} />
        <p>{t("identify.slip.help")}</p>
      </Sheet>
      <div class="buttons">
        <button type="button" onClick={onNext}>
          {t("identify.next")}
        </button>
      </div>
    </Page>
  );
}

export function Identify() {
  const [slip, setSlip] = useState<Slip>();
  const load = useLoad(() => Promise.all([appointments(), loadPeople()]), []);
  useRecovery(load.again);
  if (slip) return <Printout slip={slip} onNext={() => setSlip(undefined)} />;
  return (
    <Page title={t("identify.title")} lead={t("identify.lead")}>
      <Loaded load={load}>
        {([registers, people]) =>
          registers.length > 0 ? (
            <Entry registers={registers} people={people} onSlip={setSlip} />
          ) : (
            <Notice tone="info">{t("identify.not_appointed")}</Notice>
          )
        }
      </Loaded>
    </Page>
  );
}
