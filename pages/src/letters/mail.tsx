/** What the mail service leaves to the office: a queue that is stuck, and people to warn. */
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice, Table } from "../shell/layout";
import { PersonLink } from "../shell/names";
import type { Task } from "../shell/task";
import { t } from "../shell/words";
import { markPosted, type Warning } from "./jobs";
import { officesWithLetters } from "./offices";
import { type Post, postOf } from "./tasks";

/** One change can fail at both of her addresses, and she is told once. */
function changesOf({ warnings }: Post): (Warning & { documents: string[] })[] {
  const changes = new Map<string, Warning & { documents: string[] }>();
  for (const warning of warnings) {
    const key = `${warning.kind} ${warning.who}`;
    const documents = [...(changes.get(key)?.documents ?? []), warning.document];
    changes.set(key, { ...warning, documents });
  }
  return [...changes.values()];
}

function stuckText({ mail }: Post): string {
  const oldest = new Date(Date.now() - (mail.oldest_age_s ?? 0) * 1000);
  const count = format.number(mail.waiting ?? 0);
  return t("letters.mail.waiting", { count, time: format.time(oldest) });
}

async function tasksIn(contract: string): Promise<Task[]> {
  const post = await postOf(contract);
  if (post === undefined) return [];
  const task = (title: string, detail: string) => ({
    href: href("letters", contract),
    title,
    subject: `${detail} · ${post.office.title()}`,
  });
  const people = new Set(post.warnings.map(({ who }) => who)).size;
  const count = t("letters.warn.count", { count: format.number(people) });
  return [
    ...(people > 0 ? [task(t("letters.warn"), count)] : []),
    ...(post.mail.stuck ? [task(t("letters.mail.stuck"), stuckText(post))] : []),
  ];
}

export async function mailTasks(): Promise<Promise<Task[]>[]> {
  return (await officesWithLetters()).map(({ contract }) => tasksIn(contract));
}

export function UnsentMail({ post }: { post: Post }) {
  const { contract } = post.office;
  return (
    <>
      {post.mail.stuck && (
        <Notice tone="warn">
          <p>
            <strong>{t("letters.mail.stuck")}.</strong> {stuckText(post)}
          </p>
          <p>{t("letters.mail.help")}</p>
        </Notice>
      )}
      {post.warnings.length > 0 && (
        <Card title={t("letters.warn")}>
          <p>{t("letters.warn.help")}</p>
          <Table
            caption={t("letters.warn")}
            rows={changesOf(post)}
            columns={[
              {
                head: t("archive.recipient"),
                cell: ({ who }) => <PersonLink contract={contract} party={who} />,
              },
              { head: t("letters.warn.what"), cell: ({ kind }) => t(`letters.warn.${kind}`) },
              {
                head: t("letters.warn.when"),
                cell: ({ queued }) => format.time(new Date(queued * 1000)),
              },
              {
                head: t("letters.warn.next"),
                cell: ({ documents }) => (
                  <Action
                    label={t("letters.warn.done")}
                    run={() => markPosted(contract, documents)}
                  />
                ),
              },
            ]}
          />
        </Card>
      )}
    </>
  );
}
