package controller

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// QuorumConfig holds the timings that determine how long a cluster is without an active controller.
type QuorumConfig struct {
	FetchTimeout time.Duration // controller.quorum.fetch.timeout.ms
	// controller.quorum.election.timeout.ms; each timer is random, 1 to 2 times this value
	ElectionTimeout     time.Duration
	FetchInterval       time.Duration // longest time between two successful fetches of a healthy follower
	MaxFetchTimerSkew   time.Duration // maximum difference between the times at which the voters' fetch timers restart
	PreVoteLatency      time.Duration // time for a pre-vote request to reach another voter and pass through its queue
	MinActivationDelay  time.Duration // minimum time from winning a pre-vote to becoming the active controller
	MaxActivationJitter time.Duration // maximum random time added to MinActivationDelay
	LacksPreVote        bool          // voters become candidates without a pre-vote (KIP-996), as in Kafka 3.x
}

// maxElectionBackoff is controller.quorum.election.backoff.max.ms.
const maxElectionBackoff = time.Second

// NewQuorumConfig returns the configuration of a cluster's quorum.
func NewQuorumConfig(c *scenario.Cluster) QuorumConfig {
	config := DefaultQuorumConfig()
	config.FetchTimeout = c.Config.QuorumFetchTimeout
	config.ElectionTimeout = c.Config.QuorumElectionTimeout
	config.LacksPreVote = c.Version.IsKafka3()
	return config
}

// DefaultQuorumConfig returns Kafka's defaults (raft/.../QuorumConfig.java). FetchInterval is the
// maximum wait of a fetch, which is also the period of the no-op records that complete it
// (KafkaRaftClient.MAX_FETCH_WAIT_MS, metadata.max.idle.interval.ms). The other values come from
// the logs of two failovers of Kafka 4.3.1 on three containerized nodes:
//   - The survivors' timers expired 2 and 9 ms apart ("Transitioning to Prospective state due to
//     fetch timeout").
//   - Pre-votes were answered after 3, 7 and 27 ms. The model uses the first value, for an idle
//     process, plus 1 ms for its state change.
//   - It took 54 and 133 ms from the deciding timer to "Becoming the active controller". This
//     covers two voting rounds, each voter's sync of its quorum state, and the commit of the new
//     epoch's first record.
//
// With these values the mean failover of three voters takes 2.3 s; earlier measurements gave about
// 2.2 s.
func DefaultQuorumConfig() QuorumConfig {
	return QuorumConfig{
		FetchTimeout:        2 * time.Second,
		ElectionTimeout:     time.Second,
		FetchInterval:       500 * time.Millisecond,
		MaxFetchTimerSkew:   20 * time.Millisecond,
		PreVoteLatency:      4 * time.Millisecond,
		MinActivationDelay:  50 * time.Millisecond,
		MaxActivationJitter: 100 * time.Millisecond,
	}
}

// MaxVoters is the largest controller quorum that the model supports.
const MaxVoters = 15

// QuorumRandomDraws holds the uniform random numbers in [0, 1) for one call to OnVoterDown or
// OnVoterUp. They determine how long an election takes.
type QuorumRandomDraws struct {
	// time since the voters' last fetch response, as a fraction of FetchInterval
	FetchAgeFraction float64
	// delay of each voter's last fetch response, as a fraction of MaxFetchTimerSkew; also draws the
	// timers of deposeLeader
	SkewFractionByVoter [MaxVoters]float64
	// extra timeout of the two candidates in a split vote, as a fraction of ElectionTimeout
	SplitVoteTimeoutFractions [2]float64
	// how far a leaderless voter is through its cycle of pre-voting and waiting
	PreVoteCycleFraction float64
	// random part of the activation delay, as a fraction of MaxActivationJitter
	ActivationJitterFraction float64
}

// A VoterDownCause describes how a voter became unavailable.
type VoterDownCause uint8

// Reasons for a voter to be down. An unreachable leader stays leader if it returns before the other
// voters time it out. A stopped leader names a successor.
const (
	VoterCrashed     VoterDownCause = iota + 1
	VoterUnreachable                // the voter is paused or cut off from the majority
	VoterStopped                    // the voter shut down gracefully
)

// QuorumChange describes how an input changed the controller quorum.
type QuorumChange uint8

// Quorum changes.
const (
	QuorumUnchanged QuorumChange = iota + 1 // no change to the active controller or to a pending election
	// QuorumElecting means that an election is under way; LeaderID becomes active at LeaderActiveAt unless
	// the quorum changes again.
	QuorumElecting
	QuorumLost    // no active controller until enough voters are back
	QuorumResumed // the old leader is active again without an election; do not call Activate
)

