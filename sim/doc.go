// Package sim is a discrete-event simulation engine. It provides simulated time, an event queue,
// and a fingerprint (a hash) of all fired events. It is independent of Kafka.
package sim
