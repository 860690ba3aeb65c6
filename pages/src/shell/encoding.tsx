/**
 * An upload that is not UTF-8 needs its encoding named. She is asked once, above the screen whose
 * job waits for the answer, and the browser keeps that answer for later files.
 */
import { useEffect, useState } from "preact/hooks";
import type { Order, Work } from "./desk";
import { suggestedValues, suggests } from "./findings";
import { Notice } from "./layout";
import { browserStorage } from "./web-storage";
import { t } from "./words";

const OPTION = "encoding";
const KEPT = "upload encoding";
const EVENT = "encoding";

/** Only these are kept: UTF-16 would garble a later file in one of them. */
const CODE_PAGES = ["windows-1252", "windows-1250"];

interface Question {
  file: string;
  /** `sample` is a word of the file, as that encoding reads it. */
  choices: { encoding: string; sample: string | undefined }[];
  answer(encoding: string | undefined): void;
}

/** A file that was read by the kept answer. */
interface Assumption {
  file: string;
  encoding: string;
}

type Shown = Question | Assumption | null;

function show(shown: Shown): void {
  dispatchEvent(new CustomEvent(EVENT, { detail: shown }));
}

/** A file keeps its answer, so that what is signed is read as its preview was. */
const answers = new WeakMap<File, Promise<string | undefined>>();

/** The command refuses the file again if she cancels or leaves the screen. */
function ask(file: string, encodings: string[], quoted = ""): Promise<string | undefined> {
  const samples = quoted ? quoted.split(" / ") : [];
  const choices = encodings.map((encoding, at) => ({
    encoding,
    sample: samples[at] ?? samples[0],
  }));
  const listening = new AbortController();
  return new Promise((resolve) => {
    function answer(encoding: string | undefined): void {
      listening.abort();
      if (encoding && CODE_PAGES.includes(encoding)) browserStorage.setItem(KEPT, encoding);
      show(null);
      resolve(encoding);
    }
    function giveUp(): void {
      listening.abort();
      resolve(undefined);
    }
    show({ file, choices, answer });
    // Also when another question takes its place.
    for (const event of ["hashchange", "visit", EVENT]) {
      addEventListener(event, giveUp, { signal: listening.signal });
    }
  });
}

function answerFor(file: string, work: Work): Promise<string | undefined> {
  const findings = work.findings.filter((one) => suggests([one], OPTION));
  const encodings = suggestedValues(findings.slice(0, 1), OPTION);
  const kept = browserStorage.getItem(KEPT);
  if (kept === null || !encodings.includes(kept)) return ask(file, encodings, findings[0]?.detail);
  show({ file, encoding: kept });
  return Promise.resolve(kept);
}

/** Runs the job, and runs it again with an encoding if it cannot read an upload without one. */
export async function withEncoding(order: Order, run: (order: Order) => Promise<Work>) {
  const files = (order.files ?? []).map(({ file }) => file);
  if (files.length === 0) return run(order);
  const runWith = (encoding: string) =>
    run({ ...order, options: { ...order.options, [OPTION]: encoding } });
  const known = await files.map((file) => answers.get(file)).find(Boolean);
  if (known) return runWith(known);
  const work = await run(order);
  const refusal = work.findings.find((one) => suggests([one], OPTION));
  const file = refusal && (files.find(({ name }) => name === refusal.file) ?? files[0]);
  if (file === undefined) return work;
  if (!answers.has(file)) answers.set(file, answerFor(file.name, work));
  const encoding = await answers.get(file);
  return encoding ? runWith(encoding) : work;
}

function nameOf(encoding: string): string {
  if (encoding === "windows-1252") return t("encoding.western");
  return encoding === "windows-1250" ? t("encoding.central") : encoding;
}

/** The preview on the screen was made with the old answer, so the screen begins again. */
function forgetAnswer(): void {
  browserStorage.removeItem(KEPT);
  location.reload();
}

export function EncodingNotice() {
  const [shown, setShown] = useState<Shown>(null);
  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    addEventListener(EVENT, (event) => setShown((event as CustomEvent).detail), { signal });
    addEventListener("hashchange", () => setShown(null), { signal });
    return () => listening.abort();
  }, []);
  if (shown === null) return null;
  if ("encoding" in shown) {
    return (
      <Notice tone="info" live="status">
        <p>{t("encoding.kept", { file: shown.file, encoding: nameOf(shown.encoding) })}</p>
        <button type="button" onClick={forgetAnswer}>
          {t("encoding.forget")}
        </button>
      </Notice>
    );
  }
  return (
    <Notice key={shown} tone="warn" live="alert" focus>
      <p>{t("encoding.question", { file: shown.file })}</p>
      <div class="buttons">
        {shown.choices.map(({ encoding, sample }) => (
          <button key={encoding} type="button" onClick={() => shown.answer(encoding)}>
            <span>
              {nameOf(encoding)}
              <br />
              <b translate={false}>{sample}</b>
            </span>
          </button>
        ))}
        <button type="button" onClick={() => shown.answer(undefined)}>
          {t("outbox.cancel")}
        </button>
      </div>
    </Notice>
  );
}
