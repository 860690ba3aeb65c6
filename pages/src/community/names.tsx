/** Party names are global: one that is in use elsewhere is admitted only once it is confirmed. */
import { Ask } from "../jobs/questions";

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
