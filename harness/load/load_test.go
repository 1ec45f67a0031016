package load

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// childProcessEnvVar is the environment variable that makes TestMain run the test binary as a client
// process.
const childProcessEnvVar = "LOAD_TEST_PLAN"

// TestMain lets tests start this binary as a client process.
func TestMain(m *testing.M) {
	if os.Getenv(childProcessEnvVar) != "" {
		if err := Main(context.Background(), os.Args[len(os.Args)-1], os.Stdin, os.Stdout, os.Stderr); err != nil {
			_, _ = fmt.Fprintln(os.Stderr, err)
			os.Exit(1) //nolint:forbidigo // TestMain sets the exit code of the process
		}
		os.Exit(0) //nolint:forbidigo // TestMain sets the exit code of the process
	}
	os.Exit(m.Run()) //nolint:forbidigo // TestMain sets the exit code of the process
}

// specWithClients returns a scenario with the topics "events" and "copies" and the given YAML for
// its clients.
func specWithClients(t *testing.T, clients string) *scenario.Spec {
	t.Helper()
	text := `scenario: load
duration: 2 s
cluster: {brokers: 3}
topics: [{name: events, partitions: 6, replication_factor: 3}, {name: copies, partitions: 3, replication_factor: 3}]
` + clients
	spec, problems := parse.Scenario("load.yaml", []byte(text), parse.Options{})
	for _, p := range problems {
		t.Error(p)
	}
	if t.Failed() {
		t.FailNow()
	}
	return spec
}

// startFakeCluster starts an in-process cluster in which brokers 0 to 2 each lead two partitions of
// the topic "events".
func startFakeCluster(t *testing.T, more ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	c, err := kfake.NewCluster(append(more, kfake.NumBrokers(3), kfake.SeedTopics(6, "events"),
		kfake.GroupMinSessionTimeout(time.Second),
		kfake.BrokerConfigs(map[string]string{"group.initial.rebalance.delay.ms": "0"}))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	for p := range int32(6) {
		if err := c.MoveTopicPartition("events", p, p%3); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func newTestProcessConfig(t *testing.T, spec *scenario.Spec, c *kfake.Cluster, role string) ClientProcessConfig {
	t.Helper()
	return ClientProcessConfig{
		Spec:    spec,
		Role:    role,
		Member:  1,
		Seeds:   c.ListenAddrs(),
		Zero:    time.Now().Add(300 * time.Millisecond),
		Seed:    7,
		Journal: filepath.Join(t.TempDir(), "journal"),
	}
}

// An inProcessClient is a producer, consumer or service that runs in a goroutine of the test
// instead of in a child process.
type inProcessClient struct {
	t             *testing.T
	processConfig ClientProcessConfig
	commandPipe   *io.PipeWriter
	done          chan error
}

func startInProcessClient(t *testing.T, p ClientProcessConfig) *inProcessClient {
	t.Helper()
	in, out := io.Pipe()
	r := &inProcessClient{t: t, processConfig: p, commandPipe: out, done: make(chan error, 1)}
	go func() { r.done <- runClientProcess(context.Background(), p, in, io.Discard, func(string) {}) }()
	t.Cleanup(func() { _ = out.Close() })
	return r
}

func (r *inProcessClient) sendCommand(line string) {
	r.t.Helper()
	if _, err := io.WriteString(r.commandPipe, line+"\n"); err != nil {
		r.t.Fatal(err)
	}
}

// shutDown stops the client gracefully and returns its journal.
func (r *inProcessClient) shutDown() journal.File {
	r.t.Helper()
	r.sendCommand(`{"leave":true}`)
	select {
	case err := <-r.done:
		if err != nil {
			r.t.Fatal(err)
		}
	case <-time.After(30 * time.Second):
		r.t.Fatal("the process did not leave")
	}
	return readJournal(r.t, r.processConfig.Journal)
}

func readJournal(t *testing.T, path string) journal.File {
	t.Helper()
	f, err := journal.Read(path)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// waitForJournal polls a journal until cond is true of its entries, and returns the journal.
func waitForJournal(t *testing.T, path, what string, cond func([]journal.Entry) bool) journal.File {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		f, err := journal.Read(path)
		if errors.Is(err, os.ErrNotExist) ||
			(err != nil && strings.Contains(err.Error(), "journal: ") && time.Until(end) > 29*time.Second) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		if cond(f.Entries) {
			return f
		}
	}
	t.Fatalf("%s: it did not happen", what)
	return journal.File{}
}

func countEntries(entries []journal.Entry, kind journal.EntryKind) int {
	n := 0
	for i := range entries {
		if entries[i].Kind == kind {
			n++
		}
	}
	return n
}

func hasAtLeastEntries(n int, kind journal.EntryKind) func([]journal.Entry) bool {
	return func(entries []journal.Entry) bool { return countEntries(entries, kind) >= n }
}

// readCommittedRecords reads the topic "events" with read_committed isolation and returns every
// occurrence of each record ID.
func readCommittedRecords(t *testing.T, c *kfake.Cluster) map[journal.RecordID][]kgo.Record {
	t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.ConsumeTopics("events"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	ends, err := kadm.NewClient(cl).ListEndOffsets(ctx, "events")
	if err != nil {
		t.Fatal(err)
	}
	remaining := int64(0)
	ends.Each(func(o kadm.ListedOffset) { remaining += o.Offset })
	all := map[journal.RecordID][]kgo.Record{}
	for remaining > 0 {
		fetches := cl.PollFetches(ctx)
		if err := ctx.Err(); err != nil {
			t.Fatal(err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			remaining--
			if r.Attrs.IsControl() {
				return
			}
			id, _, err := DecodeRecordValue(r.Value)
			if err != nil {
				t.Error(err)
			}
			all[id] = append(all[id], *r)
		})
	}
	return all
}

// commitRejectionError returns the error with which rejectCommits fails offset commits.
func commitRejectionError() *kerr.Error { return kerr.GroupAuthorizationFailed }

func rejectCommits(c *kfake.Cluster) {
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Err: commitRejectionError(), Count: -1})
}

// processOnePoll has a consumer process the given number of records as one poll. It returns the
// consumer and a list of Unix nanosecond times: the start of processing, followed by the completion
// of each record.
func processOnePoll(t *testing.T, spec *scenario.Spec, records int) (*consumer, []int64) {
	t.Helper()
	p := ClientProcessConfig{
		Spec: spec, Role: journal.RoleConsumer, Member: 1, Journal: filepath.Join(t.TempDir(), "journal"),
	}
	r := &clientRunner{processConfig: p}
	r.slowdownFactorBits.Store(0x3ff0000000000000) // set the slowdown factor to 1.0, as float64 bits
	if err := r.createJournal(nil); err != nil {
		t.Fatal(err)
	}
	m := &consumer{clientRunner: r, group: &spec.Groups[0], processor: newRecordProcessor(&p, &spec.Groups[0])}
	ends := []int64{nowNanos()}
	m.processRecords(t.Context(), ends[0], makePolledRecords(records))
	for _, e := range readJournal(t, p.Journal).Entries {
		ends = append(ends, e.AtUnixNanos)
	}
	return m, ends
}
