/** Account numbers in groups of four, and the warning about one that several people share. */
import { Notice } from "../shell/layout";
import { useNames } from "../shell/names";
import { t } from "../shell/words";

export const groupedIban = (iban: string): string => iban.replace(/\S{4}(?=\S)/g, "$& ");

export function Iban({ value }: { value: string }) {
  return <bdi translate={false}>{groupedIban(value)}</bdi>;
}

export function SharedAccounts(props: {
  shared: { iban: string; parties: string[] }[];
  /** Without it, only the names that are loaded already are shown. */
  contract?: string;
}) {
  const { shared } = props;
  const nameOf = useNames(props.contract);
  if (shared.length === 0) return null;
  return (
    <Notice tone="warn">
      <p>{t("directory.shared")}</p>
      {shared.map(({ iban, parties }) => (
        <p key={iban}>
          <Iban value={iban} />: {parties.map((party) => nameOf(party)).join(", ")}
        </p>
      ))}
    </Notice>
  );
}
