package scenariotree

// The limits of the keys that an import can set.
const (
	MaxBrokers     = 10_000 // in all clusters together
	MaxControllers = 15
	MaxClients     = 100_000 // instances per producer, or members per group
	MaxThreads     = 10_000
)