// QuorumEffect describes what happens to the active controller after a voter goes down or comes
// back.
type QuorumEffect struct {
	Change         QuorumChange
	LeaderID       kafka.BrokerID // the new or resumed leader; set for QuorumElecting and QuorumResumed
	LeaderActiveAt sim.Time       // when the new leader becomes active; set for QuorumElecting
}

// A voter is one controller of the quorum, as seen by the other controllers.
type voter struct {
	id              kafka.BrokerID
	isUp            bool
	grantsPreVoteAt sim.Time // during an election, when the voter starts requesting and granting pre-votes
	campaignsAt     sim.Time // when a voter that is down starts elections of its own; Never if its process has ended
}

// A Quorum models the controllers' Raft quorum, reduced to which controller is active and when the
// next one takes over (raft/.../KafkaRaftClient.java). It treats voters that are down, paused or
// cut off from the majority alike. It does not model the log: every live voter can lead, which is
// true of the voters that fetched most recently, and those are the ones that win. The zero value is
// not usable.
type Quorum struct {
	config             QuorumConfig
	voters             []voter
	leaderIndex        int      // index of the leader, even if it is unreachable or lacks a majority; -1 if none
	leaderResignsAt    sim.Time // when an isolated leader resigns; Never while it has a majority
	pendingLeaderIndex int      // index of the voter that will become active; -1 if no election is pending
	electionEndsAt     sim.Time
}

// NewQuorum returns a healthy quorum with the first voter active. Voters are
// controllers (101, ...) or, in combined mode, brokers. It panics unless there is
// at least one voter and at most MaxVoters.
func NewQuorum(config QuorumConfig, voters []kafka.BrokerID) *Quorum {
	if len(voters) == 0 || len(voters) > MaxVoters {
		panic(fmt.Sprintf("controller: a quorum of %d voters", len(voters)))
	}
	q := &Quorum{config: config, voters: make([]voter, len(voters)), leaderResignsAt: sim.Never, pendingLeaderIndex: -1}
	for i, id := range voters {
		q.voters[i] = voter{id: id, isUp: true}
	}
	return q
}

// ActiveController returns the active controller, which is a leader that can commit records. It returns false
// if there is none.
func (q *Quorum) ActiveController() (kafka.BrokerID, bool) {
	if q.leaderIndex < 0 || q.leaderResignsAt != sim.Never || !q.voters[q.leaderIndex].isUp {
		return kafka.NoBroker, false
	}
	return q.voters[q.leaderIndex].id, true
}

// OnVoterDown removes a voter from the quorum at time now.
//
// If the voter is the active controller and a majority remains, its successor is active at
//
//	max(now, t) + MinActivationDelay + MaxActivationJitter × ActivationJitterFraction
//
// where t is the time at which a majority of voters have gone FetchTimeout without a successful
// fetch. Each voter stops rejecting pre-votes when its timer expires, so the last voter of that
// majority collects enough grants (FollowerState.canGrantVote, ProspectiveState). All voters'
// fetches wait at the leader and are completed by one record, written FetchInterval ×
// FetchAgeFraction before now. Each voter sees that record up to MaxFetchTimerSkew later. With
// three voters, t is the later of two timers, 1.5 to 2.0 s after now.
//
// The vote splits if every live voter is needed for a majority and the last two timers are less
// than PreVoteLatency apart. Both voters then send a pre-vote before receiving the other's, both
// grant it, and both become candidates in the same epoch with only their own vote. Each candidate
// sets a timer, uniform between one and two times ElectionTimeout. The first timer to expire
// triggers a new request, which the other candidate grants (CandidateState.canGrantVote,
// KafkaRaftClient.pollCandidate, QuorumState.randomElectionTimeoutMs). This adds 1.33 s on average
// to a third of the failovers of three voters, for an overall mean of 2.3 s.
//
// Without pre-votes, the first voter whose timer expires wins, because a vote request with a higher epoch
// makes the others give up their leader (KafkaRaftClient.handleVoteRequest in 3.9).
//
// A stopped leader names a successor, which requests and wins its pre-vote immediately
// (ResignedState.canGrantVote), so t is now.
//
// A leader left without a majority can no longer commit, and resigns 1.5 × FetchTimeout after it
// last heard from a majority (LeaderState.CHECK_QUORUM_TIMEOUT_FACTOR).
func (q *Quorum) OnVoterDown(
	now sim.Time,
	id kafka.BrokerID,
	cause VoterDownCause,
	draws *QuorumRandomDraws,
) QuorumEffect {
	i := q.voterIndex(id)
	if cause != VoterUnreachable {
		q.voters[i].campaignsAt = sim.Never
	} else if q.voters[i].isUp {
		q.voters[i].campaignsAt = now.Add(q.config.FetchTimeout - q.timeSinceLastFetch(draws))
	}
	if !q.voters[i].isUp {
		return QuorumEffect{Change: QuorumUnchanged}
	}
	_, hadLeader := q.ActiveController()
	hadLeader = hadLeader || q.pendingLeaderIndex >= 0
	q.voters[i].isUp = false
	if i == q.leaderIndex || (!q.hasMajority() && q.leaderResignsAt == sim.Never) {
		q.leaderResignsAt = now.Add(q.config.FetchTimeout*3/2 - q.timeSinceLastFetch(draws))
	}
	if i == q.leaderIndex {
		if cause != VoterUnreachable {
			q.leaderIndex = -1
		}
		for j := range q.voters {
			q.voters[j].grantsPreVoteAt = now
			if cause != VoterStopped {
				skew := time.Duration(draws.SkewFractionByVoter[j] * float64(q.config.MaxFetchTimerSkew))
				q.voters[j].grantsPreVoteAt = now.Add(q.config.FetchTimeout - q.timeSinceLastFetch(draws) + skew)
			}
		}
		if q.hasMajority() {
			return q.scheduleElection(now, true, draws)
		}
	}
	switch {
	case !q.hasMajority() && hadLeader:
		q.pendingLeaderIndex = -1
		return QuorumEffect{Change: QuorumLost}
	case q.pendingLeaderIndex >= 0:
		return q.scheduleElection(now, true, draws)
	default:
		return QuorumEffect{Change: QuorumUnchanged}
	}
}

