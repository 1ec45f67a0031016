package measure

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

const (
	// watermarkPollInterval is how often each broker's high watermarks are requested. Each request
	// is sent watermarkPollLead before lag is sampled, so that the response has arrived by then but
	// is still fresh.
	watermarkPollInterval = ledger.SampleInterval
	watermarkPollLead     = 5 * time.Millisecond
	// watermarkPollTimeout limits the wait for one ListOffsets response.
	watermarkPollTimeout = 300 * time.Millisecond
	// usageInterval is how often the nodes' resource counters are read.
	usageInterval = time.Second
	// clockInterval is how often the wall clock is compared with the monotonic clock.
	clockInterval = 250 * time.Millisecond
)

// A watcher samples a running cluster: high watermarks, the nodes' CPU, disk and network counters,
// and the drift of the wall clock.
type watcher struct {
	spec    *scenario.Spec
	cluster *cluster.Cluster

	mutex            sync.Mutex
	watermarks       []ledger.Watermark
	latestWatermarks map[ledger.Partition]ledger.Watermark
	usage            []ledger.UsageSample
	clocks           []ledger.ClockSample
	goroutines       bug.WaitGroup
	cancel           context.CancelFunc
}

// startWatcher starts sampling the cluster until shutdown is called. loadStart is the scenario's
// time 0.
func startWatcher(ctx context.Context, spec *scenario.Spec, c *cluster.Cluster, loadStart time.Time) (*watcher, error) {
	ctx, stop := context.WithCancel(ctx)
	w := &watcher{spec: spec, cluster: c, cancel: stop, latestWatermarks: map[ledger.Partition]ledger.Watermark{}}
	for i, address := range c.BootstrapServers() {
		client, err := kgo.NewClient(
			kgo.SeedBrokers(address), kgo.ClientID("kafkasim-watch"),
			kgo.RequestTimeoutOverhead(time.Second), kgo.DialTimeout(watermarkPollTimeout),
			kgo.RetryBackoffFn(func(int) time.Duration { return watermarkPollInterval }), kgo.RequestRetries(0),
		)
		if err != nil {
			stop()
			return nil, err
		}
		w.goroutines.Go(func() {
			defer client.Close()
			w.watchBroker(ctx, client, spec.Clusters[0].Brokers[i].ID, loadStart)
		})
	}
	w.goroutines.Go(func() { w.watchUsage(ctx) })
	w.goroutines.Go(func() { w.watchClock(ctx) })
	return w, nil
}

// shutdown stops the sampling and waits for its goroutines to exit.
func (w *watcher) shutdown() {
	w.cancel()
	w.goroutines.Wait()
}

// The replica ID in a ListOffsets request selects what "latest" means (ReplicaManager.fetchOffset):
// a consumer gets the high watermark, and ListOffsetsRequest.DEBUGGING_REPLICA_ID gets the log end
// offset.
const (
	consumerReplicaID  = -1
	debuggingReplicaID = -2
)

// newLatestOffsetsRequest returns a ListOffsets request for the latest offset of every partition,
// and a map from topic name to topic index.
func newLatestOffsetsRequest(spec *scenario.Spec, replicaID int32) (*kmsg.ListOffsetsRequest, map[string]uint16) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.ReplicaID = replicaID
	topicIndexes := map[string]uint16{}
	for t := range spec.Topics {
		topicIndexes[spec.Topics[t].Name] = uint16(t)
		topic := kmsg.NewListOffsetsRequestTopic()
		topic.Topic = spec.Topics[t].Name
		for p := range spec.Topics[t].Partitions {
			partition := kmsg.NewListOffsetsRequestTopicPartition()
			partition.Partition, partition.Timestamp, partition.CurrentLeaderEpoch = int32(p), -1, -1
			topic.Partitions = append(topic.Partitions, partition)
		}
		request.Topics = append(request.Topics, topic)
	}
	return request, topicIndexes
}

