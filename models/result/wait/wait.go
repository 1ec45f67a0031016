package wait

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Wait divides one figure of one run, such as the peak of a group's lag, among its reasons.
type Wait struct {
	Metric    string    `json:"metric"` // with its labels, such as lag.time{group=billing}
	Statistic Statistic `json:"quantile"`
	Run       int       `json:"run"`     // from 1; result.Builder sets it
	Seconds   float64   `json:"seconds"` // the figure
	Parts     Parts     `json:"parts"`
	At        float64   `json:"at"` // when the wait ended, in seconds since the start of the run
	Origin
	Timeline *Timeline `json:"timeline,omitempty"`
}

// ShareOf returns the share of the wait that some of its seconds make up. The parts of a percentile are those of
// nearby records, so their sum is the whole unless it falls clearly short of the figure.
func (w *Wait) ShareOf(seconds float64) float64 {
	const minCoverage = 0.95
	if total := w.Parts.Total(); total >= minCoverage*w.Seconds {
		return seconds / total
	}
	return seconds / w.Seconds
}

// Period returns when the wait began and ended.
func (w *Wait) Period() (from, to time.Duration) {
	return ToDuration(max(0, w.At-w.Seconds)), ToDuration(w.At)
}

// ToDuration converts seconds, which may be infinite, to a duration of at most a century.
func ToDuration(seconds float64) time.Duration {
	const maxYears = 100 // keeps a duration within the range of time.Duration
	return time.Duration(min(seconds, scenario.Year.Seconds()*maxYears) * float64(time.Second))
}

// An Origin identifies the explained record, and holds the conditions under which it waited. A field is empty if it
// does not apply or the model has not measured it.
type Origin struct {
	Cluster  string `json:"cluster,omitempty"`
	Topic    string `json:"topic,omitempty"`
	Producer string `json:"producer,omitempty"`
	Group    string `json:"group,omitempty"`
	Service  string `json:"service,omitempty"` // the service that the record or request waited for
	// Partition is that of a consumed record, such as orders-3. Only the batch model sets it.
	Partition string `json:"partition,omitempty"`
	Path
	// GroupHistory.Complete sets these. JSON does not store them.
	Load     *Load     `json:"-"`
	Slowdown *Slowdown `json:"-"`
}

// A Path describes the broker and the links that a record waited for. The flow model takes it over from its samples.
type Path struct {
	Broker int `json:"broker,omitempty"` // its ID within the cluster, from 1
	// Users lists whose traffic used the resources that the record waited for, the largest first. Without a Broker,
	// they are those of the whole cluster.
	Users  []User      `json:"users,omitempty"`
	Faults *PathFaults `json:"-"`
	// JSON does not store these IDs of brokers.
	Follower        int   `json:"-"` // the replica that waited, on the side Follower
	MissingReplicas []int `json:"-"` // those that were down or out of sync, if the partition had too few
	DownBrokers     []int `json:"-"` // those of the cluster that were down while Users loaded the others
}

// IsEmpty reports whether nothing is known of the path.
func (p *Path) IsEmpty() bool { return p.Broker == 0 && p.Users == nil && p.Faults == nil }

// BrokerName returns a name such as "broker 2", or "" if the path has no broker.
func (p *Path) BrokerName() string {
	if p.Broker == 0 {
		return ""
	}
	return "broker " + strconv.Itoa(p.Broker)
}

// PathFaults holds what the model applied to the path of a record while it waited.
type PathFaults struct {
	Producer, Consumer, Forwarder LinkFault // between that client and its broker
	Replicas                      LinkFault // between the leader and the follower that it waited for
	CPUFactor, DiskFactor         float64   // how many times as slow as usual Path.Broker was; 0 without a fault
}

// A LinkFault is the effect of network_delay and network_loss faults on one link.
type LinkFault struct {
	Delay time.Duration // in each direction
	Loss  float64       // fraction of the packets
}

// A User is a source of traffic, with its share of the use of a resource during a wait. A producer's
// traffic includes the replication of its records.
type User struct {
	// BrokerCPU, BrokerDisk, BrokerNetwork, RemoteStorage or Replication (replica fetchers)
	Resource Reason   `json:"resource"`
	Kind     UserKind `json:"kind"`
	Name     string   `json:"name,omitempty"` // of the producer or group
	Share    float64  `json:"share"`          // from 0 to 1
	// Count is set instead of Name for the sum of the producers or groups that are too small to be listed.
	Count int `json:"count,omitempty"`
	// OfferedRate is the highest number of records per second that a named producer generated around the wait, and
	// WrittenByteRate the mean bytes per second that all brokers received from it. JSON does not store them.
	OfferedRate     float64 `json:"-"`
	WrittenByteRate float64 `json:"-"`
}

// MeasureProducers replaces the users of the wait by a copy, and lets measure set the rates of each named producer.
// The period includes as much time before the wait as the wait took, and at least a second, because the queue that
// a record finds has built up before it. It begins before the end of the load.
func (w *Wait) MeasureProducers(spec *scenario.Spec, measure func(u *User, producer int, from, to sim.Time)) {
	from, to := w.Period()
	from = max(0, min(from, spec.Duration)-max(to-from, time.Second))
	w.Users = slices.Clone(w.Users)
	for k := range w.Users {
		u := &w.Users[k]
		i := spec.ProducerIndex(u.Name)
		if i >= 0 && u.Kind == ProducerTraffic && from < to {
			measure(u, i, sim.Time(from), sim.Time(to))
		}
	}
}