// OnVoterUp returns a voter to the quorum at time now. Pre-votes prevent it from disrupting a
// leader that the other voters can reach. A leader stays leader if it was unreachable and returns
// before a pre-vote is won, or if it regains its majority before resigning. Otherwise, if the voter
// completes a majority, an election ends at
//
//	now + wait + MinActivationDelay + MaxActivationJitter × ActivationJitterFraction
//	wait = max(0, PreVoteCycleFraction × (FetchTimeout + a) − a), a = 1.5 × ElectionTimeout
//
// This is because a voter without a majority alternates between requesting pre-votes for an
// election timeout (a on average) and waiting FetchTimeout for its old leader
// (KafkaRaftClient.prospectiveTransitionAfterElectionLoss), and a returning voter grants pre-votes
// immediately. A quorum of one leads as soon as it has started. These rules are derived from
// Kafka's source code. Without pre-votes, the voter waits for the election backoff instead of FetchTimeout.
func (q *Quorum) OnVoterUp(now sim.Time, id kafka.BrokerID, draws *QuorumRandomDraws) QuorumEffect {
	i := q.voterIndex(id)
	if q.voters[i].isUp {
		return QuorumEffect{Change: QuorumUnchanged}
	}
	hadMajority := q.hasMajority()
	q.voters[i].isUp = true
	inTime := q.leaderIndex >= 0 && q.voters[q.leaderIndex].isUp && now < q.leaderResignsAt &&
		(q.pendingLeaderIndex < 0 || now < q.voters[q.pendingLeaderIndex].grantsPreVoteAt)
	_, hasActiveController := q.ActiveController()
	switch {
	case q.config.LacksPreVote && hasActiveController && now >= q.voters[i].campaignsAt:
		return q.deposeLeader(now, i, draws)
	case (hadMajority && i != q.leaderIndex) || !q.hasMajority():
		return QuorumEffect{Change: QuorumUnchanged}
	case inTime:
		q.leaderResignsAt = sim.Never
		q.pendingLeaderIndex = -1
		return QuorumEffect{Change: QuorumResumed, LeaderID: q.voters[q.leaderIndex].id}
	case q.pendingLeaderIndex >= 0:
		// The unreachable leader returned too late to stop the election, so it loses leadership.
		q.leaderIndex = -1
		return QuorumEffect{Change: QuorumUnchanged}
	}
	q.leaderIndex = -1
	wait := time.Duration(0)
	if len(q.voters) > 1 {
		preVotePhase := q.config.ElectionTimeout * 3 / 2
		pause := q.config.FetchTimeout
		if q.config.LacksPreVote {
			pause = maxElectionBackoff
		}
		wait = max(0, time.Duration(draws.PreVoteCycleFraction*float64(pause+preVotePhase))-preVotePhase)
	}
	for j := range q.voters {
		q.voters[j].grantsPreVoteAt = now.Add(wait)
	}
	return q.scheduleElection(now, false, draws)
}

