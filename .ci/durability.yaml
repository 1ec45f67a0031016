# Baseline of accepted results, written by `kafkasim check --update-baseline`.
# Guarantees and figures are listed for reviewers; `kafkasim check` recomputes them.
baseline: 1
scenarios:

- scenario: async-buffer-overflow
  source: scenarios/durability/async-buffer-overflow.yaml
  guarantees:
  - "playback → events: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "playback → events: 1 rack may be lost for good, and every acknowledged record is still there"
  - "playback → events: writes go on while 1 broker is down"
  - "playback → events: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "playback → events: no machine's memory has the only copy of an acknowledged record"
  - "topic events: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer playback: no retry writes a record twice"
  - "producer playback: records keep their order in a partition, whatever is sent again"
  - "group viewing-history: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group viewing-history: a partition without a committed offset is read from its beginning"
  - "topic events: records are retained for 7 days"
  figures:
    records.generated: "48,103"
    records.lost.buffer: "6,898"
    durability.acked: "100 %"
    durability.end_to_end: "85.66 %"
    produce.availability: "100 %"
    produce.stall: "3.111 s"
    produce.latency p99: "24.09 s"
    delivery.latency p99: "24.12 s"
    lag.time max: "25.4 s"
    lag.drain: "1.171 s"
    consumers.time: "240.3 member-s"
  text: |
    # Question: What does a publish buffer or a partitioner buy?
    #
    # A cluster becomes slow, an asynchronous buffer absorbs it, and then it overflows.
    #
    # What happens: between 15 s and 60 s the links between the brokers take 150 ms each way.
    # acks=all waits for the followers' fetches, of which each follower has one under way, 0.3 s
    # long: what is appended meanwhile waits for the next one, so a request takes two, 0.6 s.
    # And a broker works on one request of a connection at a time, however many are in flight
    # (kafka.md A.2, D). So each instance gets, of each of 3 leaders, one request in 0.6 s with
    # one batch for each of its 2 partitions: 6 x 15 records of 1 KiB (batch.size is 16 KiB) in
    # 0.6 s = 150 records/s. It is offered 300/s.
    #
    # max.block.ms=0 makes the buffer asynchronous: the application never waits. What has no
    # room is dropped at once (a counter, and no exception in the request's way: so did
    # Netflix's publishers, kafka.md F). 4 MiB are 256 batches of 15 records; the excess of
    # 150/s fills them in 26 s. For the other 19 s that excess is lost. More memory buys time, a
    # batch.size at a time, and not throughput.
    #
    # Look at: records.lost.buffer; produce.latency, which grows to buffer / throughput =
    # 3,840 / 150/s = 26 s before anything is lost: who watches it is warned.
    #
    # Try: --set producers.playback.config.buffer.memory=33554432   (Java's default: no loss)
    #      --set producers.playback.config.batch.size=65536   (more in each request: no loss)
    #      --set producers.playback.config.acks=1    (waits for no follower; readers still do)
    #      --set producers.playback.config.max.block.ms=60000   (the application waits instead)
    scenario: async-buffer-overflow
    description: A slow cluster fills the asynchronous buffers of its publishers; what does not fit is dropped.
    duration: 80 s
    drain: 60 s
    warmup: 5 s
    replications: 12
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 1
      racks: 3
      hardware: container

    topics:
      - name: events
        partitions: 6
        replication_factor: 3
        assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
        config: {min.insync.replicas: 2}

    producers:
      - name: playback
        topic: events
        instances: 2
        rate: 600/s
        record_size: 1 KiB
        client: java
        config: {acks: all, buffer.memory: 4194304, max.block.ms: 0}

    consumers:
      - group: viewing-history
        topics: [events]
        members: 3
        protocol: cooperative
        processing: {time: 0.5 ms, distribution: exponential}
        client: java
        config: {auto.offset.reset: earliest}

    faults:
      - {at: 15 s, kind: network_delay, between: [[broker 1], [broker 2]], delay: 150 ms, duration: 45 s}
      - {at: 15 s, kind: network_delay, between: [[broker 1], [broker 3]], delay: 150 ms, duration: 45 s}
      - {at: 15 s, kind: network_delay, between: [[broker 2], [broker 3]], delay: 150 ms, duration: 45 s}

    objectives:
      # Fails: what has no room in a buffer is dropped.
      - records.lost.buffer == 0

    expect:
      # 2 x (150/s x 45 s - 3,840) = 5,820. Requests are a little slower than their fetches,
      # and some batches leave with less than 15 records: 5/s less of throughput are 450 more.
      # 140/s and 4 standard deviations of what is offered in 45 s (650) are 7,400.
      - min(records.lost.buffer) > 4800
      - max(records.lost.buffer) < 8200
      # What has been taken is delivered, once and late: after buffer / throughput, 26 s, and
      # so within delivery.timeout.ms.
      - records.lost.acked == 0
      - records.lost.expired == 0
      - records.duplicated.produced == 0
      - max(produce.latency) > 20 s
      - max(produce.latency) < 32 s
      # Slow is not gone: followers' fetches come every 0.3 s, heartbeats as ever.
      - fencings == 0
      - isr.shrinks == 0

- scenario: commit-before-processing
  source: scenarios/durability/commit-before-processing.yaml
  guarantees:
  - "playback → events: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "playback → events: 1 rack may be lost for good, and every acknowledged record is still there"
  - "playback → events: writes go on while 1 broker is down"
  - "playback → events: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "playback → events: no machine's memory has the only copy of an acknowledged record"
  - "topic events: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer playback: no retry writes a record twice"
  - "producer playback: records keep their order in a partition, whatever is sent again"
  - "group recommendations: when a member dies the records that it has taken and not processed are skipped"
  - "group recommendations: a partition without a committed offset is read from its beginning"
  - "topic events: records are retained for 7 days"
  figures:
    records.generated: "18,001"
    records.lost.skipped: "17.57"
    durability.acked: "100 %"
    durability.end_to_end: "99.902 %"
    produce.availability: "100 %"
    produce.stall: "9.516 ms"
    produce.latency p99: "7.869 ms"
    delivery.latency p99: "11.69 s"
    lag.time max: "15.89 s"
    lag.drain: "12.98 s"
    consumers.time: "106.8 member-s"
  text: |
    # Question: What is lost though no broker fails?
    #
    # A consumer commits first and processes afterwards, and dies in between.
    #
    # What happens: a committed offset is where the next owner begins, whether the records before
    # it were processed or not (kafka.md C.3). Here the position is committed when poll() hands
    # the records out: so does an application that gives its records to a pool of threads and
    # polls again, with automatic commits. Member 1 dies with the rest of a poll in hand. Its heir
    # begins behind them, and nobody ever notices.
    #
    # How many: a fetch waits for 500 ms (fetch.min.bytes is more than comes in that time), so a
    # poll has 0.5 s x 133/s = 67 records, 0.27 s of work. The crash meets the work in half of
    # the cases, anywhere in it: between 0 and 67 records, 18 on average. With a commit after
    # the work they are processed twice instead, and not only they: at-most-once or
    # at-least-once, and Kafka's offsets know no third way.
    #
    # Look at: records.lost.skipped, and duplicated.consumed (0 or next to it); durability.acked
    # is 100 %: Kafka has them all.
    #
    # Try: --set consumers.recommendations.commit=after_each_poll    (a poll twice instead)
    #      --set consumers.recommendations.commit=after_processing   (up to 5 s twice)
    #      --set consumers.recommendations.config.fetch.min.bytes=1   (small polls: little in hand)
    #      --set faults.0.duration="15 s"   (it comes back: a commit in the middle of a rebalance
    #                                        is refused, so that some are processed twice too)
    scenario: commit-before-processing
    description: A consumer that commits before it processes dies; what it had in hand is skipped for good.
    duration: 45 s
    drain: 30 s
    warmup: 5 s
    replications: 30
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 1
      racks: 3
      hardware: container

    topics:
      - name: events
        partitions: 6
        replication_factor: 3
        config: {min.insync.replicas: 2}

    producers:
      - name: playback
        topic: events
        instances: 2
        rate: 400/s
        record_size: 1 KiB
        client: java

    consumers:
      - group: recommendations
        topics: [events]
        members: 3                         # 2 partitions and 133/s each
        protocol: cooperative
        processing: {time: 4 ms, distribution: fixed}
        commit: before_processing
        client: java
        config: {session.timeout.ms: 10000, fetch.min.bytes: 1048576, auto.offset.reset: earliest}

    faults:
      - {at: 15 s, kind: consumer_crash, target: member 1 of recommendations}

    objectives:
      # Fails: what a dead member had committed and not processed is skipped.
      - records.lost.skipped == 0

    expect:
      # Kafka has everything.
      - records.lost.acked == 0
      - records.in_flight_at_end == 0
      # Half of the crashes meet a poll with work in hand ...
      - P(records.lost.skipped > 0) > 0.2
      # ... of 67 records, or 4 standard deviations more; twice that if one has waited for the
      # other.
      - max(records.lost.skipped) < 200
      - max(records.lost.skipped) > 20
      # A crash within the few milliseconds in which the commit is on its way makes duplicates of
      # what was done by then: a record or two of 4 ms.
      - max(records.duplicated.consumed) < 5

