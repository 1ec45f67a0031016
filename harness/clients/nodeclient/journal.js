// The event log of a client process, in the format of harness/journal (entry.go, file.go), and the
// record values of harness/load (value.go).

import { randomFillSync } from "node:crypto";
import { closeSync, openSync, readSync, writeSync } from "node:fs";

const ENTRY_BYTES = 64;
const VALUE_HEADER_BYTES = 24;

/** The values of journal.EntryKind that this program writes. */
export const Kind = {
  ready: 1,
  sent: 2,
  acked: 3,
  failed: 4,
  assigned: 5,
  revoked: 6,
  lost: 7,
  polled: 8,
  processed: 9,
  ended: 11,
  reset: 14,
  leaving: 15,
  partitioned: 26,
};

/** The journal's codes for failures that have no Kafka error code. */
export const Code = { other: -100, timedOut: -101, connectionFailed: -105, dataLoss: -107 };

/**
 * The fields that identify a record. They are also the start of its value.
 * @typedef {{producer: number, instance: number, sequence: bigint, scheduledAt: bigint}} RecordID
 */

/**
 * One event. journal.Entry documents the fields. Times are Unix nanoseconds.
 * @typedef {Partial<RecordID> & {kind: number, code?: number, topic?: number, partition?: number, count?: number,
 *   offset?: bigint, generatorDelay?: bigint}} Entry
 */

/**
 * A record of a producer's schedule. Its key is -1 if it has none, and its value has random bytes up to randomEnd.
 * @typedef {{id: RecordID, topic: number, key: bigint, size: number, randomEnd: number}} ScheduledRecord
 */

/** Returns the Unix time in nanoseconds, with a resolution of a microsecond. */
export function now() {
  return BigInt(Math.round((performance.timeOrigin + performance.now()) * 1000)) * 1000n;
}

/** Appends each entry with its own write call, so a killed process loses no entries. */
export class Journal {
  #file;

  /** @param {string} path */
  constructor(path) {
    this.#file = openSync(path, "a");
  }

  /** @param {Entry} entry */
  append(entry) {
    const b = Buffer.alloc(ENTRY_BYTES);
    b.writeUInt8(entry.kind, 0);
    b.writeInt16LE(entry.code ?? 0, 2);
    b.writeUInt16LE(entry.producer ?? 0, 4);
    b.writeUInt16LE(entry.instance ?? 0, 6);
    b.writeUInt16LE(entry.topic ?? 0, 8);
    b.writeInt32LE(entry.partition ?? 0, 12);
    b.writeInt32LE(entry.count ?? 0, 16);
    b.writeBigInt64LE(now(), 24);
    b.writeBigInt64LE(entry.sequence ?? 0n, 32);
    b.writeBigInt64LE(entry.scheduledAt ?? 0n, 40);
    b.writeBigInt64LE(entry.offset ?? 0n, 48);
    b.writeBigInt64LE(entry.generatorDelay ?? 0n, 56);
    if (writeSync(this.#file, b) !== ENTRY_BYTES) {
      console.error("the journal's file system is full");
      process.exit(1); // KafkaJS would catch an exception and retry.
    }
  }

  /** Reports to the journal and to the parent process that the clients are connected. */
  reportReady() {
    this.append({ kind: Kind.ready });
    console.log("ready");
  }
}

/**
 * Yields the records of a producer instance, without holding them all in memory.
 * @param {string} path
 * @returns {Generator<ScheduledRecord>}
 */
export function* readSchedule(path) {
  const file = openSync(path, "r");
  const b = Buffer.alloc(ENTRY_BYTES);
  while (readSync(file, b) === ENTRY_BYTES) {
    const id = {
      producer: b.readUInt16LE(4),
      instance: b.readUInt16LE(6),
      sequence: b.readBigInt64LE(32),
      scheduledAt: b.readBigInt64LE(40),
    };
    yield {
      id,
      topic: b.readUInt16LE(8),
      key: b.readBigInt64LE(48),
      size: b.readInt32LE(16),
      randomEnd: b.readInt32LE(20),
    };
  }
  closeSync(file);
}

/**
 * Returns a record's value: its header, random bytes, and then zeros.
 * @param {ScheduledRecord} record
 */
export function buildValue({ id, size, randomEnd }) {
  const value = Buffer.alloc(size);
  value.write("ksim");
  value.writeUInt16BE(id.producer, 4);
  value.writeUInt16BE(id.instance, 6);
  value.writeBigInt64BE(id.sequence, 8);
  value.writeBigInt64BE(id.scheduledAt, 16);
  return randomFillSync(value, VALUE_HEADER_BYTES, randomEnd - VALUE_HEADER_BYTES);
}

/**
 * @param {Buffer | string | null} value
 * @returns {RecordID}
 */
export function describeValue(value) {
  if (!Buffer.isBuffer(value)) {
    throw new TypeError("the record was not written by kafkasim");
  }
  return {
    producer: value.readUInt16BE(4),
    instance: value.readUInt16BE(6),
    sequence: value.readBigInt64BE(8),
    scheduledAt: value.readBigInt64BE(16),
  };
}
