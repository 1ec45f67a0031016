/** @import {Partition, Scene} from "./types.js" */

export const second = 1000;
export const minute = 60 * second;
export const hour = 60 * minute;
const day = 24 * hour;

const exact = new Intl.NumberFormat("en-US");
const compact = new Intl.NumberFormat("en-US", {
  notation: "compact",
  maximumSignificantDigits: 3,
});

/** @type {(n: number, abbreviateFrom?: number) => string} */
export function formatNumber(n, abbreviateFrom = 1e6) {
  return (n < abbreviateFrom ? exact : compact).format(n);
}

/** @type {(n: number, noun: string, abbreviateFrom?: number) => string} */
export function formatCount(n, noun, abbreviateFrom) {
  return `${formatNumber(n, abbreviateFrom)} ${noun}${n === 1 ? "" : "s"}`;
}

/** @type {(partition: Partition) => string} */
export function partitionName(partition) {
  return `${partition.topic}-${partition.number}`;
}

/** @type {(duration: number) => string} */
export function formatDuration(duration) {
  if (duration >= hour) {
    return `${duration / hour} h`;
  }
  return duration >= minute ? `${duration / minute} min` : `${duration / second} s`;
}

/**
 * Formats a time like the report's charts: in seconds for a short run, otherwise as a clock time.
 * @type {(scene: Scene, time: number, isTick?: boolean) => string}
 */
export function formatTime(scene, time, isTick) {
  if (scene.end < hour && scene.time_of_day === undefined) {
    return `${isTick ? time / second : (time / second).toFixed(2)} s`;
  }
  const at = time + (scene.time_of_day ?? 0);
  const hasDay = scene.end > day + hour;
  const hours = Math.floor((scene.time_of_day === undefined && !hasDay ? at : at % day) / hour);
  const rest = new Date(at % hour).toISOString().slice(13, isTick && scene.end >= hour ? 16 : 19);
  return `${hasDay ? `day ${Math.floor(at / day) + 1} ` : ""}${String(hours).padStart(2, "0")}${rest}`;
}

/**
 * Returns the shortest round duration that is not less than the given one.
 * @type {(duration: number) => number}
 */
export function roundUpDuration(duration) {
  const seconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800].map((n) => n * second);
  const hours = [1, 2, 3, 6, 12].map((n) => n * hour);
  return [...seconds, ...hours].find((n) => n >= duration) ?? Math.ceil(duration / day) * day;
}
