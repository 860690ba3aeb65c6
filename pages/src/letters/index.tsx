/** #/letters/CONTRACT: what is still to write and to post. */
import { href } from "../shell/address";
import { Nowhere, Page, Tabs } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { serviceName } from "../shell/presentation";
import { t } from "../shell/words";
import { UnsentMail } from "./mail";
import { officesWithLetters } from "./offices";
import { postOf } from "./tasks";
import { ToPost } from "./to-post";
import { Unwritten } from "./unwritten";

function OfContract({ contract }: { contract: string }) {
  const load = useLive(() => postOf(contract), [contract]);
  return (
    <Loaded load={load}>
      {(post) =>
        post ? (
          <>
            <UnsentMail post={post} />
            <Unwritten post={post} />
            <ToPost post={post} />
          </>
        ) : (
          <p>{t("letters.elsewhere")}</p>
        )
      }
    </Loaded>
  );
}

export function LettersPage({ path: [name] }: { path: string[] }) {
  const load = useLoad(() => loadMessages().then(officesWithLetters), []);
  const office = load.value?.find(({ contract }) => name === undefined || contract === name);
  if (load.value && !office) return <Nowhere />;
  return (
    <Page title={t("letters.area")}>
      <Loaded load={load}>
        {(all) =>
          all.length > 1 && (
            <Tabs
              tabs={all.map((one) => ({
                href: href("letters", one.contract),
                label: serviceName(one.contract),
                current: one === office,
              }))}
            />
          )
        }
      </Loaded>
      {office && <OfContract key={office.contract} contract={office.contract} />}
    </Page>
  );
}
