// Package setup holds the data from which every stage of the flow model starts: the [Scenario] that all runs
// share, and the [Run] of one replication. It simulates nothing. Its other methods are look-ups that several
// stages need.
//
// # Scenario
//
// [New] derives the producers' clients, the record streams and the order of the groups from a scenario.Spec.
// flow.New then completes the Scenario:
//
//   - It fills PublishingGroups, GroupQuotas, QuotaWarnings, BusyConnectionsByCluster, ProducersLimitedByRequests
//     and ScenarioOmissions.
//   - It adds quotas to Clients, and applies them and the records that services publish to the rates of Clients
//     and Streams.
//   - It configures ServiceModel.
//
// After that the Scenario is read-only, and concurrent runs share it. Model.WithHistory and the repeated passes
// of a run change only copies.
//
// # Run
//
// The stages change three parts of a Run.
//
// Streams start as a copy of the scenario's streams. Package faults adds the discovery of new partitions,
// incidents steers records away from stalled and unhealthy partitions, degradation and overload steer them
// away from slow ones, producers sets the accepted rates and the periods with dropped, rejected or rerouted records,
// standby reroutes records after a failover, and consumers sets the streams that groups forward.
//
// Cluster holds the history of replicas, leaders and topics. Package faults records the changes of topics,
// catchup the reassignments and incidents the interim leaders. It shows that history at one time, its cursor,
// which also determines the topic settings in Spec and the partition shares of Streams. Packages faults, load,
// uploads, disks, catchup, incidents, degradation, overload, producers, results and scraping move the cursor and do
// not restore it. [Run.TopicAt] and [Run.SpecAt] do not depend on it.
//
// Any stage may add warnings with [Run.Warn].
//
// # Files
//
// scenario.go and run.go declare the two types. clients.go, route.go and forward.go build the clients and streams
// of producers and of forwarding groups. groups.go, aborts.go, locations.go and storage.go hold the look-ups for
// consumer groups, aborted transactions, racks and hosts, and logs. resolution.go has the shared step sizes.
package setup
