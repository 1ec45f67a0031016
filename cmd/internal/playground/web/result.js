/** @import {Player} from "./player/player.js" */
/** @import {Done, Edit, Result} from "./types.js" */
import { byID } from "./dom.js";
import { linkCharts } from "./player/charts.js";
import { mountReplay } from "./player/player.js";
import { markTerms } from "./terms.js";

/** Shows a result. Its HTML comes from the server's report writer, which escapes the user's text. */
export class ResultView {
  /** @type {Player | undefined} */
  player;
  #report = byID("report");
  #charts = new AbortController();
  /** @type {Map<string, boolean>} whether each collapsible section is open, by ID */
  #isOpen = new Map();
  #sharesTimeline = false;

  constructor() {
    byID("result").addEventListener("click", scrollToLinkTarget);
  }

  /** Dims the result, because the scenario has changed. */
  markStale() {
    byID("result").classList.add("stale");
    byID("fix").inert = true;
    this.player?.pause();
  }

  /** Scrolls just far enough to show the first broker. */
  revealReplay() {
    document.querySelector(".replay-broker")?.scrollIntoView({ block: "nearest" });
  }

  clear() {
    this.player?.destroy();
    this.player = undefined;
    this.#clearDetails();
    showSummary("");
    byID("stage").hidden = true;
    byID("fix").hidden = true;
  }

  /** @type {(result: Result, time: number) => void} */
  show({ summary, replay }, time) {
    const focused = document.activeElement?.getAttribute("data-target");
    this.clear();
    byID("result").classList.remove("stale");
    showSummary(summary);
    this.#sharesTimeline = Boolean(replay?.run);
    if (replay) {
      byID("stage").hidden = false;
      byID("replay-hint").hidden = !this.#sharesTimeline;
      this.player = mountReplay(byID("player"), replay, { selectable: true, time });
      const buttons = [...byID("player").querySelectorAll("button")];
      buttons.find((button) => focused && button.dataset.target === focused)?.focus({ preventScroll: true });
    }
  }

  /** @param {string} html */
  showDetails(html) {
    this.#clearDetails();
    this.#report.innerHTML = html;
    for (const section of this.#report.querySelectorAll("details")) {
      section.open = Boolean(section.id && this.#isOpen.get(section.id));
    }
    this.#report.style.minHeight = "";
    const { player } = this;
    if (player && this.#sharesTimeline) {
      const { signal } = this.#charts;
      const moveCursors = linkCharts((time) => player.seek(time), signal);
      document.addEventListener("replay-time", () => moveCursors(player.time()), { signal });
      moveCursors(player.time());
    }
  }

  /** @type {(done: Done, onApply: (edit: Edit) => void) => void} */
  finish({ summary, fix }, onApply) {
    showSummary(summary);
    if (fix) {
      Object.assign(byID("fix"), { hidden: false, inert: false });
      byID("fix-steps").innerHTML = fix.description;
      byID("apply-fix").onclick = () => onApply({ set: fix.set });
    }
  }

  #clearDetails() {
    for (const section of this.#report.querySelectorAll("details")) {
      this.#isOpen.set(section.id, section.open);
    }
    this.#charts.abort();
    this.#charts = new AbortController();
    this.#report.style.minHeight = `${this.#report.offsetHeight}px`; // Keeps the scroll position.
    this.#report.replaceChildren();
  }
}

/**
 * Shows the verdict and figures above the replay. The bars go below it, so that the brokers stay in view.
 * @param {string} html
 */
function showSummary(html) {
  byID("summary").innerHTML = html;
  byID("time-bars").replaceChildren(...byID("summary").querySelectorAll(".breakdowns"));
  markTerms(byID("summary"));
  markTerms(byID("time-bars"));
}

/**
 * Follows a link within the report without changing the fragment, which holds the page's state.
 * @param {MouseEvent} event
 */
function scrollToLinkTarget(event) {
  const link = event.target instanceof Element && event.target.closest("a");
  if (link) {
    event.preventDefault();
    document.getElementById(link.hash.slice(1))?.scrollIntoView({ block: "center" });
  }
}
