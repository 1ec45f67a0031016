package brokerload

import (
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Requests describes the produce requests of one producer for one topic. An idle broker gets small requests, with the
// records of one linger.ms. On a busy broker they queue up, and then grow to full requests.
type Requests struct {
	instances     float64
	inFlight      float64 // small requests that a connection holds before they grow
	partitions    float64 // of the topic
	lingerSeconds float64
	openRequests  float64 // number of requests that all instances fill at the same time
	smallBatches  float64 // most batches in a small request
	fullBatches   float64 // most batches in a full request
	batchRecords  float64 // records in a full batch
	maxRecords    float64 // most records in a request
	threads       float64 // the smaller of a broker's two thread pools
}

// NewRequests returns the requests of a producer for a topic of cluster c. peak is their highest records/s, or 0 if
// the records do not arrive one by one and independently of the brokers. Such requests can always grow.
func NewRequests(p *scenario.Producer, c *scenario.Cluster, partitions int, peak float64) *Requests {
	rules := clientrules.ProducerOf(p.Client)
	size := max(1, p.RecordSize.Mean)
	compressed := max(1, float64(size)*p.Config.CompressionRatio)
	leaders := float64(min(len(c.Brokers), partitions))
	r := &Requests{
		instances:     float64(max(1, p.Instances)),
		partitions:    float64(partitions),
		lingerSeconds: p.Config.Linger.Seconds(),
		smallBatches:  1,
		fullBatches:   float64(partitions),
		batchRecords:  producer.RecordsPerFullBatch(p.Client, &p.Config, size),
		maxRecords:    max(1, math.Floor(float64(p.Config.MaxRequestSize)/compressed)),
		threads:       float64(min(c.Config.NetworkThreads, c.Config.IOThreads)),
	}
	if rules.OnePartitionPerRequest {
		r.fullBatches = 1
	}
	r.openRequests = r.instances
	if clientrules.FillsBatchPerPartition(p) {
		r.smallBatches = min(r.fullBatches, r.partitions/leaders)
		r.openRequests *= r.partitions / r.smallBatches
	}
	if peak == 0 {
		return r
	}
	const headerBytes = 130 // of a request and its batch
	small := r.Small(peak).Records
	r.inFlight = float64(producer.SocketCapacity(p.Config.SendBuffer)) / (headerBytes + float64(small*compressed))
	if p.Config.Acks != scenario.AcksNone {
		r.inFlight = min(r.inFlight, float64(p.Config.MaxInFlight))
	}
	// Requests cannot grow if those in flight already fill the buffer.
	if rules.ClosesAfterLinger || (p.Config.Acks != scenario.AcksNone && BufferRecords(p) < small*r.inFlight) {
		r.maxRecords = small
	}
	return r
}

// A Request is the mean content of a produce request.
type Request struct{ Records, Batches float64 }

// Small returns a request to an idle broker, at the given records/s of all instances.
func (r *Requests) Small(rate float64) Request {
	records := min(1+float64(rate/r.openRequests*r.lingerSeconds), r.smallBatches*r.batchRecords, r.maxRecords)
	return Request{records, min(records, r.smallBatches)}
}

// Full returns the largest request to the leader of the given fraction of the partitions.
func (r *Requests) Full(fraction float64) Request {
	batches := min(r.fullBatches, max(1, fraction*r.partitions))
	records := min(batches*r.batchRecords, r.maxRecords)
	return Request{records, max(1, records/r.batchRecords)}
}

// ThreadFactor returns the ratio of a broker's cores to those that can handle requests, at least 1. The network
// threads and the I/O threads each do half of that work.
func (r *Requests) ThreadFactor(h *scenario.Hardware) float64 {
	if h.CPUShared {
		return 1
	}
	return max(1, float64(h.Cores)/(2*r.threads))
}

// CPUSeconds returns the CPU time of the request without that of its bytes.
func (r Request) CPUSeconds(h *scenario.Hardware) float64 {
	return h.CPUPerRequest.Seconds() + float64(r.Batches*h.CPUPerPartition.Seconds())
}

// CPUSecondsPerRecord returns each record's share of CPUSeconds.
func (r Request) CPUSecondsPerRecord(h *scenario.Hardware) float64 {
	return r.CPUSeconds(h) / r.Records
}

// RequestsOf returns the requests of a producer that writes a fraction of its records to a topic.
func RequestsOf(spec *scenario.Spec, p *scenario.Producer, topic int, fraction float64) *Requests {
	t := &spec.Topics[topic]
	peak := 0.0
	if p.Arrivals.IsOpenLoop() {
		peak = fraction * p.Rate.PeakWithoutBursts()
	}
	return NewRequests(p, &spec.Clusters[t.Cluster], t.Partitions, peak)
}

// BufferRecords returns how many records fit into one client's buffer. The Java client allocates
// memory in whole batches (BufferPool.java, batch.size) and fills them with compressed records. kgo
// counts uncompressed records.
func BufferRecords(p *scenario.Producer) float64 {
	c := &p.Config
	size := float64(max(1, p.RecordSize.Mean))
	if clientrules.ProducerOf(p.Client).AllocatesBatches && float64(c.BatchSize) > size {
		return math.Floor(float64(c.BufferMemory)/float64(c.BatchSize)) *
			producer.RecordsPerFullBatch(p.Client, c, max(1, p.RecordSize.Mean))
	}
	return min(float64(c.BufferMemory)/size, float64(c.BufferRecords))
}
