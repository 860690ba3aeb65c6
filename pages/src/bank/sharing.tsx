/** The other contracts that use a contract's bank account: chosen once, then kept in this browser. */
import { useState } from "preact/hooks";
import { Incomplete, useLoad } from "../shell/load";
import { keep, recall } from "../shell/store";
import { t } from "../shell/words";
import { type Bank, banks } from "./contract";

const keyOf = (contract: string) => `bank-account/${contract}`;

async function savedSharing(contract: string): Promise<string[]> {
  return (await recall<string[]>(keyOf(contract)).catch(() => [])) ?? [];
}

/** The list is undefined until it is loaded. */
export function useSharing(contract: string) {
  const saved = useLoad(() => savedSharing(contract), [contract]);
  const [chosen, setChosen] = useState<string[]>();
  function choose(contracts: string[]): void {
    setChosen(contracts);
    void keep(keyOf(contract), contracts);
  }
  return [chosen ?? saved.value, choose] as const;
}

interface Props {
  of: Bank;
  value: string[];
  onValue(contracts: string[]): void;
}

export function Sharing({ of, value, onValue }: Props) {
  const load = useLoad(banks, []);
  const offered = (load.value ?? [])
    .filter(({ name, mayBook }) => mayBook && name !== of.name)
    .map(({ name }) => name);
  const toggle = (name: string) =>
    onValue(value.includes(name) ? value.filter((one) => one !== name) : [...value, name]);
  return (
    <>
      {[...new Set([...offered, ...value])].sort().map((name) => (
        <label key={name} class="community-check">
          <input type="checkbox" checked={value.includes(name)} onChange={() => toggle(name)} />
          {t("community.shares_account", { name })}
        </label>
      ))}
      <Incomplete load={load} />
    </>
  );
}
