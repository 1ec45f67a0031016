// Package flow implements the flow model, which simulates rates instead of individual records and
// therefore covers hours or days very quickly. It tracks volumes (backlogs, buffers, bytes,
// members) and obtains the timing of incidents from the batch model through models/impact.
// ARCHITECTURE.md lists which of Kafka's mechanisms the two models share, and which exist in both.
//
// # Packages
//
// These parts own their state and cannot access a simulation. Their package comments say what they read
// and change.
//
//   - timespan: intervals of simulated time.
//   - classify: tests of a scenario for kinds of faults and clients.
//   - recordstream: the records that one producer writes to one topic, by time and partition.
//   - topology: the replicas and the leader of each partition, and the changes of topics.
//   - quorum: the active controller.
//   - quota: the rate that quotas allow each client.
//   - sendqueue: the records that queue in a producer under write limits and quotas.
//   - backlog: the records that wait for a consumer.
//   - rebalance: the members of a group and their coordinator, run by Kafka's state machines.
//   - retry: the attempts to process a failing record.
//   - limitations: the metrics that are approximate or not computed. limitations.go supplies its input.
//
// # State
//
// The files of this package share three types. A precomputedScenario (model.go) is built once per scenario,
// and a run changes only its own copy. A consumerGroup (group.go) holds the state of one group. A simulation
// (simulation.go) holds everything else of one replication, and any of its methods can change that state.
//
// # Stages
//
// There is no global clock: each stage covers the whole run and passes its results to the next stage.
//
// Stage 1 simulates broker faults. broker_fault.go resolves their targets, and incident.go combines
// faults that affect the same replica set. simulation.go samples the impact of each incident on
// each class of partitions. leadership.go tracks which broker leads a partition until the preferred
// leader is restored. controller_quorum.go resolves controller faults, and network_partition.go
// resolves the sides of network partitions. incident_partition.go adds both to the incidents, and
// partition_clients.go handles the clients that are cut off. permanent_outage.go blocks the
// partitions whose high watermark never advances again. deposed_leader.go moves consumers away from an
// isolated leader, and catchup_controller.go delays catch-up while no controller is reachable.
// head_of_line.go stalls the healthy partitions of a blocked connection, and partition_choice.go finds when
// a slow producer first meets a stall. stall_avoidance.go steers records without keys away from stalled
// partitions. arrival_shares.go and backlog_release.go pass the remaining records on to consumers.
//
// degradation.go samples the throughput and latency of a cluster with a slow network, disk or CPU.
// The results become write limits, fetch limits (fetch_limit.go) and replication lag
// (degradation_replication.go). degradation_disk.go finds when a page cache stops absorbing a slow disk.
// degradation_saturation.go takes stalls and duplicates from a longer sample if writes queue up.
//
// Stage 2 simulates producers. producer.go, producer_buffer.go, producer_expiry.go, route.go and
// standby.go compute which records are buffered, dropped, expired or rerouted while partitions are
// unavailable. The remaining records form streams: the records that one producer writes to one topic, by
// time and partition. transactional_producer.go first turns the stalls of single partitions and
// coordinators (transaction_outages.go) into stalls of whole producer instances (transactional_instance.go).
//
// Stage 3 simulates consumer groups (group.go). While all members keep up, a group jumps from one
// event to the next. Otherwise it advances in steps that are short compared with the age of its
// lag. The related files are:
//
//   - poll.go and pause.go: members that process records or are paused.
//   - long_polls.go: polls that delay a rebalance or exceed max.poll.interval.ms.
//   - drawn_arrivals.go: random arrivals, for records that are rare, take long or have no key.
//   - random_queue.go: the lag that random arrivals cause while a group keeps up on average.
//   - group_rolling_restart.go: deployments.
//   - cluster_outage.go: the behavior of members while all brokers are down.
//   - autoscaler.go: the inputs and decisions of a group's autoscaler.
//   - nodes.go: members that wait for a node. Groups that share nodes are simulated together.
//   - coordinator_outage.go: members that a network partition separates from their coordinator.
//   - blocked_commits.go: members that wait for a synchronous commit during a broker fault.
//   - commits.go: the records that members have not committed.
//   - ownership.go, retention.go and state.go: ownership changes, retention and state restoration.
//   - failing_records.go, blocking_retries.go and retry_*.go: records whose processing fails.
//   - share_*.go: share groups, whose members drain the backlog of a partition together.
//     share_collapse.go adds the random backlogs from which a busy group does not recover.
//   - exactly_once.go: commits that stall, and transactions that stay open.
//   - forward.go and mirror.go: groups that forward records, and stop while they cannot write.
//
// Stage 4 computes the results. broker_load.go, series.go, baseline.go and results.go produce the
// broker load, the time series, the baseline latency and lag, and the record counts, in the same
// tally.Counts that the batch model fills.
//
// windows.go estimates window results from a sample of sessions (models/windows), to which it applies
// the stalls, losses and replays of the run. window_history.go records when those happened.
//
// synchronous_producer.go computes the rate of producers that wait for each acknowledgement, and
// oversized.go removes the records that are too large.
//
// Between stages 2 and 3, services.go simulates the services around Kafka
// (models/services/timelapse). Its input is how long writes stall. Its outputs are the records that
// services publish and the speed of the consumers that call them.
//
// catchup.go simulates all replicas that catch up, partition by partition: those of reassignments,
// and those of brokers that return (catchup_restart.go) after log recovery (recovery.go).
// bandwidth.go divides the capacity of machines, fetchers and throttles among these replicas, and
// contention.go adds the resulting client latency. reassignment.go counts the resulting leader changes,
// and disks.go computes log sizes and detects full disks. operator.go runs a cluster's operator inside
// that simulation, on the state that operator_state.go derives from it.
//
// compaction_cleaners.go runs the log cleaners (models/compaction). compaction.go provides the resulting
// sizes and loads, and compaction_consumer.go removes the superseded records from the backlog of a group.
//
// Broker traffic beyond the regular load is an extraBrokerLoad. bandwidth.go creates it for replicas that
// catch up, and cold_reads.go for consumers that have fallen out of the page cache. burst_credit.go
// tracks a machine's burst credits. quota.go applies quotas to producers before any replication begins,
// and quota_consumer.go applies them to groups step by step.
//
// A sendqueue.Limit caps the rate at which brokers accept a stream. write_limit.go runs the send queues
// of the producers under these limits, and group_rate_limit.go slows down
// the groups that forward or read a limited stream. overload.go derives write limits from the
// capacity of the brokers (broker_capacity.go), which overload_shares.go divides among producers.
//
// producer_crash.go removes the records of crashed producers from their rates. topic_history.go
// looks up each topic's settings (config_change.go) and partitions (add_partitions.go,
// group_add_partitions.go) over time. group_switch.go moves a group to the offsets of a mirror.
//
// cross_zone.go places clients in racks and adds up the traffic between racks. read_replica.go stalls
// the consumers that fetch from a failed or lagging follower. busy_connections.go treats a cluster whose
// socket buffers limit its throughput as degraded.
//
// link.go adds the latency and the throughput limits of links between regions, and
// recovery_objectives.go measures the RPO and the RTO of standby clusters.
//
// TestFlowModelAccuracy in package models compares the flow model with the batch model.
package flow
