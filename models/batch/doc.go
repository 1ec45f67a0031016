// Package batch is the request-level model of a Kafka cluster. Every producer batch, produce
// request, follower fetch, consumer fetch, poll, commit and heartbeat is an event. Kafka's rules
// come from the state machines in models/kafka, and the hardware model from models/host.
//
// New prepares a scenario, and a Runner runs its replications.
//
// # Parts
//
// A world is the state of one replication. It runs in a single goroutine, keeps its state in
// flat slices indexed by integer IDs, and reuses their memory for the next replication. It
// consists of these parts, which are declared in world.go and listed here with their receivers:
//
//	env       e    topology, event engine, recorder and warnings; embedded in all other parts
//	network   n    processes, machines, and messages in transit
//	cluster   c    metadata, replicas, records, client state and metrics
//	servers   s    brokers and KRaft controllers
//	clients   cl   producers and consumers
//	injector  inj  faults, rolling restarts, reassignments and the operator
//	world     w    owns the other parts, dispatches events, checks invariants, collects results
//
// Each part has pointers to the parts listed before it, so an expression such as
// s.net.messages[id] shows which part it accesses. The few calls in the other direction go
// through two interfaces, messageHandler and clientNotifier.
//
// # Files
//
// The prefix of a file name gives its subject:
//
//	runner       the entry point: runs a replication from start to end
//	world        the parts, their setup, sampling, time series and the report of a replication
//	state        IDs and the state of records, batches, replicas, brokers and producers
//	event        event kinds, the handler of each kind (event_table.go), and message dispatch
//	topology     the nodes, topics, partitions and clients of a scenario, and their numbering
//	network      messages, connections, link faults, threads, CPU, page cache and GC
//	cluster      metadata queries, quotas and metrics
//	broker       lifecycle, logs, replication, produce and fetch, groups and transactions
//	controller   the KRaft quorum and the metadata log
//	client       connections and metadata of Java and franz-go clients
//	producer     sending records, and transactions
//	consumer     fetching, polling, processing, retries and group membership (consumer_group*.go)
//	fault        fault injection
//	autoscaler   scaling of consumer groups
//	operator     the Kubernetes operator that restarts brokers
//	invariants   conditions that must hold in every run; violation.go reports a failed one
//	ledger       the final outcome of every record
//	meter        optional measurements per partition and of records in flight
//	recorder     the event log for --explain and --trace
//	estimate     the expected events and memory of a run
//
// Comments cite franz-go by file and function, as in "consumer.go listOrEpoch". Those files are
// in franz-go's pkg/kgo, even where this package has a file of the same name.
//
// # Time
//
// Ten seconds are simulated before the scenario's time 0 (prologue): brokers send heartbeats,
// clients connect, groups form, without load. A process that is paused gets its events when it
// resumes. A message knows when it left its process and its machine, so that a crash drops
// exactly what had not left. A partition without news costs nothing: followers' fetch sessions
// are lists of replicas that have some.
//
// A request is an event at each thread that takes it (evReceive, evWork, evProcess,
// evRespond), so that a processor is free until somebody needs it. A broker's own processors
// serve in order, and say at once when something will be done. Where several processes share
// them (network_cpu_queue.go), work that finds no idle processor waits, and evTurn gives the next
// free one to the process that has used least (host.Shares). Clients take part in that where the
// profile has them beside the brokers. A starting process gets what all of them leave.
//
// Services around Kafka (package services) run within the same events. They give their records to producers, and members
// wait for them with each record; services.Outside is all that they know of that.
//
// # Counting
//
// Lag, members and bytes are sampled every 50 ms; all else is counted where it happens
// (cluster_metrics.go). A group that forwards what it reads has a producer for each member,
// behind those of the scenario (topology_writers.go); a record and its copies have one end in the
// ledger (ledger_forwarded.go). So does a group with a retry topic, which the plan adds to the
// scenario's, for records whose processing fails (consumer_retries.go).
//
// A run is never written down while it runs. For --explain and --trace one replication is run
// again with a recorder, and its fingerprint compared with the first one's. Without a recorder
// each place that tells it something is a look at a nil pointer. The recorder draws, schedules
// and changes nothing; how each record ended comes from the ledger, so that no explanation can
// contradict it.
package batch
