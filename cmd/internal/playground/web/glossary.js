/**
 * The terms that the page defines: a name, a regular expression for its other forms, and the definition.
 * Where two terms start at the same word, the first one wins.
 */
export const glossary = [
  [
    "acks",
    "acks(?:=\\w+)?",
    "The producer setting for when a write counts as done: acks=1 when the leader has the record, and acks=all when every replica in the ISR has it.",
  ],
  [
    "Acknowledgement",
    "acknowledg\\w+",
    "Kafka's reply to a producer that a record is stored. After it, the producer discards its own copy.",
  ],
  ["Autoscaler", "autoscalers?", "A program that starts and stops consumers to match the load."],
  [
    "Backlog",
    "(?:consumer )?backlog",
    "The number of records that are stored but not yet processed. Kafka's tools call it offset lag.",
  ],
  ["Broker", "brokers?", "A Kafka server. It stores replicas, and serves producers and consumers."],
  ["Buffer", "buffer(?:s|ed)?", "Memory in which a producer keeps records until they are acknowledged."],
  ["Cluster", "clusters?", "The brokers and controllers that work together as one Kafka system."],
  [
    "Consumer group",
    "consumer groups?",
    "Consumers that share the work on a topic. Each partition is read by one of them.",
  ],
  [
    "Lag",
    "(?:consumer )?lag",
    "How far consumers are behind. Results give it as a time: the age of the oldest unprocessed record. Counted in records, it is the backlog.",
  ],
  ["Consumer", "consumers?", "An application that reads records from Kafka and processes them."],
  [
    "Controller",
    "controllers?",
    "The server that tracks which brokers are alive, and chooses the leader of each partition.",
  ],
  [
    "Fenced",
    "fenced",
    "Treated as failed by the controller, because its heartbeats stopped. A fenced broker cannot be a leader.",
  ],
  ["Follower", "followers?", "A replica that copies records from the leader, and can take over if the leader fails."],
  ["Heartbeat", "heartbeats?", "A regular message with which a broker or consumer shows that it is alive."],
  [
    "High watermark",
    "high watermark",
    "The offset up to which every replica in the ISR has the records. Consumers can read only this far.",
  ],
  [
    "ISR",
    "ISR|in-sync replicas?",
    "The in-sync replicas: the leader and the followers that keep up with it. The square of any other replica is dashed.",
  ],
  [
    "KEDA",
    "KEDA",
    "An autoscaler for Kubernetes. For Kafka, it divides the backlog by a threshold to get the number of consumers.",
  ],
  [
    "Leader",
    "leader(?:s|ship)?",
    "The one replica of a partition that accepts writes. The replay draws it as a filled square.",
  ],
  ["Log", "logs?", "The records of a replica, in order, as stored on a broker's disk."],
  [
    "min.insync.replicas",
    "min\\.insync\\.replicas",
    "The smallest ISR with which a partition accepts acks=all writes.",
  ],
  [
    "Objective",
    "objectives?",
    "A limit that the scenario sets, such as no lost records. The result states whether it is met.",
  ],
  ["Offset", "offsets?", "The position of a record in its partition, counted from 0."],
  [
    "Partition",
    "partitions?",
    "One part of a topic, with its own ordered records. orders-0 is partition 0 of the topic orders.",
  ],
  ["Producer", "producers?", "An application that writes records to Kafka."],
  [
    "Rebalance",
    "rebalanc\\w+",
    "The process in which a consumer group divides the partitions among its consumers again.",
  ],
  ["Record", "records?", "One message, such as an order or a click."],
  ["Replica", "replicas?", "One broker's copy of a partition. The replay draws each replica as a square."],
  [
    "Run",
    "runs",
    "One simulation of the scenario. Runs differ in their random timing. The replay shows one run, and the result summarizes all.",
  ],
  [
    "Session timeout",
    "session timeout",
    "How long Kafka waits for a consumer's heartbeat before it removes the consumer from its group (session.timeout.ms).",
  ],
  ["Stall", "stall(?:s|ed)?", "A period in which a partition acknowledges no records, so they wait in the producer."],
  ["Topic", "topics?", "A named stream of records, such as orders. It is divided into partitions."],
  [
    "Unclean election",
    "unclean elections?",
    "Making a replica outside the ISR the leader. Writes resume, but the records that it lacks are lost.",
  ],
  ["Under-replicated", "under-replicated", "Describes a partition that has a replica outside the ISR."],
  ["Zone", "zones?", "A data centre or rack whose machines can all fail at once."],
];
