package replication

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
)

// The scripts in testdata/epochs operate on logs and their leader epochs. A log is written as runs
// of single-record batches: 0*3 1*2 means three records of epoch 0 followed by two of epoch 1. The
// commands are:
//
//	cache: build a cache from input lines of the form "epoch start"
//	assign, truncate-end, truncate-start, end-offset, latest: operate on that cache
//	log name=a start=0: create a log from the input records
//	lead log=a epoch=3: start a leader epoch
//	append log=a count=2: append records as the leader
//	fetch follower=b leader=a [rounds=1]: fetch until the logs match
//	retain log=a from=5: delete the records before an offset
func TestEpochScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/epochs", func(t *testing.T, path string) {
		t.Helper()
		script := epochScript{logs: map[string]*testLog{}}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			return script.run(t, d)
		})
	})
}

// A testLog is a log of single-record batches, each represented by its leader epoch, together with
// its epoch cache. Records with the same epoch and offset are identical.
type testLog struct {
	start        kafka.Offset
	recordEpochs []kafka.LeaderEpoch
	cache        EpochCache
	epoch        kafka.LeaderEpoch // epoch in which this log's replica is the leader
}

func (l *testLog) end() kafka.Offset { return l.start + kafka.Offset(len(l.recordEpochs)) }

func (l *testLog) append(epoch kafka.LeaderEpoch) {
	l.cache.Assign(epoch, l.end())
	l.recordEpochs = append(l.recordEpochs, epoch)
}

// becomeLeader starts a leader epoch at the log end.
func (l *testLog) becomeLeader(epoch kafka.LeaderEpoch) {
	l.epoch = epoch
	l.cache.Assign(epoch, l.end())
}

// truncate truncates the log to the given offset (UnifiedLog.truncateTo).
func (l *testLog) truncate(to kafka.Offset) {
	if to < l.start {
		l.reset(to)
		return
	}
	to = min(to, l.end())
	l.recordEpochs = l.recordEpochs[:to-l.start]
	l.cache.TruncateFromEnd(to)
}

func (l *testLog) reset(start kafka.Offset) { *l = testLog{start: start} }

func (l *testLog) deleteBefore(from kafka.Offset) {
	l.recordEpochs = l.recordEpochs[from-l.start:]
	l.start = from
	l.cache.TruncateFromStart(from)
}

// fetchOnce performs one fetch of at most count records from leader and applies the response to l
// (AbstractFetcherThread).
func (l *testLog) fetchOnce(
	leader *testLog,
	count int,
) (verdict FetchCheckResult, divergence DivergingEpoch, from kafka.Offset) {
	from = l.end()
	verdict, divergence = leader.cache.CheckFetch(l.cache.Latest(), from, leader.start, leader.end())
	switch verdict {
	case FetchDiverges:
		l.truncate(l.cache.TruncationOffset(divergence, from))
	case FetchOutOfRange:
		switch {
		case leader.end() < from:
			l.truncate(leader.end())
		case leader.start > from:
			l.reset(leader.start)
		}
	case FetchInRange:
		for ; count > 0 && l.end() < leader.end(); count-- {
			l.append(leader.recordEpochs[l.end()-leader.start])
		}
	}
	return verdict, divergence, from
}

type epochScript struct {
	cache EpochCache
	logs  map[string]*testLog
}

func (s *epochScript) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	switch d.Cmd {
	case "cache", "assign":
		if d.Cmd == "cache" {
			s.cache = EpochCache{}
		}
		for line := range strings.Lines(d.Input) {
			var epoch kafka.LeaderEpoch
			var start kafka.Offset
			if _, err := fmt.Sscan(line, &epoch, &start); err != nil {
				d.Fatalf(t, "%q: %v", line, err)
			}
			s.cache.Assign(epoch, start)
		}
		return s.cache.format()
	case "truncate-end":
		s.cache.TruncateFromEnd(kafka.Offset(kafkatest.IntArg(t, d, "at", 0)))
		return s.cache.format()
	case "truncate-start":
		s.cache.TruncateFromStart(kafka.Offset(kafkatest.IntArg(t, d, "at", 0)))
		return s.cache.format()
	case "latest":
		return fmt.Sprintf("%d\n", s.cache.Latest())
	case "end-offset":
		epoch, end := s.cache.EndOffset(kafka.LeaderEpoch(kafkatest.IntArg(t, d, "epoch", 0)),
			kafka.Offset(kafkatest.IntArg(t, d, "log-end", 0)))
		return fmt.Sprintf("epoch %d ends at %d\n", epoch, end)
	case "check":
		verdict, divergence := s.cache.CheckFetch(kafka.LeaderEpoch(kafkatest.IntArg(t, d, "epoch", -1)),
			kafka.Offset(kafkatest.IntArg(t, d, "from", 0)),
			kafka.Offset(kafkatest.IntArg(t, d, "start", 0)), kafka.Offset(kafkatest.IntArg(t, d, "log-end", 0)))
		return formatFetchCheckResult(verdict, divergence) + "\n"
	default:
		return s.runLogCommand(t, d)
	}
}

