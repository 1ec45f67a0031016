// Package batch is the request-level model of Kafka clusters. Every producer batch, produce
// request, follower fetch, consumer fetch, poll, commit and heartbeat is an event. Kafka's rules
// come from the state machines in models/kafka, and the hardware model from models/host.
//
// New prepares a scenario, and a Runner runs its replications.
//
// # Parts
//
// A world is the state of one replication. It runs in a single goroutine, keeps its state in flat
// slices indexed by integer IDs, and reuses their memory for the next replication. It consists of
// these parts, which are declared in world.go and listed here with their receivers:
//
//	env       e    topology, event engine, recorder and warnings; embedded in all other parts
//	network   n    processes, machines, and messages in transit
//	cluster   c    metadata, replicas, records, client state and metrics
//	servers   s    brokers and KRaft controllers
//	clients   cl   producers and consumers
//	injector  inj  faults, rolling restarts, reassignments and the operator
//	world     w    owns the other parts, dispatches events, checks invariants, collects results
//
// Each part has pointers to the parts listed before it, so an expression such as s.net.messages[id]
// shows which part it accesses. The few calls in the other direction go through two interfaces,
// messageHandler and clientNotifier.
//
// # Files
//
// The prefix of a file name gives its subject:
//
//	runner      the entry point: runs a replication from start to end
//	world       the parts, their setup, sampling, time series and the report of a replication
//	state       IDs and the state of records, batches, replicas, brokers and producers
//	event       event kinds, the handler of each kind (event_table.go), and message dispatch
//	topology    the clusters, nodes, topics, partitions and clients of a scenario, and their numbering
//	network     messages, connections, link faults, threads, CPU, page cache and GC, and their delays and users
//	cluster     metadata queries, quotas and metrics
//	broker      lifecycle, logs, replication, produce and fetch, groups and transactions
//	controller  each cluster's KRaft quorum and metadata log
//	client      connections and metadata of Java and franz-go clients
//	producer    sending records, drawing those of busy producers as ranges (producer_load.go), outboxes and transactions
//	consumer    fetching, polling, processing, retries and group membership (consumer_group*.go)
//	fault       fault injection
//	standby     producers and groups that move to another cluster, MirrorMaker 2's checkpoints, and RPO and RTO
//	autoscaler  scaling of consumer groups
//	operator    the Kubernetes operator that restarts brokers
//	invariants  conditions that must hold in every run; violation.go reports a failed one
//	merge       merging of old batches, and unpacking them for a reader
//	lineage     the identity of records across their copies, and the duplicates that groups process
//	ledger      the final outcome of every record, on each of its routes
//	ways        how records come to be lost or duplicated
//	lean        when a run may skip the brokers' NICs and threads
//	meter       optional measurements per partition and of records in flight
//	wait        the stages and meters that all accounting of waits shares
//	write       the accounting of the time that writes wait; write_waits.go describes the method
//	            (consumer_waits.go describes that of consumers, and cluster_*_waits.go collect the results)
//	recorder    the event log for --explain and --trace
//	playback    the scene of a replay
//	estimate    the expected events and memory of a run
//
// Comments cite franz-go by file and function, as in "consumer.go listOrEpoch". Those files are in
// franz-go's pkg/kgo, even where this package has a file of the same name.
//
// # Time
//
// A ten-second prologue without load is simulated before the scenario's time 0: brokers send
// heartbeats, clients connect and groups form. The events of a paused process are deferred until it
// resumes. Each message carries the times at which it left its process and its machine, so a crash
// drops exactly the messages that had not left yet. An idle partition costs nothing, because a
// follower's fetch session lists only the replicas that have updates.
//
// A request causes one event for each thread that handles it (evTakeRequestFromSocket,
// evPassRequestToIOThread, evHandleMessage, evSendResponse), so a CPU core stays free until it is
// needed. Cores dedicated to a broker serve work in FIFO order, so completion times are known
// immediately. When several processes share cores (network_cpu_queue.go), work that finds no idle
// core is queued, and evCPUAvailable gives the next free core to the process that has used the
// least CPU time (host.FairScheduler). Clients compete for those cores if the hardware profile
// colocates them with the brokers. A starting process gets the CPU time that is left over.
//
// Services that use Kafka (package services) run on the same event engine. They pass their records
// to producers, and consumers call them for each record. Their only interface to this package is
// services.Environment.
//
// # Clusters
//
// All clusters of a scenario run in one world, and their brokers and partitions are numbered
// together (topology_clusters.go). Each cluster has its own controllers, internal topics, quotas
// and operator. Every node belongs to one cluster and exchanges messages only within it, except
// that the members of MirrorMaker 2 have their coordinator in the target cluster. A client may run
// in the region of another cluster, and its messages then take the round trip of the link. A client
// that can move to another cluster has further nodes there (topology_standby.go), whose results are
// added to its own.
//
// # Ranges of records
//
// A batch is a list of ranges (state_records.go). A range holds consecutive records of one producer
// instance, which are evenly spaced in time and have been processed by the same groups. It is split
// when a poll, a crash or a skip affects only a part of it, so counts are exact. A latency sketch gets
// a small weighted sample of each range, and a poll draws one processing time for it. Where single
// records matter, ranges have one record (topology_single_records.go).
//
// # Merging
//
// Once a run has many batches and ranges, a periodic pass keeps their number nearly constant (merge.go).
// Batches that retention has deleted, or that never reached a log, are counted by the ledger and freed.
// In the logs, neighboring old batches become a window, which has one merged batch for each producer of
// the scenario, or for each group in __consumer_offsets. A window covers at most 1/32 of its age, so a log's
// entries grow with the logarithm of the run's length. The pass only merges batches that
//
//   - were appended once and acknowledged, and have reached the disk of every replica that holds them,
//   - have the same leader epoch, the same replicas and the same groups that processed them, and
//   - are not referred to by a message, a poll, a group's position or an open transaction.
//
// The offsets at which a log can be truncated therefore stay between batches, and the ledger treats a
// merged batch like any other. A replica that is down, or a group that lags, is one more such boundary,
// and merging continues on both sides of it. Before a fetch reads a window, it is unpacked into batches
// of each producer's mean size, which alternate in the order of their interpolated append times
// (merge_unpack.go). The offset of a timestamp, the end of a segment, and the end of the synced data of a
// replica that has copied merged batches are found in the same way.
//
// Topics whose records are tracked one by one (topology.mustTrackRecords) are not merged, and neither
// is anything in a run with a meter. A recorded run merges exactly like the run that it repeats.
//
// # Metrics
//
// Lag, group size and throughput are sampled every 50 ms. Everything else is counted when it
// happens (cluster_metrics.go). A group that forwards the records it consumes has one producer per
// member, numbered after the scenario's producers (topology_group_producers.go). A record and its
// copies form a family (lineage.go). It has one outcome (ledger_routes.go), and its extra copies
// count where they were created (ledger_copies.go). A group with a retry topic
// likewise has one producer per member, for records whose processing fails
// (consumer_retries.go). Retry topics are numbered after the scenario's topics.
//
// A normal run writes no event log. For --explain and --trace, one replication is run again with a
// recorder, and its fingerprint is compared with that of the first run. Without a recorder, each
// hook costs a nil check. The recorder draws no random numbers, schedules no events and changes
// no state. It takes the outcome of each record from the ledger, so an explanation cannot
// contradict the ledger. The event log keeps every batch and range, up to maxEventLogEntries. The scene
// of a replay is recorded without them, and dates the losses of merged batches (playback_losses.go).
//
// # Lean runs
//
// A caller that needs only losses and long stalls sets scenario.Spec.Lean. Messages then skip the brokers' NICs and
// threads, except where those can decide the outcome (lean.go). All other code is that of a full run, and a lean run is
// charged the work of a full one.
//
// # Busy producers
//
// A busy producer has an event for each batch instead of each record. producer_load.go selects such producers,
// models/kafka/producer/load.go works out how many records a batch can take before anything else happens, and
// workload.RecordStream draws their times and sizes. A change to a client's rules for appending a record needs the
// same change in its runLimit (load_runs.go).
//
// # Adding an event
//
// Append a kind in event.go. Its row in eventDispatchRules (event_table.go) names the process that must be running
// and the handler.
package batch
