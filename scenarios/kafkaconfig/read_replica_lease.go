package kafkaconfig

import "time"

// FixedReadReplicaLease returns how long the library's consumer stays with a read replica, or 0 if that is its
// metadata.max.age.ms. Group.ReadReplicaLease in package scenario cites the sources.
func (l ClientLibrary) FixedReadReplicaLease() time.Duration {
	switch l { //nolint:exhaustive // the other libraries follow the Java client
	case Librdkafka:
		return 5 * time.Minute
	case FranzGo:
		return 30 * time.Minute
	}
	return 0
}
