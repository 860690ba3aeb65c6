/** Files: secrets, what lies beside a profile, and checkpoints. */
import { randomUUID } from "node:crypto";
import { constants, readFileSync, statSync } from "node:fs";
import { access, open, readFile, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { CheckpointStore } from "../checkpoint.js";
import { messageOf, ProfileError } from "../errors.js";
import { isObject, parseJson } from "../json.js";

export function readPublic(path: string, remedy = "check the path in the profile"): string {
  try {
    return readFileSync(path, "utf8").replace(/^\uFEFF/, "");
  } catch (error) {
    throw new ProfileError(`${path} cannot be read (${messageOf(error)})`, remedy);
  }
}

/** Refused if others may read it, but for a group to which root hands it (lib/crypto/keyfile.h). */
export function readSecret(path: string): string {
  const text = readPublic(path);
  const { mode, uid } = statSync(path);
  const fixed = process.geteuid?.() !== 0 || (mode & 0o200) === 0;
  const handedOver = uid === 0 && fixed && (mode & 0o037) === 0;
  if (process.platform !== "win32" && (mode & 0o077) !== 0 && !handedOver) {
    throw new ProfileError(`${path}: others can read this key`, `run \`chmod 600 ${path}\``);
  }
  return text;
}

/** In one step, and durably. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.${randomUUID()}.tmp`;
  try {
    const file = await open(temporary, "wx", 0o644);
    await file
      .writeFile(text)
      .then(() => file.sync())
      .finally(() => file.close());
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  if (process.platform === "win32") return; // which cannot sync a folder
  const folder = await open(dirname(path));
  await folder.sync().finally(() => folder.close());
}

/** PROFILE.nodes or PROFILE.authorities, which the command reads and writes, too. */
export class Beside {
  readonly #path: string | undefined;

  /** A profile that is no file has nothing beside it. */
  constructor(
    profile: string | undefined,
    ending: string,
    private readonly ledgerId: string,
  ) {
    this.#path = profile && `${profile}.${ending}`;
  }

  /** What is missing, damaged or another ledger's is fetched again. */
  read(): Record<string, unknown> {
    try {
      const told = this.#path && parseJson(readFileSync(this.#path, "utf8"));
      return isObject(told) && told.ledger_id === this.ledgerId ? told : {};
    } catch {
      return {};
    }
  }

  /** What cannot be written is learned again by the next process. */
  async write(members: object): Promise<void> {
    const text = JSON.stringify({ ledger_id: this.ledgerId, ...members }, null, 1);
    if (this.#path) await replaceFile(this.#path, text).catch(() => {});
  }
}

export function checkpointFile(path: string): CheckpointStore {
  const fail = (error: unknown) => {
    const remedy = "name a file in a folder that this process may write";
    throw new ProfileError(`checkpoint ${path}: ${messageOf(error)}`, remedy);
  };
  return {
    async load() {
      try {
        return await readFile(path, "utf8");
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") fail(error);
        // Better now than after the first entry was handled.
        await access(dirname(path), constants.W_OK).catch(fail);
        return undefined;
      }
    },
    save: (text) => replaceFile(path, text).catch(fail),
  };
}