// runLogCommand runs the script commands that operate on whole logs.
func (s *epochScript) runLogCommand(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	var name string
	if d.HasArg("log") {
		d.ScanArgs(t, "log", &name)
	}
	log := s.logs[name]
	switch d.Cmd {
	case "log":
		d.ScanArgs(t, "name", &name)
		log = &testLog{start: kafka.Offset(kafkatest.IntArg(t, d, "start", 0))}
		s.logs[name] = log
		for word := range strings.FieldsSeq(d.Input) {
			epoch, count, _ := strings.Cut(word, "*")
			e, err1 := strconv.Atoi(epoch)
			n, err2 := strconv.Atoi(count)
			if err1 != nil || err2 != nil {
				d.Fatalf(t, "records %q", word)
			}
			for range n {
				log.append(kafka.LeaderEpoch(e))
			}
		}
	case "lead":
		log.becomeLeader(kafka.LeaderEpoch(kafkatest.IntArg(t, d, "epoch", 0)))
	case "append":
		for range kafkatest.IntArg(t, d, "count", 1) {
			log.append(log.epoch)
		}
	case "cut":
		log.truncate(kafka.Offset(kafkatest.IntArg(t, d, "to", 0)))
	case "retain":
		log.deleteBefore(kafka.Offset(kafkatest.IntArg(t, d, "from", 0)))
	case "fetch":
		return s.fetch(t, d)
	default:
		d.Fatalf(t, "unknown command %q", d.Cmd)
	}
	return log.format()
}

// fetch runs fetch rounds until the follower has caught up with the leader.
func (s *epochScript) fetch(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	var leaderName, followerName string
	d.ScanArgs(t, "leader", &leaderName)
	d.ScanArgs(t, "follower", &followerName)
	leader := s.logs[leaderName]
	follower := s.logs[followerName]
	var text strings.Builder
	for range kafkatest.IntArg(t, d, "rounds", 10) {
		latest := follower.cache.Latest()
		verdict, divergence, from := follower.fetchOnce(leader, 100)
		fmt.Fprintf(&text, "from %d, last epoch %d: %s\n", from, latest, formatFetchCheckResult(verdict, divergence))
		text.WriteString("  " + follower.format())
		if verdict == FetchInRange && follower.end() == leader.end() {
			break
		}
	}
	return text.String()
}

func formatFetchCheckResult(verdict FetchCheckResult, divergence DivergingEpoch) string {
	switch verdict {
	case FetchInRange:
		return "served"
	case FetchDiverges:
		return fmt.Sprintf("diverges, epoch %d ends at %d", divergence.Epoch, divergence.EndOffset)
	case FetchOutOfRange:
		return "OFFSET_OUT_OF_RANGE"
	default:
		return "no verdict"
	}
}

func (c *EpochCache) format() string {
	text := ""
	for _, e := range c.Entries {
		text += fmt.Sprintf("%d from %d\n", e.Epoch, e.StartOffset)
	}
	if text == "" {
		return "empty\n"
	}
	return text
}

// format returns the log's records as text, followed by its latest epoch if that epoch has no
// records yet.
func (l *testLog) format() string {
	text := fmt.Sprintf("%d:", l.start)
	for i := 0; i < len(l.recordEpochs); {
		n := i
		for n < len(l.recordEpochs) && l.recordEpochs[n] == l.recordEpochs[i] {
			n++
		}
		text += fmt.Sprintf(" %d*%d", l.recordEpochs[i], n-i)
		i = n
	}
	if n := len(l.cache.Entries); n > 0 && l.cache.Entries[n-1].StartOffset == l.end() {
		text += fmt.Sprintf(" (epoch %d begins)", l.cache.Entries[n-1].Epoch)
	}
	return text + "\n"
}
