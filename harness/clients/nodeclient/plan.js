// The instructions that a client process receives from harness/load.

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import kafkajs from "kafkajs";
import { now } from "./journal.js";

const NANOS_PER_MILLI = 1e6;

/**
 * The JSON file that configures the process. Points in time are Unix nanoseconds.
 * @typedef {object} Plan
 * @property {string} journal the path of the journal, which already contains its header
 * @property {number} index the index of the producer or consumer group in the scenario
 * @property {Record<string, string>[]} clients the settings of each producer instance, or of the consumer
 * @property {string[]} topics the names of the scenario's topics, by index
 * @property {string[] | null} schedules each producer instance's file of journal entries; null for a consumer
 * @property {number} since when the process was restarted, or 0; records that were due earlier are skipped
 * @property {string[]} reads the topics that a consumer subscribes to
 * @property {number} begins when a consumer starts its client
 * @property {"client" | "before" | "after"} commits automatically, or before or after processing
 * @property {number[]} work the processing times of successive records in nanoseconds, repeated
 */

/** The state that the parent process's commands change. */
export class Control {
  #shutdown = new AbortController();
  /** Multiplies the processing time. */
  slowdown = 1;
  /** Resolves when a shutdown begins. */
  stopped = once(this.#shutdown.signal, "abort");

  get isStopping() {
    return this.#shutdown.signal.aborted;
  }

  stop() {
    this.#shutdown.abort();
  }

  /**
   * Sleeps until a Unix time in nanoseconds, or until a shutdown begins.
   * @param {bigint} deadline
   */
  async sleepUntil(deadline) {
    await sleepUntil(deadline, this.#shutdown.signal).catch(() => {}); // It is rejected only by the signal.
  }
}

/**
 * Sleeps until a Unix time in nanoseconds. A timer can fire up to a millisecond early, so it repeats.
 * @param {bigint} deadline
 * @param {AbortSignal} [signal]
 */
export async function sleepUntil(deadline, signal) {
  while (now() < deadline) {
    await sleep(Math.max(1, Number(deadline - now()) / NANOS_PER_MILLI), undefined, { signal });
  }
}

/**
 * Creates a client. The options are for all of its calls, each of which reads only those that it has.
 * @param {Record<string, string>} settings
 */
export function createClient(settings) {
  const { "bootstrap.servers": brokers, "client.id": clientId, "group.id": groupId, ...own } = settings;
  /** @type {Record<string, unknown>} */
  const options = {};
  for (const [name, text] of Object.entries(own)) {
    const [outer, inner] = name.split(".");
    const value = parseValue(name, text);
    options[outer] = inner ? Object.assign(options[outer] ?? {}, { [inner]: value }) : value;
  }
  const logLevel = kafkajs.logLevel.ERROR;
  return {
    kafka: new kafkajs.Kafka({ ...options, brokers: brokers.split(","), clientId, logLevel }),
    options,
    groupId,
  };
}

/**
 * @param {string} name
 * @param {string} text
 */
function parseValue(name, text) {
  if (name === "compression") {
    return Reflect.get(kafkajs.CompressionTypes, text);
  }
  return name === "rackId" ? text : JSON.parse(text);
}
