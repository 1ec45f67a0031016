package result

// An Overload is a resource of a broker whose regular traffic exceeded its capacity in a run.
type Overload struct {
	Cluster, Broker int    // indexes into Spec.Clusters and that cluster's Brokers
	Resource        string // "cpu", "network" or "disk"
}

// A HardwareGuess reports that a scenario omits its hardware and that the default is the bottleneck.
// The figures then describe the default and not the user's cluster.
type HardwareGuess struct {
	Resource string `json:"resource"` // the saturated resource: "cpu", "network" or "disk"
	// PATH=VALUE override with an instance type that carries the load; "" if none does
	Set   string `json:"set,omitempty"`
	Words string `json:"words"` // sentences on the problem and its correction
}
