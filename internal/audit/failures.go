package audit

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An incident is a list of faults that shows the weakness of a setting.
type incident struct {
	description string // completes "If …"
	faults      []failure.Fault
	fixedFaults []failure.Fault // the same event once the cluster has the zones a, b and c, or persistent volumes
	runSeconds  int             // length of the run, if 2 min is not enough
}

// The names of the topic and the group in a trial.
const (
	trialTopic = "t"
	trialGroup = "g"
)

// period returns the period with a start and a length in seconds.
func period(at, seconds int) failure.Period {
	return failure.Period{
		At:       failure.WholeSeconds(time.Duration(at) * time.Second),
		Duration: failure.WholeSeconds(time.Duration(seconds) * time.Second),
	}
}

// longOutage lasts longer than the stall of a healthy cluster, which is at most the producer's
// request timeout of 30 s plus an election.
func longOutage() failure.Period { return period(10, 90) }

func newIncident(description string, faults ...failure.Fault) incident {
	return incident{description: description, faults: faults}
}

func leaderCrash() incident {
	p := longOutage()
	return newIncident(fmt.Sprintf("a broker is down for %s", p.Duration), failure.LeaderCrash(trialTopic, p))
}

func leaderPause() incident {
	p := period(10, 20)
	return newIncident(fmt.Sprintf("a broker freezes for %s", p.Duration), failure.LeaderPause(trialTopic, p))
}

func leaderCutOff() incident {
	return newIncident("a broker's machine fails",
		failure.New(scenario.MachineLoss, failure.Leader(trialTopic), longOutage()))
}

func diskLoss() incident {
	p := period(60, 20)
	return newIncident(fmt.Sprintf("a broker loses its disk after %s of writes and is back %s later", p.At, p.Duration),
		failure.New(scenario.DiskLoss, failure.Leader(trialTopic), p))
}

func brokerReplacement() incident {
	p := period(60, 20)
	return incident{
		description: fmt.Sprintf("a broker is replaced after %s of writes", p.At), faults: diskLoss().faults,
		fixedFaults: []failure.Fault{failure.New(scenario.BrokerStop, failure.Leader(trialTopic), p)},
	}
}

// replacementOfAllBrokers is like brokerReplacement for all brokers at once, as when their node pool is recreated.
func replacementOfAllBrokers(brokers int) incident {
	p := period(60, 20)
	in := incident{description: fmt.Sprintf("all brokers are replaced at once after %s of writes", p.At)}
	for id := 1; id <= brokers; id++ {
		target := fmt.Sprint("broker ", id)
		in.faults = append(in.faults, failure.New(scenario.DiskLoss, target, p))
		in.fixedFaults = append(in.fixedFaults, failure.New(scenario.BrokerStop, target, p))
	}
	return in
}

func zoneLoss(rack string) incident {
	p := longOutage()
	in := newIncident(fmt.Sprintf("a zone is down for %s", p.Duration), failure.ZoneOutage(rack, p))
	in.fixedFaults = []failure.Fault{failure.ZoneOutage("a", p)}
	return in
}

// followersThenDiskLoss stops the followers one after another, so that each has left the ISR
// before the next is chosen.
func followersThenDiskLoss(replicas int) incident {
	var faults []failure.Fault
	for i := range replicas - 1 {
		at := 10 + 20*i/(replicas-1)
		faults = append(faults, failure.New(scenario.BrokerStop, failure.Follower(trialTopic), period(at, 60-at)))
	}
	// The leader does not return empty, which would erase its followers too (KIP-966).
	faults = append(faults, failure.New(scenario.DiskLoss, failure.Leader(trialTopic), failure.Period{At: "50 s"}))
	return newIncident("the followers are down and the leader then loses its disk", faults...)
}

func staleReplicaReturnsFirst(replicas int) incident {
	follower := failure.Follower(trialTopic)
	crash := period(40, 40)
	return newIncident("a follower is down for 30 s and returns after the other replicas have crashed", slices.Concat(
		[]failure.Fault{failure.New(scenario.BrokerStop, follower, period(10, 35))},
		slices.Repeat([]failure.Fault{failure.BrokerCrash(follower, crash)}, replicas-2),
		[]failure.Fault{failure.LeaderCrash(trialTopic, crash)},
	)...)
}

func leaderCrashWithSlowFollower() incident {
	return newIncident("a leader crashes while it waits for a slow follower",
		failure.New(scenario.BrokerPause, failure.Follower(trialTopic), period(10, 4)),
		failure.LeaderCrash(trialTopic, period(12, 20)))
}

func combinedNodeCrash() incident {
	p := longOutage()
	return newIncident(fmt.Sprintf("the broker that is the active controller is down for %s", p.Duration),
		failure.New(scenario.ControllerCrash, "active controller", p))
}

func controllerAndBrokerCrash() incident {
	p := longOutage()
	return newIncident(fmt.Sprintf("the active controller and a broker are down for %s", p.Duration),
		failure.New(scenario.ControllerCrash, "active controller", p), failure.LeaderCrash(trialTopic, p))
}

// twoReplicasInOneZone approximates the outage of a zone whose brokers have no rack.
func twoReplicasInOneZone() incident {
	p := longOutage()
	return incident{
		description: fmt.Sprintf("a zone with two replicas of a partition is down for %s", p.Duration),
		faults:      failure.TwoReplicasDown(scenario.MachineLoss, trialTopic, p),
		fixedFaults: zoneLoss("a").faults,
	}
}

// slowRollingRestart takes every broker down in turn, so that it includes a group's coordinator.
func slowRollingRestart(brokers int) incident {
	p := period(10, 60)
	return incident{
		description: fmt.Sprintf("each broker in turn is down for %s", p.Duration), runSeconds: 20 + 100*brokers,
		faults: []failure.Fault{failure.RollingRestart(failure.EachBroker, p, "20 s")},
	}
}

func consumerCrashDuringBatch() incident {
	return newIncident("a consumer crashes while it processes a batch of 500 records at 50 ms each",
		failure.ConsumerCrash(trialGroup, period(80, 5)))
}

func consumerCrashDuringRecord() incident {
	return newIncident("a consumer crashes while it processes a record",
		failure.ConsumerCrash(trialGroup, period(80, 5)))
}

// slowRecords has no fault. The run lasts for several records and rebalances.
func slowRecords(each time.Duration) incident {
	const records = 6
	return incident{
		description: "each record takes " + format.RoundedSeconds(each.Seconds()),
		runSeconds:  int(records * each / time.Second),
	}
}