// CountClients returns a phrase such as "6 consumer groups" for a number of producers or groups.
func (k UserKind) CountClients(n int) string {
	if k == GroupTraffic {
		return format.Count(n, "consumer group")
	}
	return format.Count(n, string(k))
}

// Describe names the user for a sentence, as in "producer shop" or "re-replication".
func (u *User) Describe() string {
	if u.Count > 0 {
		return u.Kind.CountClients(u.Count) + " with small shares"
	}
	return cmp.Or(map[UserKind]string{
		CatchUpTraffic: "re-replication",
		CleanerTraffic: "the log cleaner",
		UploadTraffic:  "the upload to the object store",
	}[u.Kind], strings.TrimSpace(string(u.Kind)+" "+u.Name))
}

// MinUserShare is the share of a resource, and the resource's share of a wait, below which users are not listed.
const MinUserShare = 0.05

// RankUsers returns the users of a resource, the largest first. The Share of each of the given users holds the amount
// that it has used. The largest is listed even with less than MinUserShare. The sums of the other small producers and
// groups come last.
func RankUsers(resource Reason, amounts []User) (users []User) {
	total := 0.0
	largest := 0.0
	for i := range amounts {
		total += amounts[i].Share
		largest = max(largest, amounts[i].Share)
	}
	sums := []User{{Resource: resource, Kind: ProducerTraffic}, {Resource: resource, Kind: GroupTraffic}}
	for _, u := range amounts {
		if u.Share > 0 && (u.Share >= MinUserShare*total || (u.Share == largest && len(users) == 0)) {
			u.Resource = resource
			u.Share = u.Share / total
			users = append(users, u)
		} else if i := slices.IndexFunc(sums, func(sum User) bool { return sum.Kind == u.Kind }); i >= 0 &&
			u.Share > 0 {
			sums[i].Share += u.Share / total
			sums[i].Count++
		}
	}
	slices.SortStableFunc(users, func(a, b User) int { return cmp.Compare(b.Share, a.Share) })
	return append(users, slices.DeleteFunc(sums, func(sum User) bool { return sum.Share < MinUserShare })...)
}

// A UserKind is a kind of traffic. Results store its value.
type UserKind string

// The values of UserKind.
const (
	ProducerTraffic UserKind = "producer"
	GroupTraffic    UserKind = "group"
	CatchUpTraffic  UserKind = "catch_up" // re-replication and reassignments
	CleanerTraffic  UserKind = "cleaner"
	UploadTraffic   UserKind = "upload" // to the object store
)

// A Statistic selects a figure of a distribution. It is a quantile from 0 to 1, Mean or LeadUp.
type Statistic float64

// Statistics other than the inner quantiles.
const (
	Max  Statistic = 1
	Mean Statistic = -1
	// LeadUp selects what was being waited for when the events of a count happened, such as drops or ISR shrinks.
	// The Seconds of such a Wait are the mean length of those waits, and not the figure of its metric.
	LeadUp Statistic = -2
)

// String returns "max", "mean", "lead-up" or a percentile such as "p99".
func (s Statistic) String() string {
	const percent = 100
	switch s {
	case Max:
		return "max"
	case Mean:
		return "mean"
	case LeadUp:
		return "lead-up"
	}
	return "p" + format.DecimalToSixPlaces(percent*float64(s))
}

// SecondsIn returns the statistic of a sketch of durations, or 0 if it is empty.
func (s Statistic) SecondsIn(sketch *stats.Sketch) float64 {
	switch {
	case sketch.Count() == 0:
		return 0
	case s == Max:
		return float64(sketch.Max()) / float64(time.Second)
	case s == Mean:
		return sketch.Mean() / float64(time.Second)
	}
	return sketch.Quantile(float64(s)) / float64(time.Second)
}

// StatisticOf returns the statistic that explains an objective. It is Max unless the objective
// limits a mean or a quantile.
func StatisticOf(o *scenario.Objective) Statistic {
	const median = 0.5
	switch o.Aggregate { //nolint:exhaustive // the peak explains the other aggregates
	case scenario.AggregateMean:
		return Mean
	case scenario.AggregateMedian:
		return median
	case scenario.AggregateQuantile:
		return Statistic(o.Quantile)
	}
	return Max
}

// A Request is a metric whose waits a scenario's objectives refer to.
type Request struct {
	Metric     string // with its labels, as the objectives write it
	Statistics []Statistic
}

// Requests returns what the objectives of a scenario limit of the metric with the given name, which
// has no labels. A model explains these in addition to the peak of each group's lag and of each
// topic's stall. An objective on the lag without labels limits the lag of each group.
func Requests(spec *scenario.Spec, metric string) (all []Request) {
	indexOf := map[string]int{}
	add := func(labelled string, statistic Statistic) {
		r, found := indexOf[labelled]
		if !found {
			r = len(all)
			all = append(all, Request{Metric: labelled})
			indexOf[labelled] = r
		}
		all[r].Statistics = lists.AppendNew(all[r].Statistics, statistic)
	}
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		switch base, _, _ := strings.Cut(o.Metric, "{"); {
		case base != metric, !scenario.IsOfOwnRuns(o.Metric), base == metricname.LagTime && StatisticOf(o) == Max:
		case o.Metric == metricname.LagTime:
			for g := range spec.Groups {
				add(o.Metric+metricname.OfGroup(spec.Groups[g].Name), StatisticOf(o))
			}
		default:
			add(o.Metric, StatisticOf(o))
		}
	}
	return all
}

// IsOfFollowers reports whether replicas waited, rather than records.
func (w *Wait) IsOfFollowers() bool { return len(w.Parts) > 0 && w.Parts[0].Side == Follower }
