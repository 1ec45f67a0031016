import { byID, create } from "./dom.js";
import { glossary } from "./glossary.js";

// Group n matches entry n of the glossary. A word within a name such as broker.session.timeout.ms is no term.
const pattern = new RegExp(`(?<![\\w.-])(?:${glossary.map(([, forms]) => `(${forms})`).join("|")})(?![.-]?\\w)`, "gi");

/**
 * Marks the first use of each term in an element. The element's text must not change afterwards.
 * @param {Element} root
 */
export function markTerms(root) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const texts = [];
  while (walker.nextNode()) {
    texts.push(/** @type {Text} */ (walker.currentNode));
  }
  const seen = new Set();
  for (let text of texts.filter((node) => !node.parentElement?.closest("a, button, svg, code, .term, .long-word"))) {
    let consumed = 0;
    for (const match of [...text.data.matchAll(pattern)]) {
      const entry = match.slice(1).findIndex(Boolean);
      if (!seen.has(entry)) {
        seen.add(entry);
        const word = text.splitText(match.index - consumed);
        text = word.splitText(match[0].length);
        consumed = match.index + match[0].length;
        const term = create("dfn", { className: "term", tabIndex: 0 }, match[0]);
        term.dataset.entry = String(entry);
        word.replaceWith(term);
      }
    }
  }
}

/** Shows the definition of a term on hover, focus or tap, and marks the terms in the replay's labels and events. */
export function setUpTerms() {
  const tip = byID("definition");
  /** @type {HTMLElement | undefined} */
  let shown;
  const place = () => {
    tip.hidden = !shown?.isConnected;
    if (shown) {
      const { left, top, bottom } = shown.getBoundingClientRect();
      const maxLeft = document.documentElement.clientWidth - tip.offsetWidth - 8;
      tip.style.left = `${Math.max(8, Math.min(left, maxLeft))}px`;
      tip.style.top = `${top > tip.offsetHeight ? top - tip.offsetHeight : bottom}px`;
    }
  };
  /** @param {EventTarget | null} target */
  const show = (target) => {
    if (target instanceof Node && tip.contains(target)) {
      return;
    }
    shown?.removeAttribute("aria-describedby");
    shown = target instanceof HTMLElement && target.dataset.entry ? target : undefined;
    if (shown) {
      const [name, , definition] = glossary[Number(shown.dataset.entry)];
      tip.replaceChildren(create("b", {}, `${name}: `), definition);
      shown.setAttribute("aria-describedby", tip.id);
    }
    place();
  };
  // Unlike pointerover, pointermove does not fire when the focus scrolls the page under a resting pointer.
  for (const type of ["pointermove", "focusin", "click"]) {
    document.addEventListener(type, (event) => show(event.target));
  }
  document.addEventListener("keydown", (event) => event.key === "Escape" && show(null));
  document.addEventListener("scroll", place, true);

  const marked = new WeakSet();
  const labels = "h3, thead, .replay-legend, .replay-title, .replay-latest .replay-event";
  document.addEventListener("replay-time", () => {
    for (const label of byID("player").querySelectorAll(labels)) {
      if (!marked.has(label)) {
        marked.add(label);
        markTerms(label);
        place();
      }
    }
  });
}
