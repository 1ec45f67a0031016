// Command goclient is the client process of a measured run that uses Sarama or kafka-go. It is a
// module of its own, so that kafkasim does not depend on these libraries.
//
// Its argument is the path of a plan file. Like harness/clients/javaclient, it prints "ready" when its
// clients are connected, and executes JSON commands from stdin until stdin is closed.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"sync/atomic"
	"time"
)

// connectBackoff is the pause before the application repeats a call that failed.
const connectBackoff = 100 * time.Millisecond

// A plan is the JSON file that configures the process. Points in time are Unix nanoseconds.
type plan struct {
	Library     string          `json:"library"`
	JournalPath string          `json:"journal"`   // the journal already contains its header
	Index       uint16          `json:"index"`     // index of the producer or consumer group in the scenario
	Clients     []settings      `json:"clients"`   // of each producer instance, or of the consumer
	Topics      []string        `json:"topics"`    // names of the scenario's topics, by index
	Schedules   []string        `json:"schedules"` // each producer instance's file of entries; nil for a consumer
	RestartedAt int64           `json:"since"`     // records that were due earlier are skipped
	Reads       []string        `json:"reads"`     // topics that a consumer subscribes to
	StartAt     int64           `json:"begins"`    // when a consumer starts its client
	Commits     commitMode      `json:"commits"`
	Assignor    string          `json:"assignor"` // protocol name of the assignor; "" for the library's default
	Work        []time.Duration `json:"work"`     // processing times of successive records, repeated
}

// A commitMode says when a consumer commits.
type commitMode string

const (
	commitAutomatically    commitMode = "client"
	commitBeforeProcessing commitMode = "before"
	commitAfterProcessing  commitMode = "after"
)

// An application holds the state that all clients of the process share.
type application struct {
	plan
	journal  *journal
	slowdown atomic.Value // the float64 that multiplies the processing time
}

// A library holds the two parts of the application that depend on the client library.
type library struct {
	newProducer func(ctx context.Context, s settings, topic string, j *journal) (sendFunc, error)
	consume     func(ctx context.Context, s settings, m *member) error
}

func main() {
	log.SetFlags(0)
	if err := run(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func run(planPath string) error {
	a := &application{}
	text, err := os.ReadFile(planPath)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, &a.plan); err != nil {
		return err
	}
	l, found := map[string]library{
		"sarama": {newSaramaProducer, consumeWithSarama}, "kafka-go": {newKafkaGoProducer, consumeWithKafkaGo},
	}[a.Library]
	if !found {
		return fmt.Errorf("unknown library %q", a.Library)
	}
	if a.journal, err = openJournal(a.JournalPath); err != nil {
		return err
	}
	a.slowdown.Store(1.0)
	ctx, leave := context.WithCancel(context.Background())
	defer leave()
	go a.executeCommands(leave)
	if a.Schedules == nil {
		return a.runConsumer(ctx, l)
	}
	return a.runProducer(ctx, l)
}

// executeCommands reads the parent process's commands, and ends the process when the parent exits.
func (a *application) executeCommands(leave func()) {
	for commands := json.NewDecoder(os.Stdin); ; {
		var command struct {
			Slow  float64
			Leave bool
		}
		exitOnError(commands.Decode(&command))
		if command.Slow > 0 {
			a.slowdown.Store(command.Slow)
		}
		if command.Leave {
			a.journal.append(entry{Kind: kindLeaving})
			leave()
		}
	}
}

// exitOnError ends the process after an error that would leave its journal incomplete.
func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// report sends a status to the parent process.
func report(status string) {
	_, err := fmt.Fprintln(os.Stdout, status)
	exitOnError(err)
}

// sleepUntil sleeps until a Unix time in nanoseconds. It returns false as soon as ctx is done.
func sleepUntil(ctx context.Context, deadline int64) bool {
	select {
	case <-ctx.Done():
	case <-time.After(time.Until(time.Unix(0, deadline))):
	}
	return ctx.Err() == nil
}

// backOff logs the error of a library call and pauses, unless the call ended because of a shutdown.
func backOff(ctx context.Context, err error) {
	if err != nil && !errors.Is(err, ctx.Err()) {
		log.Print(err)
		sleepUntil(ctx, time.Now().Add(connectBackoff).UnixNano())
	}
}
