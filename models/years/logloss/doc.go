// Package logloss calculates how often a partition loses records that replication should have protected: its whole log,
// or a tail that no surviving replica has. That takes a failure of every replica, which is too rare to wait for in a
// simulation of clients and requests.
//
//   - failure.go finds the exact rate at which each random fault hits each number of a partition's replicas.
//   - partition.go follows one partition through a sequence of outages, in microseconds. Kafka's controller
//     (models/kafka/controller) makes the elections, so a loss that its rules exclude is exactly 0.
//   - estimate.go integrates that outcome over all sequences, which sampler.go draws and round.go adds up.
//
// The records that a leader with acks=1 has not yet replicated depend on the clients, so models/years samples them.
package logloss
