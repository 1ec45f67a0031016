package measure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Readings are what a healthy cluster tells of its machine without a model.
type Readings struct {
	Starts      []time.Duration // of a broker's process, until it follows the leaders of its partitions
	ClientCPU   []time.Duration // processor time of a client process for a request, by process
	JavaCPU     []time.Duration // of a Java one
	Idle        []float64       // processors that a broker kept busy while nothing was sent, by broker
	Other       []float64       // processors in use during the load by neither brokers nor clients
	Collections []time.Duration // processor time that a broker used between two collections of garbage
	Pauses      []time.Duration // for which each of them stopped it
}

// add takes what another repetition has told.
func (r *Readings) add(o *Readings) {
	r.Starts = append(r.Starts, o.Starts...)
	r.ClientCPU = append(r.ClientCPU, o.ClientCPU...)
	r.Idle = append(r.Idle, o.Idle...)
	r.Other = append(r.Other, o.Other...)
	r.Collections = append(r.Collections, o.Collections...)
	r.Pauses = append(r.Pauses, o.Pauses...)
}

// Healthy measures a scenario in which nothing breaks, as Measure does, and then how
// long a broker of that cluster takes to start: each in turn is stopped in order and
// started again, while nobody asks the cluster for anything. All the load that is
// measured must have been there in the scenario's own warm-up: the cluster has no other.
func Healthy(ctx context.Context, spec *scenario.Spec, o Options) (set *result.Set, read Readings, err error) {
	o.warmsItself = true
	set, err = measure(ctx, spec, o, func(ctx context.Context, l *life) (err error) {
		read = l.readings
		if o.Java != nil {
			if read.JavaCPU, err = l.javaCost(ctx, o); err != nil {
				return err
			}
		}
		read.Starts, err = l.starts(ctx)
		return err
	})
	return set, read, err
}

// javaCost runs a scenario with Java clients on a cluster that has nothing else to do, and
// returns what a request costs each of their processes.
func (l *life) javaCost(ctx context.Context, o Options) ([]time.Duration, error) {
	a, err := newAdmin(o.Java, l.cluster.Bootstrap())
	if err != nil {
		return nil, err
	}
	defer a.close()
	o.Keep = ""
	r := &repetition{spec: o.Java, options: &o, stage: func(string) {}}
	_, err = r.run(ctx, &life{admin: a, cluster: l.cluster})
	return r.readings.ClientCPU, err
}

// startPatience is how long a broker may take to end, or to be back.
const startPatience = 60 * time.Second

// startLook is the pause between two looks at what a starting broker has said.
const startLook = 250 * time.Millisecond

// starts restarts every broker, and measures how long that takes. The cluster is not
// whole afterwards. A broker that was stopped in order is not let in again before its
// last session is over (BrokerHeartbeatTracker.java); the next one need not wait for that
// as long as somebody else has what it leads.
func (l *life) starts(ctx context.Context) (took []time.Duration, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(len(l.cluster.Nodes()))*startPatience)
	defer cancel()
	for _, n := range l.cluster.Nodes() {
		if !n.Broker() {
			continue
		}
		if err := l.dispensable(ctx, n); err != nil {
			return nil, err
		}
		t, err := l.restart(ctx, n)
		if err != nil {
			return nil, err
		}
		took = append(took, t)
	}
	return took, nil
}

// dispensable waits until every partition that has several replicas has one in sync on
// another broker than n.
func (l *life) dispensable(ctx context.Context, n *cluster.Node) error {
	for {
		details, err := l.kadm.ListTopicsWithInternal(ctx)
		alone := false
		details.EachPartition(func(p kadm.PartitionDetail) {
			others := slices.ContainsFunc(p.ISR, func(id int32) bool { return id != int32(n.ID()) })
			alone = alone || len(p.Replicas) > 1 && !others
		})
		if err == nil && !alone {
			return nil
		}
		if !fault.SleepUntil(ctx, time.Now().Add(settleInterval)) {
			return fmt.Errorf("no other broker came to have all that %s has: %w", n, errors.Join(ctx.Err(), err))
		}
	}
}

// restart restarts a broker, and returns how long it took until it followed.
func (l *life) restart(ctx context.Context, n *cluster.Node) (time.Duration, error) {
	if _, err := n.Terminate(ctx); err != nil {
		return 0, err
	}
	if _, err := n.Exited(ctx); err != nil {
		return 0, err
	}
	began, err := n.Start(ctx)
	if err != nil {
		return 0, err
	}
	for waited := time.Now(); time.Since(waited) < startPatience; {
		log, err := n.Logs(ctx)
		if err != nil {
			return 0, err
		}
		for _, followed := range metadatalog.Followings(log) {
			if followed.After(began) {
				return followed.Sub(began), nil
			}
		}
		if !fault.SleepUntil(ctx, time.Now().Add(startLook)) {
			return 0, ctx.Err()
		}
	}
	return 0, fmt.Errorf("%s was started and did not follow anybody within %s", n, startPatience)
}
