// Package host models the machine under a broker or a client as a set of shared resources: CPU
// cores (ServerPool), network links (Link) and disks with a write-back page cache (Disk). Machines
// combines them for the brokers of a cluster.
//
// Each resource is a small flat value that allocates nothing and schedules no events. A request for
// work immediately returns its completion time, because the work ahead of it is either known (first
// come, first served) or modelled as a continuous flow (the page cache). Results are exact if
// requests arrive in time order. A late request is served as if it arrived at the time of the
// resource's latest request.
//
// Cores that several processes share are not first come, first served. Whenever such a core becomes
// free, the caller uses FairScheduler to choose the next process.
package host