// deposeLeader starts an election because a voter has returned with a higher epoch, which it reached in
// elections of its own. All voters adopt that epoch and set an election timer of one to two times
// ElectionTimeout (QuorumState.transitionToUnattached in 3.9). The returning voter cannot win, because its
// log is behind.
func (q *Quorum) deposeLeader(now sim.Time, returning int, draws *QuorumRandomDraws) QuorumEffect {
	q.leaderIndex = -1
	for j := range q.voters {
		q.voters[j].grantsPreVoteAt = now.Add(
			time.Duration((1 + draws.SkewFractionByVoter[j]) * float64(q.config.ElectionTimeout)),
		)
	}
	q.voters[returning].grantsPreVoteAt = now.Add(2 * q.config.ElectionTimeout)
	return q.scheduleElection(now, false, draws)
}

// timeSinceLastFetch returns how long ago the voters' last fetches were answered.
func (q *Quorum) timeSinceLastFetch(draws *QuorumRandomDraws) time.Duration {
	return time.Duration(draws.FetchAgeFraction * float64(q.config.FetchInterval))
}

// CompleteElection ends a pending election and returns the new active controller. It must be called
// at the LeaderActiveAt time of a QuorumElecting effect, and the caller must then call
// Controller.Activate. It returns false if another quorum change superseded the election.
func (q *Quorum) CompleteElection(now sim.Time) (kafka.BrokerID, bool) {
	if q.pendingLeaderIndex < 0 || q.electionEndsAt != now {
		return kafka.NoBroker, false
	}
	q.leaderIndex = q.pendingLeaderIndex
	q.pendingLeaderIndex = -1
	q.leaderResignsAt = sim.Never
	return q.voters[q.leaderIndex].id, true
}

// scheduleElection determines which voter wins the controller election and when it becomes active.
// Live voters are ordered by the time at which they start granting pre-votes, and the voter that
// completes a majority wins, or the first one if there are no pre-votes. Nothing changes if that
// voter's election is already scheduled. timersPending is true if unexpired fetch timers decide the
// order; the last two voters may then split the vote.
func (q *Quorum) scheduleElection(now sim.Time, timersPending bool, draws *QuorumRandomDraws) QuorumEffect {
	order := make([]int, 0, MaxVoters)
	for i := range q.voters {
		if q.voters[i].isUp {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return int(max(-1, min(1, q.voters[a].grantsPreVoteAt-q.voters[b].grantsPreVoteAt)))
	})
	last := len(q.voters) / 2
	winner := order[last]
	rival := order[max(0, last-1)]
	if q.config.LacksPreVote {
		winner = order[0]
		rival = order[min(1, last)]
	}
	if winner == q.pendingLeaderIndex {
		// The pending election stands, because its majority did not need the voter that went down.
		return QuorumEffect{Change: QuorumUnchanged}
	}
	preVoteAt := max(now, q.voters[winner].grantsPreVoteAt)
	retry := time.Duration(0)
	if timersPending && preVoteAt > now && last > 0 && len(order) == last+1 &&
		preVoteAt.Sub(q.voters[rival].grantsPreVoteAt).Abs() < q.config.PreVoteLatency {
		first := draws.SplitVoteTimeoutFractions[0]
		if draws.SplitVoteTimeoutFractions[1] < first {
			winner = rival
			first = draws.SplitVoteTimeoutFractions[1]
		}
		retry = q.config.ElectionTimeout + time.Duration(first*float64(q.config.ElectionTimeout))
	}
	q.pendingLeaderIndex = winner
	spread := time.Duration(draws.ActivationJitterFraction * float64(q.config.MaxActivationJitter))
	q.electionEndsAt = preVoteAt.Add(retry + q.config.MinActivationDelay + spread)
	return QuorumEffect{
		Change: QuorumElecting, LeaderID: q.voters[q.pendingLeaderIndex].id, LeaderActiveAt: q.electionEndsAt,
	}
}

// hasMajority reports whether more than half of the voters are up.
func (q *Quorum) hasMajority() bool {
	up := 0
	for i := range q.voters {
		if q.voters[i].isUp {
			up++
		}
	}
	return up > len(q.voters)/2
}

// voterIndex returns the index of the voter with the given id.
func (q *Quorum) voterIndex(id kafka.BrokerID) int {
	for i := range q.voters {
		if q.voters[i].id == id {
			return i
		}
	}
	panic(fmt.Sprintf("controller: %d is no voter", id))
}

// IsVoterIsolated reports whether network partitions keep a voter from a majority, counting itself. That is also the case
// if a majority is running, but the voter reaches too few of those. The functions take the index of a voter.
func IsVoterIsolated(voterCount int, canReach, isRunning func(other int) bool) bool {
	var reachable, running, both int
	for other := range voterCount {
		if canReach(other) {
			reachable++
		}
		if isRunning(other) {
			running++
		}
		if canReach(other) && isRunning(other) {
			both++
		}
	}

	half := voterCount / 2
	return reachable <= half || (both <= half && running > half)
}
