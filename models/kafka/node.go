package kafka

import "github.com/kafkasim/kafkasim/sim"

// A NodeConnectionState is the state of a Java client's connection to one broker, as needed by
// LeastLoadedNode.
type NodeConnectionState struct {
	Ready      bool // the connection is open and can take another request
	Connecting bool // the connection is being established
	// true if the broker is at the in-flight request limit, in reconnect backoff, or not in the metadata
	Unavailable        bool
	InFlightRequests   int      // requests awaiting a response
	LastConnectAttempt sim.Time // time of the last connection attempt or disconnect
}

// LeastLoadedNode picks the broker to which a Java client sends a request that any broker can
// serve. It prefers the ready connection with the fewest requests in flight, then a connection
// being established, then the broker with the oldest connection attempt. It scans all n nodes
// starting at index first, and returns -1 if none is usable (NetworkClient.leastLoadedNode).
func LeastLoadedNode(n, first int, node func(i int) NodeConnectionState) int {
	ready := -1
	connecting := -1
	idle := -1
	var fewestInFlight int
	var oldestAttempt sim.Time
	for k := range n {
		i := (first + k) % n
		switch v := node(i); {
		case v.Ready:
			if ready < 0 || v.InFlightRequests < fewestInFlight {
				ready = i
				fewestInFlight = v.InFlightRequests
			}
		case v.Connecting:
			connecting = i
		case !v.Unavailable:
			if idle < 0 || v.LastConnectAttempt < oldestAttempt {
				idle = i
				oldestAttempt = v.LastConnectAttempt
			}
		}
	}
	switch {
	case ready >= 0:
		return ready
	case connecting >= 0:
		return connecting
	}
	return idle
}
