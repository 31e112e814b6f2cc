// Globals of the pages that TypeScript's library for browsers lacks.

/** The translations, which the generated script ja.js sets. */
declare var perchJapanese: Record<string, string> | undefined;

/** perch-web puts these before service_worker.js: its files' hashes, by path. */
declare const FILES: Record<string, string>;
declare const VERSION: string;

// The library for workers cannot be loaded beside that for pages.
type Lasting = {waitUntil(work: Promise<unknown>): void};
interface ServiceWorkerScope {
  registration: ServiceWorkerRegistration;
  clients: {matchAll(options: ClientQueryOptions): Promise<unknown[]>};
  skipWaiting(): Promise<void>;
  oninstall(event: Lasting & {addRoutes?(rule: object): Promise<void>}): void;
  onactivate(event: Lasting): void;
  onmessage(event: Lasting & MessageEvent): void;
  onfetch(event: {
    request: Request;
    respondWith(answer: Promise<Response>): void;
  }): void;
}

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