// watchBroker polls one broker for the high watermarks of the partitions that it leads.
func (w *watcher) watchBroker(ctx context.Context, client *kgo.Client, id int, loadStart time.Time) {
	request, topicIndexes := newLatestOffsetsRequest(w.spec, consumerReplicaID)
	for {
		since := time.Since(loadStart.Add(-watermarkPollLead))
		if !fault.SleepUntil(ctx, time.Now().Add(watermarkPollInterval-(since%watermarkPollInterval+watermarkPollInterval)%watermarkPollInterval)) {
			return
		}
		sentAt := time.Now()
		requestCtx, cancel := context.WithTimeout(ctx, watermarkPollTimeout)
		response, err := client.SeedBrokers()[0].Request(requestCtx, request)
		cancel()
		if err != nil {
			continue // the broker is down, paused or unreachable
		}
		// Timestamp the sample at the midpoint between request and response.
		w.recordWatermarks(response.(*kmsg.ListOffsetsResponse), topicIndexes, id, sentAt.Add(time.Since(sentAt)/2))
	}
}

// recordWatermarks stores the high watermarks in a ListOffsets response.
func (w *watcher) recordWatermarks(response *kmsg.ListOffsetsResponse, topicIndexes map[string]uint16, id int, now time.Time) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 {
				watermark := ledger.Watermark{
					At: now, Partition: ledger.Partition{Topic: topicIndexes[t.Topic], Partition: p.Partition}, HW: p.Offset, Leader: id,
				}
				w.watermarks = append(w.watermarks, watermark)
				w.latestWatermarks[watermark.Partition] = watermark
			}
		}
	}
}

// latestWatermark returns a partition's most recent high watermark and reports whether it is recent
// enough to show that the leader is serving.
func (w *watcher) latestWatermark(at ledger.Partition) (hw int64, fresh bool) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	watermark := w.latestWatermarks[at]
	return watermark.HW, time.Since(watermark.At) < maxWatermarkAge
}

// watchUsage reads every node's resource counters once per second.
func (w *watcher) watchUsage(ctx context.Context) {
	ticker := time.NewTicker(usageInterval)
	defer ticker.Stop()
	for {
		for _, n := range w.cluster.Nodes() {
			u, err := n.Usage(ctx)
			if err != nil {
				continue // the node is down, so it has no usage
			}
			w.mutex.Lock()
			w.usage = append(w.usage, ledger.UsageSample{
				At: time.Now(), Node: n.ID(), CPU: u.CPU, DiskWritten: u.DiskWritten,
				ClientIn: u.ClientIn, ClientOut: u.ClientOut, InternalIn: u.InternalIn, InternalOut: u.InternalOut,
			})
			w.mutex.Unlock()
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// watchClock samples the wall clock, which timestamps all journal entries, against the monotonic
// clock. It also samples the host's CPU time.
func (w *watcher) watchClock(ctx context.Context) {
	begin := time.Now()
	ticker := time.NewTicker(clockInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		now := time.Now()
		busy, others := readHostCPUTime()
		w.mutex.Lock()
		w.clocks = append(w.clocks, ledger.ClockSample{Wall: now.Round(0), Monotonic: now.Sub(begin), TotalCPU: busy, ExternalCPU: others})
		w.mutex.Unlock()
	}
}

// readHostCPUTime returns the total CPU time used since boot, and the part that is known not to
// belong to this run: niced processes (the harness has none outside tests) and time stolen by other
// virtual machines. Both are 0 on systems without /proc/stat.
//
// The first line of /proc/stat counts ticks of 10 ms: user, nice, system, idle, iowait, irq,
// softirq, steal (proc_stat(5)).
func readHostCPUTime() (busy, others time.Duration) {
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, 0
	}
	var user, nice, system, idle, iowait, irq, softirq, steal int64
	if _, err := fmt.Sscanf(string(text), "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal); err != nil {
		return 0, 0
	}
	const tick = 10 * time.Millisecond
	return time.Duration(user+nice+system+irq+softirq+steal) * tick, time.Duration(nice+steal) * tick
}
