// Playwright's assertions, which read the page again until it matches or the time is up.
import { expect as unconfigured } from "playwright/test";
import { PATIENCE_MS } from "./lab.mjs";

export const expect = unconfigured.configure({ timeout: PATIENCE_MS });
