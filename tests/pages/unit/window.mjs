// The browser globals that modules of the pages read. The bundler injects them.
export const localStorage = { getItem: () => null, setItem() {} };
export const navigator = { languages: ["en-GB"] };
export const location = { href: "https://gateway0.example/" };
export const history = { state: null };
export function addEventListener() {}
export function removeEventListener() {}
