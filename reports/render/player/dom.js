/** @import {Stage, Target} from "./types.js" */

/**
 * Creates an element of class replay-NAME. Strings among the children become text, never markup.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string} name
 * @param {...(Node | string)} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function create(tag, name, ...children) {
  const element = document.createElement(tag);
  if (name) {
    element.className = `replay-${name}`;
  }
  element.append(...children);
  return element;
}

/** @type {(tag: string, attributes: Record<string, string>, ...children: Node[]) => SVGElement} */
export function createSVG(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) {
    element.setAttribute(name, value);
  }
  element.append(...children);
  return element;
}

/** @type {(action: string, onClick: () => void, ...children: (Node | string)[]) => HTMLButtonElement} */
export function button(action, onClick, ...children) {
  const element = create("button", "button", ...children);
  element.type = "button";
  element.setAttribute("data-action", action);
  element.addEventListener("click", onClick);
  return element;
}

/**
 * Calls apply whenever the value differs from that of the previous frame.
 * @template T
 * @param {Stage} stage
 * @param {(time: number) => T} compute
 * @param {(value: T) => void} apply
 */
export function watch(stage, compute, apply) {
  /** @type {T | undefined} */
  let previous;
  stage.onTime((time) => {
    const value = compute(time);
    if (value !== previous) {
      previous = value;
      apply(value);
    }
  });
}

/** @type {(stage: Stage, name: string, textAt: (time: number) => string) => HTMLElement} */
export function liveText(stage, name, textAt) {
  const text = new Text();
  watch(stage, textAt, (value) => {
    text.data = value;
  });
  return create("span", name, text);
}

/** @type {(stage: Stage, element: Element, name: string, compute: (time: number) => string) => void} */
export function liveAttribute(stage, element, name, compute) {
  watch(stage, compute, (value) => element.setAttribute(name, value));
}

/** @type {(stage: Stage, fractionAt: (time: number) => number) => HTMLElement} */
export function meter(stage, fractionAt) {
  const bar = create("span", "");
  watch(stage, fractionAt, (fraction) => {
    bar.style.width = `${100 * Math.min(1, fraction)}%`;
  });
  return create("span", "meter", bar);
}

/**
 * Creates the element of a broker, zone or consumer: a button if the host page handles selections.
 * @type {(stage: Stage, target: Target, ...children: (Node | string)[]) => HTMLElement}
 */
export function targetElement(stage, target, ...children) {
  const { select } = stage;
  const element = create(select ? "button" : "div", target.kind, ...children);
  element.setAttribute("data-target", target.target);
  if (select) {
    element.setAttribute("type", "button");
    element.addEventListener("click", () => select(target, element));
  }
  return element;
}

/**
 * Allows a long name to wrap between its parts rather than inside a word.
 * @type {(name: string) => (Node | string)[]}
 */
export function withLineBreaks(name) {
  return name.split(/(?<=[._])|(?<=\p{Ll})(?=\p{Lu})/u).flatMap((part) => [part, create("wbr", "")]);
}
