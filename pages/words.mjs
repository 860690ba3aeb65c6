// Checks the table of words, and prints it as a module whose keys the compiler knows.
import { readFileSync } from "node:fs";

const [file] = process.argv.slice(2);
const [head, ...lines] = readFileSync(file, "utf8")
  .replace(/^\uFEFF/, "")
  .split(/\r?\n/);
const languages = head.split("\t").slice(1);
const holes = (text) => [...new Set(text.match(/\{\w+\}/g))].sort().join(" ");
const words = {};

lines.forEach((line, index) => {
  if (line.trim() === "" || line.startsWith("#")) return;
  const [key, ...texts] = line.split("\t");
  const refuse = (why) => {
    console.error(`${file}:${index + 2}: ${key}: ${why}`);
    process.exitCode = 1;
  };
  if (key in words) refuse("this key stands twice");
  if (texts.length !== languages.length || texts.includes("")) {
    refuse(`one text each is expected for ${languages.join(", ")}, with tabs between them`);
  }
  if (new Set(texts.map(holes)).size > 1) refuse("the texts differ in their {placeholders}");
  words[key] = texts;
});

console.log(`export const LANGUAGES = ${JSON.stringify(languages)} as const;`);
console.log(`export const WORDS = ${JSON.stringify(words, null, 1)};`);
