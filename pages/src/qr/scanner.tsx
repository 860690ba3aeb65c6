/** Reads a QR code with the camera, from an image file, or from a hand scanner that types it. */
import "./qr.css";
import { useEffect, useRef, useState } from "preact/hooks";
import { Field, Files } from "../shell/controls";
import { Problem } from "../shell/problem";
import { t, UserError } from "../shell/words";
import { decodeFile, decodeFrame } from "./decode";

const FRAME_INTERVAL_MS = 150;

async function openCamera(): Promise<MediaStream> {
  const video = { facingMode: "environment", width: { ideal: 1280 } };
  try {
    return await navigator.mediaDevices.getUserMedia({ video });
  } catch (cause) {
    throw new UserError(t("qr.no_camera"), { cause });
  }
}

async function scan(video: HTMLVideoElement, signal: AbortSignal): Promise<string | undefined> {
  const stream = await openCamera();
  try {
    video.srcObject = stream;
    for (let attempt = 0; !signal.aborted; attempt++) {
      const text = await decodeFrame(video, attempt);
      if (text !== undefined) return text;
      await new Promise((resolve) => setTimeout(resolve, FRAME_INTERVAL_MS));
    }
    return undefined;
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
}

function Camera(props: { onText(text: string): void; onError(error: unknown): void }) {
  const video = useRef<HTMLVideoElement>(null);
  const latest = useRef(props);
  latest.current = props;
  useEffect(() => {
    if (video.current === null) return;
    const stop = new AbortController();
    scan(video.current, stop.signal).then(
      (text) => text === undefined || stop.signal.aborted || latest.current.onText(text),
      (error) => stop.signal.aborted || latest.current.onError(error),
    );
    return () => stop.abort();
  }, []);
  return (
    <>
      <video ref={video} class="camera" aria-label={t("qr.aim")} autoplay muted playsInline />
      <p role="status">{t("qr.aim")}</p>
    </>
  );
}

/** `focus` puts the cursor where a hand scanner types. */
export function Scanner({ onText, focus }: { onText(text: string): void; focus?: boolean }) {
  const [filming, setFilming] = useState(false);
  const [typed, setTyped] = useState("");
  const [error, setError] = useState<unknown>();
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => {
    if (focus && matchMedia("(pointer: fine)").matches)
      form.current?.querySelector("input")?.focus();
  }, []);
  function stop(failure?: unknown): void {
    setFilming(false);
    setError(failure);
  }
  function found(text: string): void {
    stop();
    setTyped("");
    onText(text.trim());
  }
  function toggle(): void {
    setError(undefined);
    setFilming(!filming);
  }
  function submit(event: Event): void {
    event.preventDefault();
    const text = form.current?.querySelector("input")?.value ?? ""; // scanners outrun rendering
    if (text.trim() !== "") found(text);
  }
  return (
    <div class="scanner">
      <div class="buttons">
        <button type="button" class={filming ? undefined : "primary"} onClick={toggle}>
          {t(filming ? "qr.stop" : "qr.camera")}
        </button>
      </div>
      {filming && <Camera onText={found} onError={stop} />}
      {error !== undefined && <Problem error={error} />}
      <Files
        label={t("qr.file")}
        onFiles={([file]) => file && decodeFile(file).then(found, stop)}
      />
      <form ref={form} onSubmit={submit}>
        <Field
          label={t("qr.typed")}
          value={typed}
          onValue={setTyped}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
        {typed !== "" && <button type="submit">{t("qr.use")}</button>}
      </form>
    </div>
  );
}
