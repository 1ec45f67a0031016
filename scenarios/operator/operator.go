// Package operator is what watches a cluster and repairs it: it holds how things are against how they should be, and
// takes one step at a time. It has no clock and touches nothing, so that the same one runs a simulated cluster and
// a real one.
package operator

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Every is how often an operator looks.
const Every = 250 * time.Millisecond

// electsEvery is how long it gives an election to show, before it asks for another.
const electsEvery = 5 * time.Second

// Config is an operator as a scenario has it.
type Config struct {
	InSync       bool          // it stops a broker only while all serve and no partition is under-replicated
	Strimzi      bool          `json:",omitempty"` // it restarts brokers by Strimzi's rules, which protect only min.insync.replicas
	Pause        time.Duration // between one broker's return and the next one's stop, at least
	ReplaceAfter time.Duration // a broker that is gone for so long gets an empty machine
	Throttle     unit.ByteRate // of what that one copies
	LeadersBack  bool          // it elects preferred leaders that are in sync again
	MostBroken   int           // with more brokers gone it stops and replaces none
}

// A Broker is how one looks from outside.
type Broker uint8

// What a broker may be.
const (
	Serving Broker = iota
	Unready        // its process is there, and starts, stops, is paused or fenced
	Down
	Removed // from the cluster: nobody misses it
)

// A Sight is the cluster at one look. Partitions are counted of all topics.
type Sight struct {
	Brokers                  []Broker // 1, 2, …
	UnderReplicated, Offline int
	Misled                   int  // partitions whose preferred leader is in sync and does not lead
	Copying                  bool // a broker that was replaced runs, and does not have everything yet

	// The other fields are needed only for Config.Strimzi.
	Blocked          []bool // by broker: BlocksRestart is true for one of its partitions
	Voters           []int  // the brokers that are also controllers, from 1
	ActiveController int    // the voter that leads the quorum; 0 if none does
}

// A Verb is what is to be done.
type Verb uint8

// What an operator does.
const (
	Wait    Verb = iota
	Stop         // a broker, in order
	Start        // it again
	Replace      // its machine by an empty one
	Elect        // preferred leaders
	Finish       // nothing: a rolling restart is through
)

// An Action is a step, and what it is about.
type Action struct {
	Verb Verb
	Of   int // the broker, from 1; Finish: the Roll's ID
}

// A Roll is a rolling restart that is asked for.
type Roll struct {
	ID          int
	Brokers     []int // from 1
	Away, Pause time.Duration
}

// An Entry of the log says what the operator wants, what it sees, and what it does about it.
type Entry struct {
	At                time.Duration
	Goal, State, Step string
}

type phase uint8

const (
	between phase = iota
	stopping
	away
	starting
)

// An Operator is one at work.
type Operator struct {
	Log []Entry // an entry whenever its goal or its step is another one

	config   Config
	rolls    []Roll // the first is under way
	next     int    // of its brokers, the one that is restarted or will be
	phase    phase
	until    time.Duration   // the end of that one's time away, or of the pause before it
	lastSeen []time.Duration // serving, by broker
	elects   time.Duration   // when it may again
	roller   roller          // the state of Strimzi's rules for the first roll
}

// New returns the operator of a cluster whose brokers all serve at time 0.
func New(config Config, brokers int) *Operator {
	return &Operator{config: config, lastSeen: make([]time.Duration, brokers)}
}

// Roll asks for a rolling restart, after those that were asked for before.
func (o *Operator) Roll(r Roll) {
	r.Brokers = slices.Clone(r.Brokers) // Strimzi's rules reorder them
	o.rolls = append(o.rolls, r)
}

// Look returns the next step.
func (o *Operator) Look(now time.Duration, s *Sight) Action {
	action, step := o.decide(now, s)
	goal := "all brokers serve, all replicas in sync"
	if len(o.rolls) > 0 {
		goal = fmt.Sprintf("restart %d brokers", len(o.rolls[0].Brokers))
	}
	if n := len(o.Log); n == 0 || o.Log[n-1].Goal != goal || o.Log[n-1].Step != step {
		o.Log = append(o.Log, Entry{now, goal, s.words(), step})
	}
	if action.Verb == Finish {
		o.rolls, o.next, o.roller = o.rolls[1:], 0, roller{}
	}
	return action
}

