/** @import {Catalog, Edit} from "./types.js" */
import { endpoint, openFile } from "./api.js";
import { byID, create, find } from "./dom.js";
import { showError, showNotes } from "./status.js";

const maxFileBytes = 2 ** 20;

/**
 * Connects the list of scenarios and the Open file button.
 * @type {(catalog: Catalog, onOpen: (text: string) => void) => void}
 */
export function setUpPickers({ served, scenarios }, onOpen) {
  const picker = find("picker", HTMLSelectElement);
  const listings = served ? [served, ...scenarios] : scenarios;
  picker.append(create("option", { id: "current", hidden: true, selected: true }, "Choose a scenario"));
  for (const label of new Set(listings.map(({ question }) => question))) {
    const options = listings.flatMap(({ name, question }, i) => (question === label ? new Option(name, `${i}`) : []));
    picker.append(create("optgroup", { label }, ...options));
  }
  picker.onchange = () => onOpen(listings[Number(picker.value)].text);

  const input = find("file", HTMLInputElement);
  byID("open").onclick = () => input.click();
  input.onchange = async () => {
    const file = input.files?.[0];
    if (file && file.size > maxFileBytes) {
      showError(`${file.name} is larger than 1 MiB. Choose a scenario file.`);
    } else if (file) {
      await openFile(file).then(
        ({ text, notes }) => {
          onOpen(text);
          showNotes(notes ?? []);
        },
        (error) => showError(error.message),
      );
    }
    input.value = ""; // Allows the same file to be opened again.
  };
}

/** @param {string} name */
export function showScenarioName(name) {
  document.title = `${name} · kafkasim`;
  const current = find("current", HTMLOptionElement);
  current.textContent = `Scenario: ${name}`;
  // While the list has the focus, its selection must stay in place for the arrow keys.
  current.selected ||= document.activeElement !== byID("picker");
  // The suffix keeps a download from replacing the original file.
  const base = `${name.replace(/[^\w.-]|^[.-]/g, "_")}-edited`;
  for (const format of ["yaml", "html", "json"]) {
    find(`download-${format}`, HTMLAnchorElement).download = `${base}.${format}`;
  }
  byID("command").textContent = `kafkasim run ${base}.yaml`;
}

/**
 * Offers the scenario for download. Only the server can apply edits, so those that wait for it follow as comments.
 * @type {(text: string, edits: Edit[]) => void}
 */
export function offerScenario(text, edits) {
  const waiting = edits.flatMap(describeEdit);
  const comments = ["These changes are not applied yet:", ...waiting].map((line) => `# ${line}\n`);
  const parts = waiting.length > 0 ? [text.trimEnd(), "\n\n", ...comments] : [text];
  const link = find("download-yaml", HTMLAnchorElement);
  URL.revokeObjectURL(link.href);
  link.href = URL.createObjectURL(new Blob(parts, { type: "application/yaml" }));

  byID("download-waiting").hidden = waiting.length === 0;
  byID("download-waiting-edits").textContent = waiting.join("\n");
  byID("download-command").hidden = waiting.length > 0;
}

/** @type {(edit: Edit) => string[]} */
function describeEdit({ set = [], remove, addFault }) {
  const fields = Object.entries(addFault ?? {}).flatMap(([key, value]) => (value ? `${key}: ${value}` : []));
  return [
    ...set.map(({ path, value }) => `set ${path}=${value}`),
    ...(remove ? [`remove ${remove}`] : []),
    ...(addFault ? [`add to faults: {${fields.join(", ")}}`] : []),
  ].map((line) => line.replaceAll("\n", " "));
}

/** @param {string} id of a finished result, or "" to disable the links */
export function offerResult(id) {
  for (const format of ["html", "json"]) {
    const link = find(`download-${format}`, HTMLAnchorElement);
    if (id) {
      link.href = endpoint(`results/${id}/${format}`);
    } else {
      link.removeAttribute("href");
    }
  }
}
