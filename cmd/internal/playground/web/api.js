/** @import {Catalog, Opened, RunEvent, RunRequest} from "./types.js" */

/**
 * Returns the URL of an endpoint. It is relative to this module, whose path contains the token.
 * @param {string} path
 */
export function endpoint(path) {
  return new URL(path, import.meta.url).href;
}

/** @type {(path: string, options?: RequestInit) => Promise<Response>} */
async function send(path, options) {
  const response = await fetch(endpoint(path), options).catch(reportDisconnection);
  if (!response.ok) {
    throw new Error(await response.text());
  }
  return response;
}

/** @returns {never} */
function reportDisconnection() {
  throw new Error("Cannot reach kafkasim serve. Your changes are kept in this tab, and you can download them.");
}

/** @returns {Promise<Catalog>} */
export async function fetchCatalog() {
  return (await send("catalog")).json();
}

/**
 * Returns the scenario for a file, which may be a manifest.
 * @type {(file: File) => Promise<Opened>}
 */
export async function openFile(file) {
  const body = JSON.stringify({ name: file.name, text: await file.text() });
  return (await send("open", { method: "POST", body })).json();
}

/**
 * Runs a scenario and calls onEvent for each event, until the run ends or the signal is aborted.
 * @type {(request: RunRequest, signal: AbortSignal, onEvent: (event: RunEvent) => void) => Promise<void>}
 */
export async function streamRun(request, signal, onEvent) {
  const response = await send("run", { method: "POST", body: JSON.stringify(request), signal });
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let partialLine = "";
  while (reader) {
    const { done, value } = await reader.read().catch(reportDisconnection);
    if (done || signal.aborted) {
      return;
    }
    const lines = (partialLine + value).split("\n");
    partialLine = lines.pop() ?? "";
    for (const line of lines) {
      onEvent(JSON.parse(line));
    }
  }
}
