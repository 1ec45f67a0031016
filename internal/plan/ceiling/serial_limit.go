package ceiling

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	// experimentLoad is the multiple of the ceiling at which experiments run, and minGain the multiple
	// that one must carry to count. minGain is well above Precision and the noise of a trial.
	experimentLoad, minGain = 1.25, 1.12
	// parallelismFactor is prime, because Kafka assigns partitions to brokers and fetchers in turn.
	parallelismFactor = 5
)

// An experiment removes one suspected limit from a scenario.
type experiment struct {
	limit, change string
	apply         func(*scenario.Spec)
}

// findSerialLimit names the connection, thread or partition that limits a cluster with no saturated
// resource. It adds more of each in turn, and returns the first that raises the throughput.
func (s *Search) findSerialLimit(b *bracket) (Limit, error) {
	load := experimentLoad * b.passed
	model := s.modelFor(b.failed)
	fallback := Limit{
		b.failure.limit.Name,
		"No single cause was found: adding connections, threads or partitions alone gains little.",
	}
	for _, e := range s.experimentsFor(&b.failure) {
		spec := s.steadySpec(load)
		spec.Objectives = nil
		e.apply(spec)
		if model == modelname.Batch {
			setTrialDuration(spec)
			spec = mergeRecords(spec)
		}
		o, err := s.trySteadyLoad(spec, load, model)
		if err != nil {
			return Limit{
				b.failure.limit.Name,
				"The search stopped before it found the connection or thread that is responsible.",
			}, err
		}
		// A resource may saturate before the gain is reached, which also shows that the limit is gone.
		if o.hasPassed() || o.carried >= minGain*b.passed || (o.stage != b.failure.stage && o.carried > b.failed) {
			return Limit{
				e.limit,
				"No broker is saturated. With " + e.change + ", the simulated throughput is higher." +
					s.describeBusyBuffers(b.failed),
			}, nil
		}
		if o.stage == noStage {
			fallback = Limit{
				o.limit.Name, "It is nearly saturated, so more connections, threads or partitions gain little.",
			}
		}
	}
	return fallback, nil
}

// describeBusyBuffers returns sentences on the socket buffers that a load fills most, or "" if they
// have plenty of room.
func (s *Search) describeBusyBuffers(load float64) string {
	l := slices.MaxFunc(s.Spec.ConnectionLoads(), func(a, b scenario.ConnectionLoad) int {
		return cmp.Compare(a.Utilization(), b.Utilization())
	})
	settings := s.Spec.DescribeAutotuning(&l)
	if load*l.Utilization() < scenario.SaturatedConnectionUtilization/2 || settings == "" {
		return ""
	}
	return " The socket buffers of " + l.Owner() + " carry at most " + format.ByteRate(l.Limit(), 3) +
		" per connection, so also try " + settings + "."
}

func (s *Search) experimentsFor(failure *outcome) []experiment {
	addFetchers := func(spec *scenario.Spec) { spec.Clusters[0].Config.ReplicaFetchers *= parallelismFactor }
	addClients := func(spec *scenario.Spec) {
		for i := range spec.Producers {
			spec.Producers[i].Instances *= parallelismFactor
		}
	}
	all := []experiment{
		{"a single connection of a replica fetcher", "a higher num.replica.fetchers", addFetchers},
		{"a single connection of a producer", "more producer instances", addClients},
	}
	if failure.stage == reading {
		addClients = func(spec *scenario.Spec) { spec.Groups[failure.group].Members *= parallelismFactor }
		all = []experiment{
			{
				"a single consumer of group " + s.Spec.Groups[failure.group].Name + " or its connection",
				"more consumers",
				addClients,
			},
			all[0],
		}
	}
	// More fetchers do not help if a partition already exceeds one fetcher's share.
	topic, share := s.busiestPartition()
	if share*float64(len(s.Spec.Clusters[0].Brokers)*s.Spec.Clusters[0].Config.ReplicaFetchers) > 1-Precision {
		all = append(all, experiment{
			s.describePartition(topic),
			"the records spread over more partitions, fetchers and clients",
			func(spec *scenario.Spec) {
				t := &spec.Topics[topic]
				t.Partitions = t.Partitions * parallelismFactor
				t.Assignment = nil
				for i := range spec.Producers {
					spec.Producers[i].Keys = scenario.KeyDistribution{}
					spec.Producers[i].Sessions = nil
				}
				addFetchers(spec)
				addClients(spec)
			},
		})
	}
	return append(all,
		experiment{
			"the socket buffers of each connection",
			"the socket buffers of brokers and clients set to -1",
			autotuneBuffers,
		},
		experiment{
			"the brokers' threads", "a higher num.network.threads and num.io.threads", func(spec *scenario.Spec) {
				c := &spec.Clusters[0].Config
				c.NetworkThreads = c.NetworkThreads * parallelismFactor
				c.IOThreads = c.IOThreads * parallelismFactor
			},
		})
}

func autotuneBuffers(spec *scenario.Spec) {
	c := &spec.Clusters[0].Config
	c.SendBuffer = -1
	c.ReceiveBuffer = -1
	c.ReplicaReceiveBuffer = -1
	for i := range spec.Producers {
		spec.Producers[i].Config.SendBuffer = -1
	}
	for i := range spec.Groups {
		spec.Groups[i].Config.ReceiveBuffer = -1
	}
}
