// Drawing without needless work for the browser. A picture describes all its
// elements anew each time, and fill() writes only the differences:
//
//   fill(list, ports.map((port) => el("li", {key: port.name},
//     el("button", {onclick: () => show(port)}, port.name))));
//
// Nothing here parses HTML or writes a style attribute. So a text cannot become
// markup, and the strictest Content-Security-Policy admits the pictures.
import {groupBy} from "./lists.js";

/**
 * @typedef {Shape | string | number | boolean | null | undefined | Children}
 *   Child
 */

/** @typedef {Child[]} Children */

/**
 * A handler of events. It reads its `target` only if that is a form's field.
 * @template Kind
 * @typedef {(event: Kind & {target: HTMLInputElement, currentTarget:
 *   HTMLElement}) => unknown} Handler
 */

/**
 * @typedef {{[name: string]: unknown, key?: string | number, style?:
 *   Record<string, string>, onclick?: Handler<MouseEvent>, onpointerdown?:
 *   Handler<PointerEvent>, onkeydown?: Handler<KeyboardEvent>, onchange?:
 *   Handler<Event>, oninput?: Handler<Event>, onfocus?: Handler<Event>,
 *   onsubmit?: Handler<Event>, onclose?: (event: {target: HTMLDialogElement})
 *   => unknown}} Attributes
 */

const SVG = "http://www.w3.org/2000/svg";
const TEXT = "#text";

// The description of an element or a text. JSON cannot pose as a class.
class Shape {
  /**
   * @param {string} tag
   * @param {Attributes} attributes
   * @param {Child} content
   */
  constructor(tag, attributes, content) {
    this.tag = tag;
    this.id = attributes.key === undefined ? tag : `${tag} ${attributes.key}`;
    this.attributes = attributes;
    this.content = content;
  }
}

/**
 * Describe an element. set() explains the attributes, and fill() the children.
 * @param {string} tag
 * @param {Attributes} [attributes]
 * @param {...Child} children
 * @returns {Shape}
 */
export const el = (tag, attributes = {}, ...children) =>
  new Shape(tag, attributes, children);

// ---- attributes ----

/** @type {WeakMap<Element, Attributes>} */
const written = new WeakMap(); // by element: its attributes of the last drawing

/**
 * Call write(name, value, old) for each value that is new, changed or gone.
 * @param {Record<string, unknown>} before
 * @param {Record<string, unknown>} after
 * @param {(name: string, value: any, old: any) => void} write
 */
function compare(before, after, write) {
  for (const name in before) {
    if (!(name in after)) write(name, undefined, before[name]);
  }
  for (const name in after) {
    if (after[name] !== before[name]) write(name, after[name], before[name]);
  }
}

/**
 * @param {HTMLElement | SVGElement} element
 * @param {string} name
 * @param {any} value its type depends on the name
 * @param {any} old
 */
function writeAttribute(element, name, value, old) {
  if (name === "style")
    compare(old ?? {}, value ?? {}, (property, text) =>
      element.style.setProperty(property, text ?? ""),
    );
  else if (name.startsWith("on")) Object.assign(element, {[name]: value});
  else if (value === null || value === undefined) element.removeAttribute(name);
  else if (typeof value === "boolean" && !name.startsWith("aria-"))
    element.toggleAttribute(name, value);
  else if (name !== "key") element.setAttribute(name, value);
}

/**
 * @param {HTMLElement | SVGElement} element
 * @param {Attributes} attributes
 */
function writeAttributes(element, attributes) {
  compare(written.get(element) ?? {}, attributes, (name, value, old) =>
    writeAttribute(element, name, value, old),
  );
  written.set(element, attributes);
}

/**
 * Set some attributes of an element, and keep the others. null removes one.
 * true and false switch one like `hidden`, but are words for `aria-*`. `style`
 * is an object of CSS properties, and `onclick` and the like are functions.
 * @param {HTMLElement | SVGElement} element
 * @param {Attributes} attributes
 */
export const set = (element, attributes) =>
  writeAttributes(element, {...written.get(element), ...attributes});

/**
 * Return the value of `class`, without the names that are false or empty.
 * @param {...unknown} names
 * @returns {string}
 */
export const classes = (...names) => names.filter(Boolean).join(" ");

// ---- children ----

/** @type {WeakMap<Node, string>} */
const ids = new WeakMap(); // by node: the id of its shape

/**
 * Append the shapes of children to a list, and return the list.
 * @param {Shape[]} shapes
 * @param {Child[]} children
 */
function collect(shapes, children) {
  for (const child of children) {
    if (child instanceof Shape) shapes.push(child);
    else if (Array.isArray(child)) collect(shapes, child);
    else if (child || child === 0)
      shapes.push(new Shape(TEXT, {}, String(child)));
  }
  return shapes;
}

/**
 * @param {Element} parent
 * @param {Shape} shape
 */
function create(parent, {tag, id}) {
  const node =
    tag === TEXT
      ? new Text()
      : document.createElementNS(
          tag === "svg" ? SVG : parent.namespaceURI,
          tag,
        );
  ids.set(node, id);
  return node;
}

/**
 * @param {Node} node
 * @param {Shape} shape
 */
function update(node, {tag, attributes, content}) {
  if (tag !== TEXT) {
    const element = /** @type {HTMLElement | SVGElement} */ (node);
    writeAttributes(element, attributes);
    fill(element, content);
  } else if (node.nodeValue !== content) {
    node.nodeValue = String(content);
  }
}

/**
 * Return a node for each shape: the first old one with its id, or a new one.
 * Remove the other old nodes.
 * @param {Element} parent
 * @param {Shape[]} shapes
 * @returns {Node[]}
 */
function match(parent, shapes) {
  const old = [];
  for (let node = parent.firstChild; node; node = node.nextSibling)
    old.push(node);
  if (
    old.length === shapes.length &&
    old.every((node, i) => ids.get(node) === shapes[i].id)
  )
    return old;

  const spare = groupBy(old.reverse(), (node) => ids.get(node));
  const nodes = shapes.map(
    (shape) => spare.get(shape.id)?.pop() ?? create(parent, shape),
  );
  spare.forEach((group) => group.forEach((node) => node.remove()));
  return nodes;
}

/**
 * Give an element these children and no others: results of el(), texts, numbers
 * and lists of them. null, undefined and false give nothing. A child with the
 * same tag and `key` as before stays the same element, so it keeps the focus,
 * and CSS can animate its changes.
 * @param {Element} parent
 * @param {...Child} children
 */
export function fill(parent, ...children) {
  const shapes = collect([], children);
  const nodes = match(parent, shapes);

  /** @type {Node | null} */
  let next = parent.firstChild;
  nodes.forEach((node, i) => {
    update(node, shapes[i]);
    if (node === next) next = node.nextSibling;
    else parent.insertBefore(node, next);
  });
}

// ---- sizes that need no layout ----

/** @type {WeakMap<Element, {width: number, height: number}>} */
const sizes = new WeakMap();
let changed = () => {};
const observer = new ResizeObserver((entries) => {
  entries.forEach(({target, contentRect}) => sizes.set(target, contentRect));
  changed();
});

/** @param {() => void} action */
export function onResize(action) {
  changed = action;
}

/**
 * Return the size of an element. It is 0 until the element is laid out.
 * @param {Element} element
 * @returns {{width: number, height: number}}
 */
export function sizeOf(element) {
  let size = sizes.get(element);
  if (!size) {
    size = {width: 0, height: 0};
    sizes.set(element, size);
    observer.observe(element);
  }
  return size;
}
