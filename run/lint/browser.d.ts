// Globals of the pages that TypeScript's library for browsers lacks.

/** The translations, which the generated script ja.js sets. */
declare var perchJapanese: Record<string, string> | undefined;

interface Window {
  trustedTypes?: {createPolicy<Rules>(name: string, rules: Rules): Rules};
}

// A selector finds an element of its tag, or else an HTML element. The library
// says Element, which has no focus() or hidden.
type Selected<Selector> = Selector extends keyof HTMLElementTagNameMap
  ? HTMLElementTagNameMap[Selector]
  : Selector extends "svg"
    ? SVGSVGElement
    : HTMLElement;

interface ParentNode {
  querySelector<S extends string>(selector: S): Selected<S> | null;
  querySelectorAll<S extends string>(selector: S): NodeListOf<Selected<S>>;
}

interface Element {
  closest<S extends string>(selector: S): Selected<S> | null;
}
