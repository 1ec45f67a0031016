// Package standby moves producers to their standby topics while their primary cluster acknowledges nothing.
//
// It reads the producers' buffers, the write stalls of the effects.Log and the record streams. It owns the outages
// of primary clusters, from which the RPO and the RTO follow. Consumer groups later add their observations to each
// PrimaryOutage. Outside itself, the package changes only the active periods of the record streams.
//
// stage.go fails over and back. outages.go finds the outages, and the groups and times that belong to each.
package standby
