package cluster

import (
	"context"
	"fmt"
	"time"
)

// The object store is a volume that all nodes share. harness/clients/javaclient/ObjectStore.java uses these
// files in it.
const (
	objectStorePath = "/var/lib/kafkasim-object-store"
	outagesFile     = objectStorePath + "/outages"     // has one byte for each outage in progress
	unthrottledFile = objectStorePath + "/unthrottled" // while it exists, requests take no time
	transfersFile   = objectStorePath + "/transfers"   // has one line for each completed request
)

// setTieredStorageProperties selects the plugins of tiered storage, in place of any that the scenario
// names. Without a tiered topic it disables the feature, which then needs no plugin.
func (l *clusterLayout) setTieredStorageProperties(set func(name, format string, args ...any)) {
	if !l.spec.Config.Tiered.Enabled {
		return
	}
	set("remote.log.storage.system.enable", "%t", l.hasObjectStore)
	set("remote.log.storage.manager.class.name", "kafkasim.ObjectStore")
	set("remote.log.storage.manager.class.path", "/opt/kafka/clients.jar:/opt/kafka/kafka-storage-test.jar")
	set("rsm.config.dir", objectStorePath)
	set("rsm.config.latency.ns", "%d", l.spec.ObjectStore.Latency.Nanoseconds())
	set("rsm.config.bytes.per.second", "%.0f", float64(l.spec.ObjectStore.Throughput))
	set("remote.log.metadata.manager.listener.name", "INTERNAL")
	set("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
	set("rlmm.config.remote.log.metadata.topic.replication.factor", "%d", min(3, len(l.spec.Brokers)))
	// By default a broker skips retention checks for its first 30 s, which can reach into the load.
	set("log.initial.task.delay.ms", "0")
}

// runInObjectStore runs a shell script that has access to the object store, and returns its output.
func (c *Cluster) runInObjectStore(ctx context.Context, script string) ([]byte, error) {
	ctx, cancel := detachedContext(ctx)
	defer cancel()
	out, err := c.nodes[0].execInSidecar(ctx, "sh", "-ec", script)
	if err != nil {
		return nil, fmt.Errorf("cannot access the object store: %w", err)
	}
	return out, nil
}

// StartObjectStoreRun clears the log of transfers, and applies the scenario's latency and throughput.
func (c *Cluster) StartObjectStoreRun(ctx context.Context) error {
	_, err := c.runInObjectStore(ctx, "rm -f "+unthrottledFile+"; : >"+transfersFile)
	return err
}

// FinishObjectStoreRun returns the log of transfers. It lifts the limits on the store's speed, so
// that the topics can be read back even from a store that is too slow for consumers.
func (c *Cluster) FinishObjectStoreRun(ctx context.Context) ([]byte, error) {
	return c.runInObjectStore(ctx, ": >"+unthrottledFile+"; cat "+transfersFile)
}

// BlockObjectStore makes every request to the object store fail until the fault is healed. Outages
// may overlap.
func (c *Cluster) BlockObjectStore(ctx context.Context) (*NetworkFault, error) {
	addOutages := func(ctx context.Context, count int) (time.Time, error) {
		out, err := c.runInObjectStore(ctx,
			fmt.Sprintf("flock %[1]s truncate -s %+[2]d %[1]s; %[3]s", outagesFile, count, printTime))
		if err != nil {
			return time.Time{}, err
		}
		return parsePrintedTime(string(out))
	}
	at, err := addOutages(ctx, 1)
	if err != nil {
		return nil, err
	}
	return &NetworkFault{
		FullyAppliedAt: at,
		removeFault:    func(ctx context.Context) (time.Time, error) { return addOutages(ctx, -1) },
	}, nil
}
