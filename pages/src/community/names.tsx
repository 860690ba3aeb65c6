/** Party names are global: one that is in use elsewhere is admitted only once it is confirmed. */
import { Refused } from "concordat";
import { Persons } from "concordat/proto/persons";
import { useState } from "preact/hooks";
import { Form, type FormProps } from "../forms/form";
import { Ask } from "../jobs/questions";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";

export function SamePerson(props: {
  names: string[];
  confirmed: string[];
  onConfirmed(names: string[]): void;
}) {
  const { names, confirmed, onConfirmed } = props;
  return (
    <>
      {names.map((name) => (
        <Ask
          key={name}
          question={{ option: "same-person", about: name }}
          value={confirmed.includes(name) ? name : ""}
          onValue={(yes) =>
            onConfirmed(yes ? [...confirmed, name] : confirmed.filter((one) => one !== name))
          }
        />
      ))}
    </>
  );
}

async function isTaken(contract: string, name: string): Promise<boolean> {
  try {
    const asked = { contract, action: "admit", names: [name] };
    return (await visit().ledger.call(Persons.method.checkNames, asked)).taken.length > 0;
  } catch (error) {
    if (error instanceof Refused && error.reason === "OUTDATED") return false;
    throw error;
  }
}

export function AdmitOne(props: { contract: string; onDone(): void }) {
  const [taken, setTaken] = useState<string[]>([]);
  const [confirmed, setConfirmed] = useState<string[]>([]);
  const complete: FormProps["complete"] = async (args) => {
    const { meter } = args;
    const name = `${meter}`;
    if (confirmed.includes(name) || !(await isTaken(props.contract, name))) return args;
    setTaken([name]);
    throw new UserError(t("community.taken"));
  };
  return (
    <Form {...props} event="admit" complete={complete}>
      <SamePerson names={taken} confirmed={confirmed} onConfirmed={setConfirmed} />
    </Form>
  );
}