func (o *Operator) decide(now time.Duration, s *Sight) (Action, string) {
	gone, longest := o.missing(now, s)
	overdue := longest > 0 && now-o.lastSeen[longest-1] >= o.config.ReplaceAfter
	if o.phase != between {
		if action, step := o.restart(now, s); step != "" && (action.Verb != Wait || !overdue) {
			return action, step
		}
	}
	switch {
	case gone > o.config.MostBroken:
		return Action{}, fmt.Sprintf("hold: more brokers are gone than max_broken (%d)", o.config.MostBroken)
	case overdue && s.Offline > 0:
		return Action{}, fmt.Sprintf("hold: broker %d may have the last copy of an offline partition", longest)
	case overdue && s.Copying:
		return Action{}, "wait for the last new broker to catch up"
	case overdue:
		o.lastSeen[longest-1] = now
		return Action{Replace, longest}, fmt.Sprintf("replace broker %d", longest)
	case o.config.LeadersBack && s.Misled > 0 && now >= o.elects && (s.UnderReplicated == 0 || gone > 0):
		o.elects = now + electsEvery
		return Action{Verb: Elect}, "move leaders back"
	case len(o.rolls) > 0:
		return o.roll(now, s, longest)
	case gone > 0:
		return Action{}, waitFor(longest)
	case s.UnderReplicated > 0:
		return Action{}, catchUp
	}
	return Action{}, "nothing"
}

const catchUp = "wait for replicas to catch up"

func waitFor(broker int) string { return fmt.Sprintf("wait for broker %d", broker) }

// missing counts the brokers that do not serve, and names the one that has not for longest; 0: all do.
func (o *Operator) missing(now time.Duration, s *Sight) (gone, longest int) {
	for i, b := range s.Brokers {
		if b == Serving || b == Removed || o.phase == away && o.rolls[0].Brokers[o.next] == i+1 {
			o.lastSeen[i] = now
			continue
		}
		if gone++; longest == 0 || o.lastSeen[i] < o.lastSeen[longest-1] {
			longest = i + 1
		}
	}
	return gone, longest
}

// restart goes on with the broker that it has stopped; without a step that one is back.
func (o *Operator) restart(now time.Duration, s *Sight) (Action, string) {
	r := &o.rolls[0]
	b := r.Brokers[o.next]
	is := s.Brokers[b-1]
	if o.phase == stopping && is == Down {
		o.phase, o.until = away, now+r.Away
	}
	step := fmt.Sprintf("restart broker %d", b)
	switch {
	case is == Serving || is == Removed:
		o.phase, o.next, o.until = between, o.next+1, now+max(r.Pause, o.config.Pause)
		return Action{}, ""
	case o.phase == away && now >= o.until:
		o.phase = starting
		return Action{Start, b}, step
	}
	return Action{}, step
}

// roll stops the next broker when it may.
func (o *Operator) roll(now time.Duration, s *Sight, gone int) (Action, string) {
	r := &o.rolls[0]
	for o.next < len(r.Brokers) && s.Brokers[r.Brokers[o.next]-1] == Removed {
		o.next++
	}
	last := o.next == len(r.Brokers)
	switch {
	case o.config.InSync && gone > 0:
		return Action{}, waitFor(gone)
	case (o.config.InSync || last) && s.UnderReplicated > 0:
		return Action{}, catchUp
	case last:
		return Action{Finish, r.ID}, "done"
	case now < o.until:
		return Action{}, "pause"
	case o.config.Strimzi:
		return o.rollLikeStrimzi(now, s)
	}
	b := r.Brokers[o.next]
	if s.Brokers[b-1] != Serving {
		return Action{}, waitFor(b)
	}
	o.phase = stopping
	return Action{Stop, b}, fmt.Sprintf("restart broker %d", b)
}

// words say what is amiss.
func (s *Sight) words() string {
	gone := 0
	for _, b := range s.Brokers {
		if b == Unready || b == Down {
			gone++
		}
	}
	var amiss []string
	for _, x := range []struct {
		n         int
		noun, how string
	}{{gone, "broker", "gone"}, {s.Offline, "partition", "offline"}, {s.UnderReplicated, "partition", "under-replicated"}, {s.Misled, "leader", "displaced"}} {
		if x.n > 1 {
			x.noun += "s"
		}
		if x.n > 0 {
			amiss = append(amiss, fmt.Sprintf("%d %s %s", x.n, x.noun, x.how))
		}
	}
	if len(amiss) == 0 {
		return "all is well"
	}
	return strings.Join(amiss, ", ")
}