- scenario: copied-at-least-once
  source: scenarios/durability/copied-at-least-once.yaml
  guarantees:
  - "shop → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "shop → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "shop → orders: writes go on while 1 broker is down"
  - "shop → orders: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "shop → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic orders, topic invoices: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer shop: no retry writes a record twice"
  - "producer shop: records keep their order in a partition, whatever is sent again"
  - "group billing, group mailer: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group billing, group mailer: a partition without a committed offset is read from its beginning"
  - "topic orders, topic invoices: records are retained for 7 days"
  figures:
    records.generated: "6,766"
    records.duplicated.consumed: "126.4"
    durability.acked: "100 %"
    durability.end_to_end: "100 %"
    produce.availability: "80.89 %"
    produce.stall: "8.989 s"
    produce.latency p99: "8.582 s"
    delivery.latency p99: "9.251 s"
    lag.time max: "15.78 s"
    lag.drain: "666.7 ms"
    consumers.time: "235.5 member-s"
  text: |
    # Question: How far do consumers lag, and what is processed twice?
    #
    # Orders become invoices, and a member that dies makes some of them twice.
    #
    # What happens: each member reads orders, writes invoices, and commits every 5 s how far it has read.
    # Member 1 dies. Its heir begins behind the last commit: the orders since then become invoices
    # again, 50/s for up to 5 s, and nobody who reads invoices can tell them from the first ones.
    #
    # Look at: duplicated.consumed of billing. copied-exactly-once is the same in transactions:
    # `kafkasim compare copied-at-least-once copied-exactly-once`.
    #
    # Try: --set consumers.billing.delivery=exactly_once    (none twice, and readers wait for commits)
    #      --set consumers.billing.delivery=at_most_once    (none twice, and some orders never)
    #      --set consumers.billing.commit=after_each_poll   (hardly any twice)
    scenario: copied-at-least-once
    description: Orders become invoices, and a member that dies makes some of them twice.
    duration: 45 s
    drain: 60 s
    warmup: 5 s
    replications: 30
    seed: 1

    cluster: {brokers: 3, controllers: 1, racks: 3, hardware: container}

    topics:
      - {name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
      - {name: invoices, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - {name: shop, topic: orders, rate: 150/s, record_size: 1 KiB}

    consumers:
      - {group: billing, topics: [orders], members: 3, forward: invoices, delivery: at_least_once, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
      - {group: mailer, topics: [invoices], members: 3, processing: {time: 0.5 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}

    faults:
      - {at: 10 s, kind: consumer_crash, target: member 1 of billing}
      - {at: 32 s, kind: broker_crash, target: leader of invoices-0, duration: 10 s}

    objectives:
      # Fails: what was processed since the last commit is processed again.
      - "records.duplicated.consumed{group=billing} == 0"

    expect:
      - records.in_flight_at_end == 0
      - records.lost.skipped == 0
      - records.lost.acked == 0
      # A third of the orders for the 5 s of auto.commit.interval.ms, and a quarter more as they come at random.
      - "max(records.duplicated.consumed{group=billing}) > 50"
      - "max(records.duplicated.consumed{group=billing}) < 350"

- scenario: copied-exactly-once
  source: scenarios/durability/copied-exactly-once.yaml
  guarantees:
  - "shop → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "shop → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "shop → orders: writes go on while 1 broker is down"
  - "shop → orders: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "shop → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic orders, topic invoices: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer shop: no retry writes a record twice"
  - "producer shop: records keep their order in a partition, whatever is sent again"
  - "group mailer: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group billing: when a member dies nobody sees what it had written since its last commit, and that is done again: nothing is skipped or there twice"
  - "group billing, group mailer: a partition without a committed offset is read from its beginning"
  - "topic orders, topic invoices: records are retained for 7 days"
  figures:
    records.generated: "6,766"
    durability.acked: "100 %"
    durability.end_to_end: "100 %"
    produce.availability: "80.89 %"
    produce.stall: "9.006 s"
    produce.latency p99: "8.608 s"
    delivery.latency p99: "10.48 s"
    lag.time max: "19.62 s"
    lag.drain: "1.495 s"
    consumers.time: "235.8 member-s"
  text: |
    # Question: How far do consumers lag, and what is processed twice?
    #
    # Orders become invoices, in transactions: a member that dies, and a broker, double none.
    #
    # What happens: each member reads orders, writes invoices, and commits both at once every
    # 100 ms: its invoices, and how far it has read (KafkaProducer.sendOffsetsToTransaction). Whoever
    # reads invoices with isolation.level=read_committed sees them when that is done. Member 1 dies
    # in the middle of a transaction. Its heir begins behind the last commit and writes these invoices
    # again; the first ones are never seen.
    #
    # What it costs: an invoice waits for the commit, half of 100 ms on average and some round trips.
    # And what the dead member left open holds back all who read these partitions, also from what
    # others write there, until transaction.timeout.ms is over: 10 s here, as in Kafka Streams, where a
    # producer's default is a minute. A coordinator looks for such transactions every 10 s.
    #
    # Look at: duplicated.consumed, which is 0 for billing; lag.time of mailer. copied-at-least-once is
    # the same without transactions: `kafkasim compare copied-at-least-once copied-exactly-once`.
    #
    # Try: --set producers.billing.transactions.every="1 s"     (fewer commits, later invoices)
    #      --set producers.billing.config.transaction.timeout.ms=60000   (the default: readers wait for a minute)
    #      --set consumers.billing.delivery=at_most_once        (nothing twice, and some orders never)
    scenario: copied-exactly-once
    description: Orders become invoices in transactions; a member that dies doubles none, and readers wait for what it left open.
    duration: 45 s
    drain: 60 s
    warmup: 5 s
    replications: 30
    seed: 1

    cluster: {brokers: 3, controllers: 1, racks: 3, hardware: container}

    topics:
      - {name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
      - {name: invoices, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - {name: shop, topic: orders, rate: 150/s, record_size: 1 KiB}
      - {name: billing, transactions: {every: 100 ms}, config: {transaction.timeout.ms: 10000}}

    consumers:
      - {group: billing, topics: [orders], members: 3, forward: invoices, delivery: exactly_once, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
      - {group: mailer, topics: [invoices], members: 3, processing: {time: 0.5 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}

    faults:
      - {at: 10 s, kind: consumer_crash, target: member 1 of billing}
      - {at: 32 s, kind: broker_crash, target: leader of invoices-0, duration: 10 s}

    objectives:
      - "records.duplicated.consumed{group=billing} == 0"

    expect:
      - records.in_flight_at_end == 0
      - records.lost.skipped == 0
      - records.lost.acked == 0
      # Readers of invoices wait for transaction.timeout.ms, and for the next look of the coordinator, 10 s at most.
      - max(lag.time{group=mailer}) > 10 s
      - max(lag.time{group=mailer}) < 25 s

- scenario: crashes-at-random
  source: scenarios/durability/crashes-at-random.yaml
  guarantees:
  - "views → views: a record may have 1 replica when it is acknowledged, and is lost with that broker"
  - "orders → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "views → views: a rack that is lost may take acknowledged records with it"
  - "orders → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "orders → orders: writes go on while 1 broker is down"
  - "views → views: writes go on while 2 brokers are down"
  - "orders → orders: writes go on while 1 rack is down"
  - "views → views: writes go on while 1 rack is down"
  - "views → views: a machine that loses its power may take acknowledged records: its memory may have the only copy"
  - "orders → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic orders, topic views: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer views: a record that is sent again may be duplicated"
  - "producer orders: no retry writes a record twice"
  - "producer views: a record that is sent again may come behind later ones"
  - "producer orders: records keep their order in a partition, whatever is sent again"
  - "topic orders, topic views: records are retained for 7 days"
  figures:
    records.generated: "23,970"
    records.lost.acked: "0.15"
    durability.acked: "99.99937 %"
    durability.end_to_end: "99.99937 %"
    produce.availability: "93.47 %"
    produce.stall: "19.05 s"
    produce.latency p99: "14.7 s"
    consumers.time: "0 member-s"
  text: |
    # Question: What is lost when a broker dies or stops responding?
    #
    # Brokers crash when they like: each run has other times, and what meets by chance.
    #
    # What happens: each of three brokers crashes every 5 minutes on average and is back after half
    # a minute, so that 10 minutes have five or six crashes. A real broker takes months for one.
    # Here they are so frequent that 20 short runs show what a cluster meets in years: a broker that
    # dies alone, two that are away together, one that dies while another still copies.
    #
    #   acks=all   loses nothing: what is acknowledged is on two brokers at least, and a process
    #              that dies leaves its page cache behind. While two are away writes wait
    #   acks=1     loses what a leader had acknowledged and no follower had fetched
    #
    # Where all in the ISR have died, the last one to lead does so again when they are back. Kafka
    # counts that as an unclean election; nothing is lost by it, as its log is whole.
    #
    # Look at: produce.stall, whose worst run is far from its mean; records.lost.acked of both
    # producers; under_min_isr.time, which is there only while two brokers are away.
    #
    # Try: --set faults.0.kind=machine_loss           (the page cache is gone too)
    #      --set faults.0.mtbf="2 min"                (brokers are away together more often)
    #      --set topics.orders.config.min.insync.replicas=1
    scenario: crashes-at-random
    description: Each of three brokers crashes every 5 minutes on average; acks=all loses nothing in any run, and waits while two are down.
    duration: 10 min
    drain: 2 min
    replications: 20
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 3
      racks: 3
      hardware: container

    topics:
      - {name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
      - {name: views, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - {name: orders, topic: orders, rate: 20/s, record_size: 1 KiB}
      - {name: views, topic: views, rate: 20/s, record_size: 1 KiB, config: {acks: 1}}

    faults:
      - {process: exponential, mtbf: 5 min, each: broker, kind: broker_crash, duration: 30 s}

    objectives:
      - P(records.lost.acked{producer=orders} > 0) < 20 %   # what 20 runs can show
      # Holds while one broker is away; fails where two are, for as long as both are.
      - max(produce.stall{topic=orders}) < 15 s

    expect:
      - P(records.lost.acked{producer=orders} > 0) < 20 %
      # Half a minute is longer than a session: each crash is one fencing. Three brokers crash
      # 3 × 10 / (5 + 0.5) = 5.5 times in a run on average.
      - mean(fencings) > 3
      - mean(fencings) < 9

- scenario: disks-copied-slowly
  source: scenarios/durability/disks-copied-slowly.yaml
  guarantees:
  - "archive → archive: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "archive → archive: 1 rack may be lost for good, and every acknowledged record is still there"
  - "archive → archive: writes go on while 1 broker is down"
  - "archive → archive: writes go on while 1 rack is down"
  - "archive → archive: no machine's memory has the only copy of an acknowledged record"
  - "topic archive: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer archive: no retry writes a record twice"
  - "producer archive: records keep their order in a partition, whatever is sent again"
  - "topic archive: records are retained for 7 days"
  figures:
    records.generated: "630,720,000,000"
    records.lost.acked: "285.7"
    records.lost.buffer: "745.6"
    records.lost.expired: "0.1813"
    durability.acked: "99.999999955 %"
    durability.end_to_end: "99.99999984 %"
    produce.availability: "99.9999919 %"
    produce.stall: "4.924 s"
    consumers.time: "0 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # Hard disks that hold a week of an archive: one in ten dies each year, a new one is there after
    # hours, and then copies for a day or two.
    #
    # What happens
    #   * The longer a copy is away, the likelier the other two die meanwhile. That is still one chance
    #     in some millions a year.
    #   * Nobody reads the archive: a partition that is lost is lost with all of its week.
    #
    # Look at
    #   * under_replicated.time: the days that copying takes.
    #   * loss.probability beside the records that are lost on average: rare, and then many.
    #
    # Try
    #   * --set topics.archive.replication_factor=2 --set topics.archive.config.min.insync.replicas=1
    scenario: disks-copied-slowly
    description: A year with hard disks that die and take days to fill again. All three copies are lost with a chance of one in millions.
    duration: 8760 h
    replications: 200
    seed: 1

    cluster: {kafka: "4.3", brokers: 9, controllers: 3, racks: 3, hardware: d2.xlarge-2016}

    topics:
      - {name: archive, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 604800000}}

    producers:
      - {name: archive, topic: archive, instances: 10, rate: 20k/s, record_size: 1 KiB, client: java, config: {acks: all, delivery.timeout.ms: 600000}}

    faults:
      - {process: exponential, mtbf: 88000 h, each: broker, kind: disk_loss, duration: {lognormal: {median: 6 h, p99: 120 h}}}

    objectives:
      - durability.acked.nines >= 9
      - P(records.lost.acked > 0) <= 0.001 %

    expect:
      # 90 partitions in at most 27 sets of one broker a rack. A set is lost 6 x rate^3 x away^2 times a year
      # (chain of copies, each away for a day or two): 6 x 0.1^3 x (1.5 / 365)^2 x 27 = 3e-6 at most.
      - loss.probability > 0.00000001
      - loss.probability < 0.00001

- scenario: keystone-year
  source: scenarios/durability/keystone-year.yaml
  guarantees:
  - "apps → events: a record may have 1 replica when it is acknowledged, and is lost with that broker"
  - "apps → events: a rack that is lost may take acknowledged records with it"
  - "apps → events: writes go on while 1 broker is down"
  - "apps → events: writes go on while 1 rack is down"
  - "apps → events: a machine that loses its power may take acknowledged records: its memory may have the only copy"
  - "topic events: where nobody in sync is left, a broker that lacks acknowledged records may lead, and they are gone"
  - "producer apps: a record that is sent again may be duplicated"
  - "producer apps: a record that is sent again may come behind later ones"
  - "group router: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group router: in a partition without a committed offset, such as a new one, it skips what is there"
  - "topic events: records are retained for 7 days"
  figures:
    records.generated: "6,307,200,000,000"
    records.lost.acked: "783,450"
    records.lost.expired: "2,560"
    durability.acked: "99.999988 %"
    durability.end_to_end: "99.999988 %"
    produce.availability: "99.999904 %"
    produce.stall: "100.3 s"
    consumers.time: "3,027,456,000 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # A cluster as Netflix ran Keystone (A. Xu, QCon 2018; kafka.md F): two copies, producers that wait
    # for the leader only, and a broker that lacks records may lead when no other is left. Losing less
    # than one record in ten thousand a day was what they asked of it.
    #
    # What happens
    #   * That holds with room to spare: some seven nines.
    #   * Where the other copy is away, an old one leads, and records that were acknowledged are
    #     gone. That is rare, and costs less than frozen brokers do.
    #   * With two copies, both of some partition are away about once a year. Then its writers wait.
    #
    # Try
    #   * --set topics.events.config.unclean.leader.election.enable=false
    #   * --set topics.events.replication_factor=3
    scenario: keystone-year
    description: A year of a cluster with two replicas and unclean elections, as Keystone ran it. It loses less than 0.01 %.
    duration: 8760 h
    replications: 200
    seed: 1

    cluster: {kafka: "4.3", brokers: 24, controllers: 3, racks: 3, hardware: d2.xlarge-2016}

    topics:
      - {name: events, partitions: 480, replication_factor: 2, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}

    producers:
      - name: apps
        topic: events
        instances: 400
        rate: {shape: diurnal, peak: 300k/s, peak_to_trough: 3, period: 24 h}
        record_size: 1 KiB
        client: java
        config: {acks: 1, max.block.ms: 0}

    consumers:
      - {group: router, topics: [events], members: 96, processing: {time: 0.2 ms}, client: java, protocol: cooperative}

    faults:
      - {fleet: aws_nvme, rates: likely}

    objectives:
      # Less than 0.01 % a day.
      - durability.end_to_end.nines >= 4

    expect:
      - durability.end_to_end.nines >= 4
      # Two copies are away at once: 240 pairs of brokers that share partitions, each away 0.5 % of
      # the time at most, is seldom and not never.
      - elections.unclean > 0

- scenario: last-replica-standing
  source: scenarios/durability/last-replica-standing.yaml
  guarantees:
  - "postings → ledger: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "postings → ledger: 1 rack may be lost for good, and every acknowledged record is still there"
  - "postings → ledger: writes go on while 1 broker is down"
  - "postings → ledger: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "postings → ledger: the last replica in sync may lose its power, come back without its newest records, and lead"
  - "topic ledger: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer postings: no retry writes a record twice"
  - "producer postings: records keep their order in a partition, whatever is sent again"
  - "topic ledger: records are retained for 7 days"
  figures:
    records.generated: "15,970"
    records.lost.acked: "4,561"
    durability.acked: "71.44 %"
    durability.end_to_end: "71.44 %"
    produce.availability: "46.31 %"
    produce.stall: "41.09 s"
    produce.latency p99: "40.5 s"
    consumers.time: "0 member-s"
  text: |
    # Question: What is lost when a broker dies or stops responding?
    #
    # The last replica standing loses its machine: committed records are gone, without an
    # unclean election.
    #
    # What happens, with replicas [1, 2, 3], acks=all and min.insync.replicas=2:
    #   10 s  broker 1 dies. Fenced by 20.1 s; ISR {2, 3}, 2 leads
    #   30 s  broker 2 is shut down in order, for maintenance: 3 leads, ISR {3}. That is less
    #         than min.insync.replicas, so from here on writes are refused
    #   40 s  broker 3's machine dies. Kafka does not fsync what it acknowledges (kafka.md
    #         A.11): what the kernel has not yet written back, 30 s of pages looked at every
    #         5 s, dies with it. The last member stays in the ISR, though it is gone
    #   50 s  broker 2 is back, with every committed record on its disk. It may not lead: it is
    #         not in the ISR, and unclean elections are forbidden
    #   60 s  broker 3 is back, with a hole at the end of its log. It is in the ISR, so this is
    #         a clean election. 2 follows and truncates what 3 does not have
    #
    # What is lost: what was acknowledged in the last 30 to 35 s before 40 s. Nobody broke a
    # rule: min.insync.replicas=2 promises two copies at the time of the acknowledgement, and
    # the ISR may shrink to one afterwards (KIP-966, "last replica standing").
    #
    # What cures it: eligible leader replicas (KIP-966; on in new clusters from 4.1 on, off in
    # upgraded ones, as here). The controller remembers that 2 has all that is committed, and
    # that it left in good order; it leads as soon as it is back, and nothing is lost.
    #
    # Look at: records.lost.acked beside elections.unclean (0); leaderless.time. produce.stall
    # is the clients' own: a machine that has vanished closes no connection, so they notice
    # with request.timeout.ms, 30 s after their last request before 40 s (B.1).
    #
    # Try: --set cluster.features.eligible_leader_replicas=true   (nothing lost; a leader 10 s
    #                                                  sooner, though the clients do not see it)
    #      --set producers.postings.config.request.timeout.ms=10000   (they notice sooner)
    #      --set topics.ledger.config.flush.messages=1     (an fsync for each batch: nothing lost)
    #      --set faults.2.kind=broker_crash           (the process only: the page cache survives)
    scenario: last-replica-standing
    description: The last member of the ISR loses its machine and leads again; what its page cache held is lost, though it was committed.
    duration: 80 s
    drain: 40 s
    warmup: 5 s
    replications: 12
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 1
      racks: 3
      hardware: container
      features: {eligible_leader_replicas: false}

    topics:
      - name: ledger
        partitions: 1
        replication_factor: 3
        assignment: [[1, 2, 3]]
        config: {min.insync.replicas: 2}

    producers:
      - name: postings
        topic: ledger
        instances: 2
        rate: 200/s
        record_size: 1 KiB
        client: java

    faults:
      - {at: 10 s, kind: broker_crash, target: broker 1, duration: 60 s}
      - {at: 30 s, kind: broker_stop, target: broker 2, duration: 20 s}
      - {at: 40 s, kind: machine_loss, target: broker 3, duration: 20 s}

    objectives:
      # Fails; with eligible leader replicas it passes.
      - records.lost.acked == 0

    expect:
      # Acknowledged after 5 to 10 s (older pages are written back by 40 s) and before 30 s,
      # but for the 7.0 to 10.1 s that acks=all waited for broker 1's fencing; what came then
      # was acknowledged afterwards. 20 to 25 s x 200/s, and 4 standard deviations.
      - min(records.lost.acked) > 3700
      - max(records.lost.acked) < 5300
      # Nobody broke the rules: every election was a clean one.
      - elections.unclean == 0
      # From broker 2's farewell at 30 s to the clients' time-out, 30 s after the last request
      # before 40 s or the first one after it. Attempts are up to 1.2 s apart by then
      # (retry.backoff.max.ms and its jitter), and so is the one that succeeds.
      - min(produce.stall) > 39 s
      - max(produce.stall) < 44 s
      # Postings wait in their clients meanwhile: delivery.timeout.ms is 2 min.
      - records.lost.expired == 0
      - records.lost.buffer == 0

- scenario: leader-cut-off
  source: scenarios/durability/leader-cut-off.yaml
  guarantees:
  - "views → views: a record may have 1 replica when it is acknowledged, and is lost with that broker"
  - "orders → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "views → views: a rack that is lost may take acknowledged records with it"
  - "orders → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "orders → orders: writes go on while 1 broker is down"
  - "views → views: writes go on while 2 brokers are down"
  - "views → views, orders → orders: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "views → views: a machine that loses its power may take acknowledged records: its memory may have the only copy"
  - "orders → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic views, topic orders: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer views: a record that is sent again may be duplicated"
  - "producer orders: no retry writes a record twice"
  - "producer views: a record that is sent again may come behind later ones"
  - "producer orders: records keep their order in a partition, whatever is sent again"
  - "group readers: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group readers: a partition without a committed offset is read from its beginning"
  - "topic views, topic orders: records are retained for 7 days"
  figures:
    records.generated: "40,456"
    records.lost.acked: "3,141"
    durability.acked: "92.24 %"
    durability.end_to_end: "92.24 %"
    produce.availability: "90.5 %"
    produce.stall: "15.38 s"
    produce.latency p99: "12.01 s"
    delivery.latency p99: "12.43 s"
    lag.time max: "16.02 s"
    lag.drain: "1.458 s"
    consumers.time: "135.3 member-s"
  text: |
    # Question: What is lost when a broker dies or stops responding?
    #
    # A leader is cut off from the controller and its peers, not from its clients: a zombie.
    #
    # What happens: a broken switch between zones, a wrong firewall rule. The controller
    # misses broker 1's heartbeats, fences it after 7 to 10 s and elects others. But nothing
    # tells broker 1: there is no self-fencing in Kafka (kafka.md A.8). It goes on serving
    # the clients that know it as the leader, and they have no reason to look elsewhere.
    #
    #   acks=1     it acknowledges every record at once. Its successor has none of them, and
    #              when the cut is over broker 1 follows and truncates: all of it is gone
    #   acks=all   it waits for followers that never come, and cannot shrink its ISR without
    #              the controller. No acknowledgement, so no promise and no loss; the client
    #              waits until broker 1 says that it leads no more, and goes to the successor
    #
    # When the cut is over broker 1 does not know at once: its metadata fetch comes through
    # with the next attempt to connect, 0.8 to 3.7 s later as seen on real brokers (J.5). And
    # it is unfenced before it fetches again. As it was caught up less than 30 s ago, the high
    # watermark waits for it once more (J.6), until TCP repeats what the cut has swallowed: it
    # waits twice as long each time, 0.2 + 0.4 + ... + 6.4 = 12.6 s, and then 25.4 s after
    # the cut began. So 15 s of cut cost acks=all 25 s.
    #
    # The rule of thumb: loss = rate of its partitions x (cut + 1 to 4 s), at acks=1.
    #
    # Look at: records.lost.acked{producer=views} and {producer=orders}; produce.stall{topic=
    # orders} and {topic=views}: who stalls is safe, who does not notice anything loses.
    #
    # Try: --set faults.0.duration="5 s"           (shorter than the session: nothing is lost)
    #      --set producers.views.config.acks=all
    #      --set producers.views.keys=none         (records that can go elsewhere, and do not:
    #                                              broker 1 answers faster than anybody)
    scenario: leader-cut-off
    description: A leader is cut off from controller and peers, not from its clients; what it acknowledges at acks=1 meanwhile is lost.
    duration: 45 s
    drain: 40 s
    warmup: 5 s
    replications: 12
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 1
      racks: 3
      hardware: container

    topics:
      - name: views
        partitions: 3
        replication_factor: 3
        assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
        config: {min.insync.replicas: 2}
      - name: orders
        partitions: 3
        replication_factor: 3
        assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
        config: {min.insync.replicas: 2}

    producers:
      - name: views
        topic: views
        instances: 2
        rate: 600/s
        record_size: 1 KiB
        keys: {count: 10000, skew: 0}   # as many for each partition: 200/s
        client: java
        config: {acks: 1}
      - name: orders
        topic: orders
        instances: 2
        rate: 300/s
        record_size: 1 KiB
        keys: {count: 10000, skew: 0}
        client: java

    consumers:
      - group: readers
        topics: [views, orders]
        members: 3
        protocol: cooperative
        processing: {time: 0.5 ms, distribution: exponential}
        client: java
        config: {auto.offset.reset: earliest}

    faults:
      - {at: 12 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 15 s}

    objectives:
      # Fails: views is written with acks=1. For orders alone it passes.
      - records.lost.acked == 0
      - records.lost.acked{producer=orders} == 0

    expect:
      # 200/s x 15 s = 3,000, less 4 standard deviations of the arrivals: in every replication,
      # for 15 s are longer than any fencing takes.
      - min(records.lost.acked{producer=views}) > 2750
      # And until broker 1 hears of it: at most 5 s between two attempts to connect. 4,000 and
      # 4 standard deviations.
      - max(records.lost.acked{producer=views}) < 4300
      # acks=all has promised nothing that it does not keep.
      - records.lost.acked{producer=orders} == 0
      - records.duplicated.produced{producer=orders} == 0
      - elections.unclean == 0
      # Nobody's patience ends: delivery.timeout.ms is 2 min.
      - records.lost.expired == 0
      - records.lost.buffer == 0
      # acks=all waits for the cut, and longer: for the last of TCP's repetitions, 25.4 s after
      # its beginning, and at most 1 s of back-off of a fetcher and 1 s of the client's.
      - min(produce.stall{topic=orders}) > 14.5 s
      - max(produce.stall{topic=orders}) < 28 s
      # acks=1 is answered all the time.
      - max(produce.stall{topic=views}) < 2 s

- scenario: machines-fail-in-pairs
  source: scenarios/durability/machines-fail-in-pairs.yaml
  guarantees:
  - "orders → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "orders → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "orders → orders: writes go on while 1 broker is down"
  - "orders → orders: writes go on while 1 rack is down"
  - "orders → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic orders: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer orders: no retry writes a record twice"
  - "producer orders: records keep their order in a partition, whatever is sent again"
  - "group billing: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group billing: in a partition without a committed offset, such as a new one, it skips what is there"
  - "topic orders: records are retained for 7 days"
  figures:
    records.generated: "378,432,000,000"
    records.lost.buffer: "700.6"
    records.lost.expired: "9.246"
    durability.acked: "100 %"
    durability.end_to_end: "99.99999981 %"
    produce.availability: "99.999942 %"
    produce.stall: "10.26 s"
    consumers.time: "567,648,000 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # Of machines that are lost, 37 % go within two minutes of another one (D. Ford et al., Availability
    # in globally distributed storage systems, OSDI 2010). Here those two stand in one rack.
    #
    # What happens
    #   * Copies stand in three racks, so that two machines of one rack never have the same partition.
    #     Pairs cost no more than two machines by themselves.
    #   * Writes of some partitions stop when a second rack loses a machine before the first one's is
    #     full again.
    #
    # Try
    #   * --set cluster.racks=1   (two machines at once may have two copies of three)
    scenario: machines-fail-in-pairs
    description: A year in which machines are lost in pairs. Copies in three racks do not mind.
    duration: 8760 h
    replications: 200
    seed: 1

    cluster: {kafka: "4.3", brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}

    topics:
      - {name: orders, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - name: orders
        topic: orders
        instances: 10
        rate: {shape: diurnal, peak: 20k/s, peak_to_trough: 5, period: 24 h}
        record_size: 1 KiB
        client: java
        config: {acks: all, delivery.timeout.ms: 600000}

    consumers:
      - {group: billing, topics: [orders], members: 18, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

    faults:
      - {process: exponential, mtbf: 28000 h, each: broker, kind: disk_loss, duration: {lognormal: {median: 10 min, p99: 2 h}}}
      - {process: exponential, mtbf: 47000 h, each: broker, together: 2, within: 2 min, kind: disk_loss, duration: {lognormal: {median: 10 min, p99: 2 h}}}

    objectives:
      - durability.acked.nines >= 9

    expect:
      - records.lost.acked == 0
      - durability.acked.nines >= 10
      # 9 x 8,760 / 28,000 single ones and twice 9 x 8,760 / 47,000 in pairs are 6.2 brokers a year.
      - mean(fencings) > 5
      - mean(fencings) < 7.5

- scenario: netflix-incident
  source: scenarios/durability/netflix-incident.yaml
  guarantees:
  - "publishers → playback: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "publishers → playback: a rack that is lost may take acknowledged records with it"
  - "publishers → playback: while a broker is down writes stop where it has a replica"
  - "publishers → playback: while a rack is down writes stop where it has a replica"
  - "publishers → playback: no machine's memory has the only copy of an acknowledged record"
  - "topic playback: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer publishers: no retry writes a record twice"
  - "producer publishers: records keep their order in a partition, whatever is sent again"
  - "group viewing-history: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group viewing-history: a partition without a committed offset is read from its beginning"
  - "topic playback: records are retained for 7 days"
  figures:
    records.generated: "75,894"
    records.lost.expired: "1,911"
    durability.acked: "100 %"
    durability.end_to_end: "97.48 %"
    produce.availability: "73.12 %"
    produce.stall: "154.2 s"
    produce.latency p99: "29.46 s"
    delivery.latency p99: "29.49 s"
    lag.time max: "153.1 s"
    lag.drain: "1.006 s"
    consumers.time: "570.3 member-s"
  text: |
    # Question: What does a publish buffer or a partitioner buy?
    #
    # One broker of six is gone, and publishers that wait for all replicas back up, everywhere.
    #
    # After an incident that Netflix told of (S. Podila, QCon Plus 2021), in the terms of Kafka
    # 4.x: two copies (Keystone had two; kafka.md F), min.insync.replicas=2 so that acks=all
    # means both, records without keys, and the Java client as it comes. Each pair of brokers
    # shares two partitions, as in any large topic.
    #
    #   10 s  broker 1 dies. It leads 5 of 30 partitions and follows 5 others, one on each of the
    #         other brokers. acks=all waits for every member of the ISR (kafka.md A.6), so all
    #         10 stand still. And more: a request is answered when all its partitions are, and
    #         a broker works on one request of a connection at a time (D): a batch for the one
    #         stuck partition stops a publisher's whole connection. After some milliseconds
    #         that is so at all five brokers that live: nothing is published any more
    #   19 s  (17.0 to 20.1 s) broker 1 is fenced. Its successors lead with an ISR of one, less than
    #         min.insync.replicas. That helps nobody: a request that is waiting already is not
    #         answered before its time-out (J.7)
    #   20 s  the buffers are full: 32 MiB are 2,048 batches of 16 KiB, with one record of 8 KiB
    #         in each, at 200/s. From here on send() blocks the callers' threads
    #   40 s  request.timeout.ms = 30 s ends it. The clients repeat; now the stuck partitions
    #         refuse at once (NOT_ENOUGH_REPLICAS), and the other 20 go on. What the buffers hold
    #         for the 10 stays there, a third of everything ...
    #  130 s  ... until delivery.timeout.ms = 2 min is over: given up, lost
    #  160 s  broker 1 is back
    #
    # Without a fault of acks=all: not one acknowledged record is lost. What was lost never got
    # that far. netflix-incident-cured is the same cluster on the same day with other publishers:
    #
    #   kafkasim compare netflix-incident netflix-incident-cured
    #
    # Both have the same names and the same seed, hence the same records at the same moments
    # and the same luck of the brokers: what differs is what the publishers do.
    #
    # Look at: records.lost.expired; p99 of produce.latency; produce.stall; produce.availability.
    #
    # Try: --set topics.playback.config.min.insync.replicas=1   (it ends with the fencing, and
    #                                               what is acknowledged then has one copy)
    #      --set producers.publishers.config.max.block.ms=5000   (callers have less patience: what
    #                                               does not get in from 20 s to 35 s is dropped)
    #      --set producers.publishers.partitioner=avoid_under_replicated   (alone it hardly helps)
    scenario: netflix-incident
    description: One broker of six dies, and publishers with acks=all back up on all of them; what their buffers hold for its partitions is lost in the end.
    duration: 190 s
    drain: 60 s
    warmup: 5 s
    replications: 8
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 6
      controllers: 1
      racks: 3
      hardware: container

    topics:
      - name: playback
        partitions: 30                     # each pair of brokers, in both orders
        replication_factor: 2
        assignment: [
          [1, 2], [1, 3], [1, 4], [1, 5], [1, 6],
          [2, 1], [2, 3], [2, 4], [2, 5], [2, 6],
          [3, 1], [3, 2], [3, 4], [3, 5], [3, 6],
          [4, 1], [4, 2], [4, 3], [4, 5], [4, 6],
          [5, 1], [5, 2], [5, 3], [5, 4], [5, 6],
          [6, 1], [6, 2], [6, 3], [6, 4], [6, 5],
        ]
        config: {min.insync.replicas: 2}

    producers:
      - name: publishers
        topic: playback
        instances: 2
        rate: 400/s
        record_size: 8 KiB
        client: java
        config: {acks: all}

    consumers:
      - group: viewing-history
        topics: [playback]
        members: 3
        protocol: cooperative
        processing: {time: 0.5 ms, distribution: exponential}
        client: java
        config: {auto.offset.reset: earliest}

    faults:
      - {at: 10 s, kind: broker_crash, target: broker 1, duration: 150 s}

    objectives:
      # Both fail; netflix-incident-cured meets them.
      - max(records.lost.expired) < 10
      - max(produce.stall) < 15 s

    expect:
      # acks=all keeps what it promises.
      - records.lost.acked == 0
      # A third of two buffers: 2 x 2,048 / 3 = 1,365, less 4 standard deviations (30 each) ...
      - min(records.lost.expired) > 1240
      # ... and a third at most of what takes the place of the other two thirds when these go
      # on: 910 more. After that the adaptive partitioner shuns the long queues (B.2).
      - max(records.lost.expired) < 2500
      # Callers wait outside from 20 s to 40 s: less than max.block.ms = 60 s.
      - records.lost.buffer == 0
      # A sixth of all records is offered while nothing moves, and waits for up to 30 s.
      - p99(produce.latency) > 20 s
      # A record waits for 2 min on a partition that takes nothing before it is given up; the
      # next one behind it until broker 1 is back, 150 s and the start of a process.
      - min(produce.stall) > 120 s
      - max(produce.stall) < 170 s
      # 10 of 30 partitions for 150 s and up to 10 s more, of 185 s.
      - produce.availability < 0.75
      - produce.availability > 0.7

- scenario: netflix-incident-cured
  source: scenarios/durability/netflix-incident-cured.yaml
  guarantees:
  - "publishers → playback: a record may have 1 replica when it is acknowledged, and is lost with that broker"
  - "publishers → playback: a rack that is lost may take acknowledged records with it"
  - "publishers → playback: writes go on while 1 broker is down"
  - "publishers → playback: while a rack is down writes stop where it has a replica"
  - "publishers → playback: a machine that loses its power may take acknowledged records: its memory may have the only copy"
  - "topic playback: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer publishers: a record that is sent again may be duplicated"
  - "producer publishers: a record that is sent again may come behind later ones"
  - "group viewing-history: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group viewing-history: a partition without a committed offset is read from its beginning"
  - "topic playback: records are retained for 7 days"
  figures:
    records.generated: "75,894"
    durability.acked: "100 %"
    durability.end_to_end: "100 %"
    produce.availability: "99.27 %"
    produce.stall: "1.127 s"
    produce.latency p99: "6.172 ms"
    delivery.latency p99: "45.39 ms"
    lag.time max: "156.7 s"
    lag.drain: "112.5 ms"
    consumers.time: "570.3 member-s"
  text: |
    # Question: What does a publish buffer or a partitioner buy?
    #
    # The day of netflix-incident, with publishers that write around the broker that is gone.
    #
    # What is different, and nothing else is:
    #
    #   acks: 1           a leader answers alone, so a dead follower stops nothing, and no request
    #                     waits for another's partition
    #   partitioner       avoid_under_replicated: a record without a key goes to a partition that
    #                     answers and whose replicas are all in sync, while there is one
    #   metadata.max.age.ms: 1000   a partitioner knows no more than its metadata. A partition
    #                     whose follower is dead answers without an error, so nothing would
    #                     make the client look before the default of 5 min
    #   buffer.memory: 8 MiB, max.block.ms: 0   the buffer is bounded and asynchronous: nobody
    #                     waits for it, and what it cannot take is dropped and counted (8 MiB are
    #                     2.5 s of records here; it does not come to that)
    #
    # What it costs: an acknowledged record may be lost, if broker 1 dies within the millisecond
    # or two before its follower has it. And it is no cure for the readers: what was written, for
    # up to 11 s, to the 5 partitions that had lost their follower, before the ISR and the
    # metadata said so, is acknowledged and unreadable until broker 1 is back: the high
    # watermark stands while the ISR is below min.insync.replicas, whatever acks (KAFKA-15583).
    # No order, either: keyed records cannot be written around.
    #
    # Look at, beside netflix-incident (kafkasim compare netflix-incident netflix-incident-cured):
    # lost.acked and lost.expired; p99 of produce.latency; produce.stall (what was under way to
    # broker 1 waits for the election); produce.availability; and delivery.latency, whose maximum
    # is no better than there.
    #
    # Try: --set producers.publishers.config.metadata.max.age.ms=300000   (the default: a sixth of
    #                                               all records goes where nobody can read it)
    #      --set producers.publishers.config.acks=all   (the partitioner alone does not help, and
    #                                               an asynchronous buffer drops instead)
    #      --set topics.playback.config.min.insync.replicas=1   (readable too)
    scenario: netflix-incident-cured
    description: One broker of six dies, and publishers with acks=1, a partitioner that avoids under-replicated partitions and a bounded asynchronous buffer go on.
    duration: 190 s
    drain: 60 s
    warmup: 5 s
    replications: 8
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 6
      controllers: 1
      racks: 3
      hardware: container

    topics:
      - name: playback
        partitions: 30                     # each pair of brokers, in both orders
        replication_factor: 2
        assignment: [
          [1, 2], [1, 3], [1, 4], [1, 5], [1, 6],
          [2, 1], [2, 3], [2, 4], [2, 5], [2, 6],
          [3, 1], [3, 2], [3, 4], [3, 5], [3, 6],
          [4, 1], [4, 2], [4, 3], [4, 5], [4, 6],
          [5, 1], [5, 2], [5, 3], [5, 4], [5, 6],
          [6, 1], [6, 2], [6, 3], [6, 4], [6, 5],
        ]
        config: {min.insync.replicas: 2}

    producers:
      - name: publishers
        topic: playback
        instances: 2
        rate: 400/s
        record_size: 8 KiB
        client: java
        partitioner: avoid_under_replicated
        config: {acks: 1, buffer.memory: 8388608, max.block.ms: 0, metadata.max.age.ms: 1000}

    consumers:
      - group: viewing-history
        topics: [playback]
        members: 3
        protocol: cooperative
        processing: {time: 0.5 ms, distribution: exponential}
        client: java
        config: {auto.offset.reset: earliest}

    faults:
      - {at: 10 s, kind: broker_crash, target: broker 1, duration: 150 s}

    objectives:
      # netflix-incident fails both.
      - max(records.lost.expired) < 10
      - max(produce.stall) < 15 s

    expect:
      # What broker 1 acknowledged in its last millisecond or two: a sixth of 400/s, so a record
      # or two, and of each publisher a request at the very most.
      - max(records.lost.acked) < 10
      # Nothing waits long enough to be given up or to fill a buffer.
      - records.lost.expired == 0
      - records.lost.buffer == 0
      # linger.ms = 5 ms and a round trip; at the most one record in some thousand was under way
      # to broker 1.
      - p99(produce.latency) < 50 ms
      # That one waits for the fencing (10.1 s at most) and the client's next look.
      - max(produce.stall) < 12 s
      # 5 of 30 partitions without a leader for 10.1 s at most, of 185 s: 0.9 %.
      - produce.availability > 0.98
      # The readers' price: a sixth of 400/s for 8 to 11 s, about 1 % of all records, is read when
      # broker 1 is back after 150 s.
      - p95(delivery.latency) < 1 s
      - max(delivery.latency) > 140 s

- scenario: retention-outage
  source: scenarios/durability/retention-outage.yaml
  guarantees:
  - "playback → events: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "playback → events: 1 rack may be lost for good, and every acknowledged record is still there"
  - "playback → events: writes go on while 1 broker is down"
  - "playback → events: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "playback → events: no machine's memory has the only copy of an acknowledged record"
  - "topic events: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer playback: no retry writes a record twice"
  - "producer playback: records keep their order in a partition, whatever is sent again"
  - "group recommendations: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group recommendations: a partition without a committed offset is read from its beginning"
  - "topic events: records are retained for 20 s"
  figures:
    records.generated: "24,084"
    records.lost.retention: "7,846"
    durability.acked: "100 %"
    durability.end_to_end: "67.42 %"
    produce.availability: "100 %"
    produce.stall: "16.32 ms"
    produce.latency p99: "7.91 ms"
    delivery.latency p99: "25.54 s"
    lag.time max: "29.93 s"
    lag.drain: "1.8 s"
    consumers.time: "70.18 member-s"
  text: |
    # Question: What is lost though no broker fails?
    #
    # The readers are away for longer than the log is kept: what was never read is deleted.
    #
    # What happens: both members of the group die at 15 s and are back at 60 s (a bad release, a
    # database that was down). Meanwhile the log goes on, and retention.ms is 20 s here (a week
    # by default; a day, or some GB of retention.bytes, where disks are dear). Kafka deletes
    # whole segments, the newest record of which is older than that, when the broker's task looks
    # (log.retention.check.interval.ms: 5 s here, 5 min by default). It does not ask whether
    # anybody has read them. The group's committed offset lies before the log's start then:
    # OFFSET_OUT_OF_RANGE, and auto.offset.reset decides: earliest skips to what is left, latest
    # skips that too, none stops the application (kafka.md A.4, C.3).
    #
    # Look at: records.lost.retention. No error anywhere, no replica missing, durability.acked is
    # 100 %; durability.end_to_end has it. lag.time stops growing when the deleting begins, for
    # it is the age of the oldest record that is still there: a lag that is stable at
    # retention.ms and a little is the alarm. lag.records goes on and counts the deleted.
    #
    # Try: --set topics.events.config.retention.ms=60000    (longer than the outage: nothing lost)
    #      --set consumers.recommendations.config.auto.offset.reset=latest   (and loses the rest)
    #      --set topics.events.config.segment.ms=60000      (coarse segments live longer)
    scenario: retention-outage
    description: Consumers are down for longer than the retention time; records are deleted before anybody has read them.
    duration: 80 s
    drain: 30 s
    warmup: 5 s
    replications: 12
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 1
      racks: 3
      hardware: container
      config: {log.retention.check.interval.ms: 5000}

    topics:
      - name: events
        partitions: 6
        replication_factor: 3
        config: {min.insync.replicas: 2, retention.ms: 20000, segment.ms: 5000}

    producers:
      - name: playback
        topic: events
        instances: 2
        rate: 300/s
        record_size: 1 KiB
        client: java

    consumers:
      - group: recommendations
        topics: [events]
        members: 2
        protocol: cooperative
        processing: {time: 0.5 ms, distribution: exponential}
        client: java
        config: {session.timeout.ms: 10000, auto.offset.reset: earliest}

    faults:
      - {at: 15 s, kind: consumer_crash, target: member 1 of recommendations, duration: 45 s}
      - {at: 15 s, kind: consumer_crash, target: member 2 of recommendations, duration: 45 s}

    objectives:
      # Fails: records are deleted before anybody has read them.
      - records.lost.retention == 0

    expect:
      # The readers ask at 63 s: back at 60 s, and 3 s for which the coordinator waits for others
      # in an empty group (group.initial.rebalance.delay.ms). The oldest record left is then at
      # least 20 s old, and at most 5 s of segment and 5 s until the next look older: it is from
      # between 33 s and 43 s. Everything from 15 s on before that is gone: 18 s x 300/s at least,
      # less 4 standard deviations.
      - min(records.lost.retention) > 5100
      # While they read what is left, 2.5 s long, the next look may come: 30.5 s x 300/s at most,
      # and 4 standard deviations.
      - max(records.lost.retention) < 9550
      # The log did what it was told: nothing that was acknowledged has gone otherwise.
      - records.lost.acked == 0
      - records.lost.skipped == 0
      # What is left is caught up with: 30 s of 150/s a member at 2,000/s.
      - records.in_flight_at_end == 0

- scenario: standby-over-a-year
  source: scenarios/durability/standby-over-a-year.yaml
  guarantees:
  - "payments → main:payments, payments → standby:payments: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "payments → main:payments, payments → standby:payments: 1 rack may be lost for good, and every acknowledged record is still there"
  - "payments → main:payments, payments → standby:payments: writes go on while 1 broker is down"
  - "payments → main:payments, payments → standby:payments: writes go on while 1 rack is down"
  - "payments → main:payments, payments → standby:payments: no machine's memory has the only copy of an acknowledged record"
  - "topic main:payments, topic standby:payments: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer payments: no retry writes a record twice"
  - "producer payments: records keep their order in a partition, whatever is sent again"
  - "group ledger, group ledger-standby: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group ledger, group ledger-standby: in a partition without a committed offset, such as a new one, it skips what is there"
  - "topic main:payments, topic standby:payments: records are retained for 7 days"
  figures:
    records.generated: "94,608,000,000"
    records.lost.buffer: "33,150"
    records.lost.expired: "1,982"
    durability.acked: "100 %"
    durability.end_to_end: "99.999963 %"
    produce.availability: "99.99958 %"
    produce.stall: "11.15 min"
    consumers.time: "756,864,000 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # The payments of critical-data-with-a-standby over a year: the first cluster fails as machines in a
    # cloud do, and after 30 s without an acknowledgement producers write to the second one.
    #
    # What happens
    #   * With acks=all no payment that was acknowledged is lost.
    #   * Some six nines of what is offered arrive. The rest is dropped when a bad roll-out stops two
    #     brokers: partitions that both of them have take no writes, and buffers fill.
    #
    # Try
    #   * --set producers.payments.standby.after=50min   (as if there were none)
    scenario: standby-over-a-year
    description: A year of payments with a standby cluster, with the usual failures of the first one.
    duration: 8760 h
    replications: 200
    seed: 1

    clusters:
      main: {brokers: 6, controllers: 3, racks: 3, hardware: m5.large-gp3}
      standby: {brokers: 3, controllers: 3, racks: 3, hardware: m5.large-gp3}

    topics:
      - {name: payments, cluster: main, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}
      - {name: payments, cluster: standby, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - name: payments
        cluster: main
        topic: payments
        instances: 20
        rate: {shape: diurnal, peak: 5k/s, peak_to_trough: 5, period: 24 h}
        record_size: 1 KiB
        client: java
        config: {acks: all, delivery.timeout.ms: 3600000}
        standby: {topic: payments, after: 30 s, back: 10 min}

    consumers:
      - {group: ledger, cluster: main, topics: [payments], members: 12, processing: {time: 1 ms}, client: java, protocol: cooperative}
      - {group: ledger-standby, cluster: standby, topics: [payments], members: 12, processing: {time: 1 ms}, client: java, protocol: cooperative}

    faults:
      - {fleet: aws_ebs, cluster: main}

    objectives:
      - durability.end_to_end.nines >= 5

    expect:
      # Half a roll-out a year stops two of six brokers for half an hour. At most a fifth of the partitions
      # are on both: 0.5 x 1,800 s x 3,000/s / 5 are 5e5 records of 1e11 a year, if all were dropped.
      - durability.end_to_end.nines >= 5.2

- scenario: two-brokers-lost
  source: scenarios/durability/two-brokers-lost.yaml
  guarantees:
  - "views → views: a record may have 1 replica when it is acknowledged, and is lost with that broker"
  - "orders → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "views → views: a rack that is lost may take acknowledged records with it"
  - "orders → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "orders → orders: writes go on while 1 broker is down"
  - "views → views: writes go on while 2 brokers are down"
  - "orders → orders, views → views: a rack may take the majority of controllers with it: nobody is elected then, and writes stop"
  - "views → views: a machine that loses its power may take acknowledged records: its memory may have the only copy"
  - "orders → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic orders, topic views: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer views: a record that is sent again may be duplicated"
  - "producer orders: no retry writes a record twice"
  - "producer views: a record that is sent again may come behind later ones"
  - "producer orders: records keep their order in a partition, whatever is sent again"
  - "group readers: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group readers: a partition without a committed offset is read from its beginning"
  - "topic orders, topic views: records are retained for 7 days"
  figures:
    records.generated: "35,956"
    durability.acked: "100 %"
    durability.end_to_end: "100 %"
    produce.availability: "75.7 %"
    produce.stall: "23.3 s"
    produce.latency p99: "22.32 s"
    delivery.latency p99: "23.37 s"
    lag.time max: "25.7 s"
    lag.drain: "2.27 s"
    consumers.time: "180.3 member-s"
  text: |
    # Question: How long do writes stall?
    #
    # Two of three brokers are gone, with min.insync.replicas=2: refused, or invisible.
    #
    # What happens: brokers 2 and 3 die together. For 7 to 10 s they are still in the ISR of
    # every partition; then they are fenced, broker 1 leads everything, and the ISR is {1},
    # less than min.insync.replicas. (The controller is a machine of its own. Were it one of
    # three combined nodes, two dead ones would be a lost quorum: no fencing, no ISR change,
    # time-outs instead of errors; kafka.md A.12.)
    #
    #   acks=all   is refused with NOT_ENOUGH_REPLICAS, and nothing is appended. What was
    #              appended before the fencing waits for its own time-out (30 s in Java) or
    #              for a follower (J.7). The client repeats both, so they are late, not lost
    #   acks=1     is acknowledged, and nobody can read it: the high watermark does not move
    #              while the ISR is below min.insync.replicas, whatever acks (KAFKA-15583).
    #              The lag in records, which ends at the high watermark, looks fine
    #
    # What ends it: one follower that is back, has recovered its log after the crash, and has
    # caught up. min.insync.replicas=2 holds as long as that takes.
    #
    # Look at: produce.stall and produce.availability of both topics; under_min_isr.time;
    # delivery.latency{topic=views}, which has what produce.latency{topic=views} hides.
    #
    # Try: --set topics.orders.config.min.insync.replicas=1   (goes on after the fencing, with
    #                                                  one copy of what it promises)
    #      --set faults.1.duration="4 s"               (one that is back soon is enough)
    scenario: two-brokers-lost
    description: Two of three brokers die under min.insync.replicas=2; acks=all is refused until one is back, acks=1 goes on unread.
    duration: 60 s
    drain: 40 s
    warmup: 5 s
    replications: 10
    seed: 1

    cluster:
      kafka: "4.3"
      brokers: 3
      controllers: 1
      racks: 3
      hardware: container

    topics:
      - name: orders
        partitions: 3
        replication_factor: 3
        assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
        config: {min.insync.replicas: 2}
      - name: views
        partitions: 3
        replication_factor: 3
        assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
        config: {min.insync.replicas: 2}

    producers:
      - name: orders
        topic: orders
        instances: 2
        rate: 300/s
        record_size: 1 KiB
        client: java
      - name: views
        topic: views
        instances: 2
        rate: 300/s
        record_size: 1 KiB
        client: java
        config: {acks: 1}

    consumers:
      - group: readers
        topics: [orders, views]
        members: 3
        protocol: cooperative
        processing: {time: 0.5 ms, distribution: exponential}
        client: java
        config: {auto.offset.reset: earliest}

    faults:
      - {at: 12 s, kind: broker_crash, target: broker 2, duration: 20 s}
      - {at: 12 s, kind: broker_crash, target: broker 3, duration: 25 s}

    objectives:
      - records.lost.acked{producer=orders} == 0
      # Fails: orders waits until one of the two brokers is back.
      - max(produce.stall) < 15 s

    expect:
      # What acks=all has acknowledged is on all three, and one of them lives.
      - records.lost.acked{producer=orders} == 0
      - records.duplicated.produced{producer=orders} == 0
      # At acks=1 what broker 2 or 3 acknowledged in its last millisecond or two: a request of
      # either instance for either broker, with some records each.
      - max(records.lost.acked{producer=views}) < 30
      # Patience is 2 min, and 32 MiB of buffer hold 200 times 150 records/s of 1 KiB: nothing
      # is given up.
      - records.lost.expired == 0
      - records.lost.buffer == 0
      - elections.unclean == 0
      # acks=all waits for 20 s, for the start of a process and its way into the ISR.
      - min(produce.stall{topic=orders}) > 21 s
      - max(produce.stall{topic=orders}) < 34 s
      # acks=1 only for the fencing (10.1 s at most) and the client's next look.
      - min(produce.stall{topic=views}) > 6.8 s
      - max(produce.stall{topic=views}) < 12 s
      # But its records are read as late as those of acks=all.
      - max(delivery.latency{topic=views}) > 21 s

- scenario: viewing-history-year
  source: scenarios/durability/viewing-history-year.yaml
  guarantees:
  - "playback → playback: a record may have 1 replica when it is acknowledged, and is lost with that broker"
  - "playback → playback: a rack that is lost may take acknowledged records with it"
  - "playback → playback: writes go on while 2 brokers are down"
  - "playback → playback: writes go on while 1 rack is down"
  - "playback → playback: a machine that loses its power may take acknowledged records: its memory may have the only copy"
  - "topic playback: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer playback: a record that is sent again may be duplicated"
  - "producer playback: a record that is sent again may come behind later ones"
  - "group viewing-history: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group viewing-history: in a partition without a committed offset, such as a new one, it skips what is there"
  - "topic playback: records are retained for 7 days"
  figures:
    records.generated: "18,921,600,000,000"
    records.lost.acked: "603,896"
    records.lost.expired: "753.4"
    durability.acked: "99.9999968 %"
    durability.end_to_end: "99.9999968 %"
    produce.availability: "99.999916 %"
    produce.stall: "31.36 s"
    consumers.time: "15,137,280,453 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # A viewing-history service as Netflix told of it (S. Podila, QCon Plus 2021): a million records a
    # second in the evening, producers that wait for the leader only and write around partitions
    # that lack copies, a buffer that never blocks the caller. Its machines fail as machines in a
    # cloud do (docs/failure-rates.md).
    #
    # What happens
    #   * Some 7 nines are kept. Two things lose nearly all that is lost: a broker that freezes,
    #     is replaced as leader and goes on to acknowledge when it wakes; and planned restarts,
    #     each of which loses what the old leader took last, 576 times a year.
    #   * Machines and disks that die hardly matter: that is some records each time.
    #   * Nobody notices. Producers count what they could not send, and that is next to nothing.
    #
    # The talk asks for four to five nines. For this cluster to have only five, everything that fails
    # would have to fail some 300 times as often. What is left out here costs more: bugs of
    # applications, and settings that somebody gets wrong.
    #
    # Look at
    #   * what it is made of (--full), and the lines for low and high rates of failures.
    #
    # Try
    #   * --set producers.playback.config.acks=all   (nothing acknowledged is lost, and some sends fail)
    #   * --set faults.0.rates=high
    scenario: viewing-history-year
    description: A year of a viewing-history service as Netflix told of it, with acks=1. Frozen brokers and planned restarts lose what is lost.
    duration: 8760 h
    replications: 200
    seed: 1

    cluster: {kafka: "4.3", brokers: 24, controllers: 3, racks: 3, hardware: i3en.2xlarge}

    topics:
      - {name: playback, partitions: 960, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - name: playback
        topic: playback
        instances: 400
        rate: {shape: diurnal, peak: 1M/s, peak_to_trough: 5, period: 24 h}
        record_size: 1 KiB
        client: java
        partitioner: avoid_under_replicated
        config: {acks: 1, max.block.ms: 0}

    consumers:
      - {group: viewing-history, topics: [playback], members: 480, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

    faults:
      - {fleet: aws_nvme, rates: likely}

    objectives:
      # What the talk asks for.
      - durability.acked.nines >= 4
      - durability.end_to_end.nines >= 4

    expect:
      # A freeze or a restart loses what some partitions get in less than a second, of 24 brokers'
      # 960: 1e3 to 1e5 records. 12 freezes and 576 restarts are 1e5 to 1e7 of 1.9e13 a year.
      - durability.acked.nines >= 6
      - durability.acked.nines <= 8.5

- scenario: viewing-history-year-acks-all
  source: scenarios/durability/viewing-history-year-acks-all.yaml
  guarantees:
  - "playback → playback: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "playback → playback: 1 rack may be lost for good, and every acknowledged record is still there"
  - "playback → playback: writes go on while 1 broker is down"
  - "playback → playback: writes go on while 1 rack is down"
  - "playback → playback: no machine's memory has the only copy of an acknowledged record"
  - "topic playback: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer playback: no retry writes a record twice"
  - "producer playback: records keep their order in a partition, whatever is sent again"
  - "group viewing-history: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group viewing-history: in a partition without a committed offset, such as a new one, it skips what is there"
  - "topic playback: records are retained for 7 days"
  figures:
    records.generated: "18,921,600,000,000"
    records.lost.buffer: "75,279"
    records.lost.expired: "27,821"
    durability.acked: "100 %"
    durability.end_to_end: "99.99999946 %"
    produce.availability: "99.99928 %"
    produce.stall: "59.51 s"
    consumers.time: "15,137,280,000 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # viewing-history-year with producers that wait for all copies.
    #
    # What happens
    #   * No acknowledged record is lost, as long as nobody destroys all copies by mistake.
    #   * About eight nines of the offered records arrive. Every other year a roll-out goes wrong
    #     and stops two brokers for half an hour. The partitions that they share reject writes.
    #     The partitioner avoids them within seconds, and only the records already queued expire.
    #   * When a zone goes down, most writes wait until its brokers are fenced. The buffers fill
    #     and the rest is dropped, because the caller must not block (max.block.ms=0).
    #   * Producers see all of these losses as failed sends.
    #
    # So acks=all replaces silent losses with visible ones. They stay small only because the records
    # have no key and can go to another partition.
    #
    # Look at
    #   * durability.acked.nines beside durability.end_to_end.nines; what it is made of (--full).
    #
    # Try
    #   * kafkasim compare viewing-history-year viewing-history-year-acks-all
    #   * --set producers.playback.partitioner=default   (records also go to partitions that lack replicas)
    #   * --set topics.playback.config.min.insync.replicas=1   (writes go on with one copy)
    scenario: viewing-history-year-acks-all
    description: The same year with acks=all. Nothing acknowledged is lost, and producers write around partitions that lack replicas.
    duration: 8760 h
    replications: 200
    seed: 1

    cluster: {kafka: "4.3", brokers: 24, controllers: 3, racks: 3, hardware: i3en.2xlarge}

    topics:
      - {name: playback, partitions: 960, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - name: playback
        topic: playback
        instances: 400
        rate: {shape: diurnal, peak: 1M/s, peak_to_trough: 5, period: 24 h}
        record_size: 1 KiB
        client: java
        partitioner: avoid_under_replicated
        config: {acks: all, max.block.ms: 0}

    consumers:
      - {group: viewing-history, topics: [playback], members: 480, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

    faults:
      - {fleet: aws_nvme, rates: likely}

    objectives:
      - durability.acked.nines >= 4
      - durability.end_to_end.nines >= 4

    expect:
      # What is acknowledged is on two copies at least; three are destroyed at once in one of 300 years.
      - durability.acked.nines >= 8
      # Half a roll-out a year stops two brokers, which share a hundredth of the partitions on average.
      # Until the partitioner avoids them, 10 s of 6,000 records/s expire: 3e4 a year, or half of that at
      # night. At most 0.09 zone outages a year drop all records for 30 s at 1M/s: 3e6. Of 1.9e13 records
      # that is 6.8 to 9.1 nines.
      - durability.end_to_end.nines >= 6.8
      - durability.end_to_end.nines <= 9.1

- scenario: zones-lost-over-years
  source: scenarios/durability/zones-lost-over-years.yaml
  guarantees:
  - "orders → orders: at least 2 replicas when a record is acknowledged, so that 1 broker may be lost for good"
  - "orders → orders: 1 rack may be lost for good, and every acknowledged record is still there"
  - "orders → orders: writes go on while 1 broker is down"
  - "orders → orders: writes go on while 1 rack is down"
  - "orders → orders: no machine's memory has the only copy of an acknowledged record"
  - "topic orders: while one replica has not crashed, nobody is elected who lacks committed records"
  - "producer orders: no retry writes a record twice"
  - "producer orders: records keep their order in a partition, whatever is sent again"
  - "group billing: when a member dies what it has done since the last commit, up to 5 s, is done again, and nothing is skipped"
  - "group billing: in a partition without a committed offset, such as a new one, it skips what is there"
  - "topic orders: records are retained for 7 days"
  figures:
    records.generated: "3,784,320,000,000"
    durability.acked: "100 %"
    durability.end_to_end: "100 %"
    produce.availability: "99.9999987 %"
    produce.stall: "13.5 s"
    consumers.time: "5,676,480,000 member-s"
  text: |
    # Question: How many nines does a year have?
    #
    # Zones of a cloud go out once in 33 years, for hours, with half of their machines; some of these
    # never come back (docs/failure-rates.md). Ten years of that, and of nothing else.
    #
    # What happens
    #   * With a copy in each of three zones and min.insync.replicas=2 writes go on, after the seconds
    #     that the next leaders take.
    #   * All three zones would have to be out at the same time to lose a record.
    #
    # Look at
    #   * produce.availability: what an average partition waits for in ten years.
    #
    # Try
    #   * --set cluster.racks=1   (all copies may stand in the zone that is out)
    #   * --set topics.orders.config.min.insync.replicas=3   (writes wait for hours)
    scenario: zones-lost-over-years
    description: Ten years in which zones go out, some of their machines for good. Three zones keep every record.
    duration: 87600 h
    replications: 200
    seed: 1

    cluster: {kafka: "4.3", brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}

    topics:
      - {name: orders, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2}}

    producers:
      - name: orders
        topic: orders
        instances: 10
        rate: {shape: diurnal, peak: 20k/s, peak_to_trough: 5, period: 24 h}
        record_size: 1 KiB
        client: java
        config: {acks: all, delivery.timeout.ms: 600000}

    consumers:
      - {group: billing, topics: [orders], members: 18, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

    faults:
      - {process: exponential, mtbf: 290000 h, each: rack, kind: machine_loss, together: 50 %, emptied: 1 %, duration: {lognormal: {median: 4.7 h, p99: 24 h}}}

    objectives:
      - durability.acked.nines >= 9
      - produce.availability >= 99.999 %

    expect:
      - records.lost.acked == 0
      - durability.acked.nines >= 11
      # 3 zones x 87,600 h / 290,000 h: 0.9 outages, each of which leaves two of three copies.
      - produce.availability >= 99.9999 %
complete: true
