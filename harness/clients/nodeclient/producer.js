// Producers that send the scenario's records on schedule and journal each record's outcome.

import { setImmediate as nextTurn } from "node:timers/promises";
import kafkajs from "kafkajs";
import { buildValue, Code, describeValue, Kind, now, readSchedule } from "./journal.js";
import { createClient } from "./plan.js";

/** @import { Journal, ScheduledRecord } from "./journal.js" */
/** @import { Control, Plan } from "./plan.js" */

/**
 * Runs all instances of one producer until a shutdown is requested. It does not flush, because the
 * ledger ignores outcomes after the end of the run.
 * @param {Plan} plan
 * @param {Journal} journal
 * @param {Control} control
 */
export async function runProducer(plan, journal, control) {
  const schedules = plan.schedules ?? [];
  const senders = await Promise.all(plan.clients.map((settings) => connect(settings, plan.topics, journal)));
  journal.reportReady();
  const instances = senders.map(async (send, instance) => {
    let [idleSince, cpuUsage] = [now(), process.cpuUsage()];
    let sequence = 0n;
    let turnBegan = now();
    for (const record of readSchedule(schedules[instance])) {
      const due = record.id.scheduledAt;
      if (due >= plan.since) {
        // Each turn of the event loop sends the records that were due at its start. A generator that is behind schedule
        // never sleeps, so it must yield for KafkaJS to read responses.
        if (due > turnBegan) {
          await (due > now() ? control.sleepUntil(due) : nextTurn());
          turnBegan = now();
        }
        if (control.isStopping) {
          break;
        }
        // biome-ignore lint/complexity/useMathMinMax: Math.max rejects bigints.
        const generatorDelay = delayOutsideLibrary(due > idleSince ? due : idleSince, cpuUsage);
        journal.append({ ...record.id, kind: Kind.sent, topic: record.topic, generatorDelay });
        void send(record);
        [idleSince, cpuUsage] = [now(), process.cpuUsage()];
      }
      sequence++;
    }
    await control.stopped;
    journal.append({ kind: Kind.ended, producer: plan.index, instance, sequence });
  });
  await Promise.all(instances);
}

/**
 * Returns the nanoseconds since a time, less the CPU time since a reading. KafkaJS occupies the event
 * loop while it retries many sends, which is part of its behaviour and not a delay of the generator.
 * @param {bigint} since
 * @param {ReturnType<typeof process.cpuUsage>} cpuUsage
 */
function delayOutsideLibrary(since, cpuUsage) {
  const { user, system } = process.cpuUsage(cpuUsage);
  const delay = now() - since - BigInt(user + system) * 1000n;
  return delay > 0n ? delay : 0n;
}

/**
 * Connects a producer, and returns a function that sends one record and journals its outcome.
 * @param {Record<string, string>} settings
 * @param {string[]} topics
 * @param {Journal} journal
 */
async function connect(settings, topics, journal) {
  const { kafka, options } = createClient(settings);
  const partitioner = kafkajs.Partitioners.DefaultPartitioner();
  const producer = kafka.producer({
    ...options,
    createPartitioner: () => (call) => {
      const partition = partitioner(call);
      const topic = topics.indexOf(call.topic);
      journal.append({ ...describeValue(call.message.value), kind: Kind.partitioned, topic, partition });
      return partition;
    },
  });
  await producer.connect();
  return async (/** @type {ScheduledRecord} */ record) => {
    const message = { key: record.key < 0 ? null : String(record.key), value: buildValue(record) };
    const outcome = await producer.send({ ...options, topic: topics[record.topic], messages: [message] }).then(
      // There is no response with acks: 0.
      ([ack]) => ({ kind: Kind.acked, partition: ack?.partition ?? -1, offset: BigInt(ack?.baseOffset ?? -1) }),
      (error) => ({ kind: Kind.failed, partition: -1, code: journalCode(error) }),
    );
    journal.append({ ...record.id, topic: record.topic, ...outcome });
  };
}

/**
 * Converts the error that caused a send to fail.
 * @param {Error} error
 * @returns {number}
 */
function journalCode(error) {
  if (error.cause instanceof Error) {
    return journalCode(error.cause);
  }
  if (error instanceof kafkajs.KafkaJSProtocolError) {
    return error.code;
  }
  if (error instanceof kafkajs.KafkaJSRequestTimeoutError) {
    return Code.timedOut;
  }
  return error instanceof kafkajs.KafkaJSConnectionError ? Code.connectionFailed : Code.other;
}
