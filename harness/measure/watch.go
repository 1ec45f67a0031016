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
	// watchInterval is how often each broker is asked for its high watermarks, and
	// watchLead how long before the lag is sampled: so that the answer is known then,
	// and little older.
	watchInterval = ledger.Tick
	watchLead     = 5 * time.Millisecond
	// watchTimeout is how long an answer is waited for.
	watchTimeout = 300 * time.Millisecond
	// usageInterval is how often the nodes' counters are read.
	usageInterval = time.Second
	// clockInterval is how often the two clocks are compared.
	clockInterval = 250 * time.Millisecond
)

// A watcher looks at a running cluster: high watermarks, what the nodes have
// moved and used, and whether the wall clock runs evenly.
type watcher struct {
	spec    *scenario.Spec
	cluster *cluster.Cluster

	mutex      sync.Mutex
	watermarks []ledger.Watermark
	newest     map[ledger.Partition]ledger.Watermark
	usage      []ledger.UsageSample
	clocks     []ledger.ClockSample
	running    bug.WaitGroup
	stop       context.CancelFunc
}

// watch begins to look until end is called. Zero is the scenario's time 0.
func watch(ctx context.Context, spec *scenario.Spec, c *cluster.Cluster, zero time.Time) (*watcher, error) {
	ctx, stop := context.WithCancel(ctx)
	w := &watcher{spec: spec, cluster: c, stop: stop, newest: map[ledger.Partition]ledger.Watermark{}}
	for i, address := range c.Bootstrap() {
		client, err := kgo.NewClient(
			kgo.SeedBrokers(address), kgo.ClientID("kafkasim-watch"),
			kgo.RequestTimeoutOverhead(time.Second), kgo.DialTimeout(watchTimeout),
			kgo.RetryBackoffFn(func(int) time.Duration { return watchInterval }), kgo.RequestRetries(0),
		)
		if err != nil {
			stop()
			return nil, err
		}
		w.running.Go(func() {
			defer client.Close()
			w.watchBroker(ctx, client, spec.Clusters[0].Brokers[i].ID, zero)
		})
	}
	w.running.Go(func() { w.watchUsage(ctx) })
	w.running.Go(func() { w.watchClock(ctx) })
	return w, nil
}

// end stops looking.
func (w *watcher) end() {
	w.stop()
	w.running.Wait()
}

// Who asks for the latest offset decides what it is (ReplicaManager.fetchOffset): a consumer is told the
// high watermark, and ListOffsetsRequest.DEBUGGING_REPLICA_ID the end of the log.
const (
	highWatermarks = -1
	logEnds        = -2
)

// latestOffsets asks for one of these of every partition, and numbers the topics by name.
func latestOffsets(spec *scenario.Spec, which int32) (*kmsg.ListOffsetsRequest, map[string]uint16) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.ReplicaID = which
	names := map[string]uint16{}
	for t := range spec.Topics {
		names[spec.Topics[t].Name] = uint16(t)
		topic := kmsg.NewListOffsetsRequestTopic()
		topic.Topic = spec.Topics[t].Name
		for p := range spec.Topics[t].Partitions {
			partition := kmsg.NewListOffsetsRequestTopicPartition()
			partition.Partition, partition.Timestamp, partition.CurrentLeaderEpoch = int32(p), -1, -1
			topic.Partitions = append(topic.Partitions, partition)
		}
		request.Topics = append(request.Topics, topic)
	}
	return request, names
}

// watchBroker asks one broker for the high watermarks of every partition that it leads.
func (w *watcher) watchBroker(ctx context.Context, client *kgo.Client, id int, zero time.Time) {
	request, names := latestOffsets(w.spec, highWatermarks)
	for {
		since := time.Since(zero.Add(-watchLead))
		if !fault.SleepUntil(ctx, time.Now().Add(watchInterval-(since%watchInterval+watchInterval)%watchInterval)) {
			return
		}
		asked := time.Now()
		asking, cancel := context.WithTimeout(ctx, watchTimeout)
		answer, err := client.SeedBrokers()[0].Request(asking, request)
		cancel()
		if err != nil {
			continue // down, frozen or cut off: there is no high watermark to see
		}
		// The broker looked somewhere in between.
		w.take(answer.(*kmsg.ListOffsetsResponse), names, id, asked.Add(time.Since(asked)/2))
	}
}

// take notes the high watermarks of an answer.
func (w *watcher) take(answer *kmsg.ListOffsetsResponse, names map[string]uint16, id int, now time.Time) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 {
				one := ledger.Watermark{
					At: now, Partition: ledger.Partition{Topic: names[t.Topic], Partition: p.Partition}, HW: p.Offset, Leader: id,
				}
				w.watermarks = append(w.watermarks, one)
				w.newest[one.Partition] = one
			}
		}
	}
}

// latest is a partition's newest high watermark, and whether it is fresh enough to
// say that a leader serves.
func (w *watcher) latest(at ledger.Partition) (hw int64, fresh bool) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	one := w.newest[at]
	return one.HW, time.Since(one.At) < freshness
}

// watchUsage reads every node's counters once a second.
func (w *watcher) watchUsage(ctx context.Context) {
	ticker := time.NewTicker(usageInterval)
	defer ticker.Stop()
	for {
		for _, n := range w.cluster.Nodes() {
			u, err := n.Usage(ctx)
			if err != nil {
				continue // its process is down: it moves nothing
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

// watchClock compares the wall clock, which all entries bear, to the monotonic
// one.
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
		busy, others := processorsInUse()
		w.mutex.Lock()
		w.clocks = append(w.clocks, ledger.ClockSample{Wall: now.Round(0), Monotonic: now.Sub(begin), Busy: busy, Others: others})
		w.mutex.Unlock()
	}
}

// processorsInUse is how much processor time anybody has had since the machine's start,
// and how much of it others than this run, as far as that can be told: processes of low
// priority, of which none is ours outside of tests, and other machines of the same host.
// Both are 0 on systems without /proc/stat.
//
// Its first line has ticks of 10 ms: user, nice, system, idle, iowait, irq, softirq,
// steal (proc_stat(5)).
func processorsInUse() (busy, others time.Duration) {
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
