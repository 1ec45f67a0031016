import { canUndo, onNavigation, readAddress, readDraft, undo, updateAddress } from "./address.js";
import { fetchCatalog } from "./api.js";
import { byID, find } from "./dom.js";
import { showTab } from "./editor.js";
import { askForFault } from "./faults.js";
import { setUpPickers } from "./files.js";
import { Session } from "./session.js";
import { setUpTerms } from "./terms.js";
import { Tour } from "./tour.js";

/** @param {Session} session */
function setUpToolbar(session) {
  byID("cancel").onclick = () => session.cancel();
  byID("retry").onclick = () => session.run();
  byID("undo").onclick = undo;
  byID("show-tour").onclick = () => find("tour-dialog", HTMLDialogElement).showModal();
  byID("show-downloads").onclick = () => find("download-dialog", HTMLDialogElement).showModal();
  for (const type of ["run", "change"]) {
    session.addEventListener(type, () => byID("undo").toggleAttribute("disabled", !canUndo()));
  }
}

/** @param {Session} session */
function setUpSidebar(session) {
  for (const tab of ["controls", "yaml"]) {
    byID(`show-${tab}`).onclick = () => {
      updateAddress({ tab });
      showTab(tab);
    };
  }
  for (const type of ["run", "change"]) {
    session.addEventListener(type, () => showTab(readAddress().tab));
  }
  const wide = matchMedia("(width >= 900px)");
  const openIfRoom = () => byID("sidebar").toggleAttribute("open", wide.matches && Boolean(byID("lesson").hidden));
  wide.addEventListener("change", openIfRoom);
  new MutationObserver(openIfRoom).observe(byID("lesson"), { attributeFilter: ["hidden"] });
  openIfRoom();
}

/** @param {Session} session */
function setUpReplay(session) {
  document.addEventListener("replay-select", (event) => {
    const { detail } = /** @type {CustomEvent} */ (event);
    askForFault(detail, session.duration, (addFault, start) => session.edit({ addFault }, Math.max(0, start - 1)));
  });
  let timer = 0;
  document.addEventListener("replay-time", () => {
    clearTimeout(timer); // Browsers limit how often the address may change.
    timer = setTimeout(() => session.saveTime(), 300);
  });
}

async function start() {
  const session = new Session();
  setUpToolbar(session);
  setUpSidebar(session);
  setUpReplay(session);
  setUpTerms();
  const catalog = await fetchCatalog();
  const tour = new Tour(catalog.lessons, session);
  setUpPickers(catalog, (text) => session.open({ text }));
  const restore = () => {
    if (readDraft() || readAddress().text) {
      session.restore();
    } else if (catalog.served) {
      session.open({ text: catalog.served.text });
    } else {
      tour.start(0);
    }
  };
  onNavigation(restore);
  restore();
}

await start();
