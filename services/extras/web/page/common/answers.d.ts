// The types of requests and answers by their path, as openapi.yaml has them.
// run/check.sh generates "#openapi" from that file. No browser loads this one.
import type {components, paths} from "#openapi";

/** Turn a route like "days/{port}" into the pattern of its paths. */
type Pattern<Route> = Route extends `${infer Start}{${string}}${infer Rest}`
  ? `${Start}${string}${Pattern<Rest>}`
  : Route;

/** The description of a request. Path: below /api/v1/. */
type Described<Path extends string, Method extends "get" | "post"> = {
  [Route in keyof paths]: `/api/v1/${Path}` extends
    Pattern<Route> | `${Route}?${string}`
    ? paths[Route][Method]
    : never;
}[keyof paths];

/** The body of a successful answer. */
export type Answer<Path extends string, Method extends "get" | "post" = "get"> =
  Described<Path, Method> extends {
    responses: {200: {content: {"application/json": infer Body}}};
  }
    ? Body
    : never;

/** The body of any other answer. */
export type ErrorAnswer =
  components["responses"]["Error"]["content"]["application/json"];

/** A list is sent as a text with commas. */
type Parameter<Value> = Value extends string ? Value | Value[] : Value;

/** The parameters of a request. */
export type Query<Path extends string> =
  Described<Path, "get"> extends {parameters: {query?: infer Given}}
    ? [Given] extends [undefined]
      ? Record<string, never>
      : {[Name in keyof Given]: Parameter<Given[Name]>}
    : never;
