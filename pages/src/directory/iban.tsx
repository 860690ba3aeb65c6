/** Account numbers in groups of four, and the warning about one that several people share. */
import { Notice } from "../shell/layout";
import { t } from "../shell/words";

export const groupedIban = (iban: string): string => iban.replace(/\S{4}(?=\S)/g, "$& ");

export function Iban({ value }: { value: string }) {
  return <bdi translate={false}>{groupedIban(value)}</bdi>;
}

export function SharedAccounts({ shared }: { shared: { iban: string; parties: string[] }[] }) {
  if (shared.length === 0) return null;
  return (
    <Notice tone="warn">
      <p>{t("directory.shared")}</p>
      {shared.map(({ iban, parties }) => (
        <p key={iban}>
          <Iban value={iban} />: {parties.join(", ")}
        </p>
      ))}
    </Notice>
  );
}
