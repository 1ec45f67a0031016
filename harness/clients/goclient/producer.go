package main

import (
	"context"
	"encoding/binary"
	"strconv"
	"sync"
	"time"
)

// A sendFunc passes a record to the library, which later journals the outcome. It blocks only
// while the library accepts no records, and at most until ctx is done.
type sendFunc func(ctx context.Context, record *entry, key, value []byte)

// runProducer runs all instances of one producer until ctx is done. It does not flush, because the
// ledger ignores outcomes after the end of the run.
func (a *application) runProducer(ctx context.Context, l library) error {
	records := make([]entry, len(a.Records)/binary.Size(entry{}))
	if _, err := binary.Decode(a.Records, binary.LittleEndian, records); err != nil {
		return err
	}
	schedules := make([][]entry, len(a.Clients))
	for _, record := range records {
		schedules[record.Instance] = append(schedules[record.Instance], record)
	}
	var instances sync.WaitGroup
	for i, schedule := range schedules {
		if len(schedule) == 0 {
			continue
		}
		send, err := l.newProducer(ctx, a.Clients[i], a.Topics[schedule[0].Topic], a.journal)
		if err != nil {
			return err
		}
		instances.Go(func() {
			next := a.generate(ctx, schedule, send)
			<-ctx.Done()
			a.journal.append(entry{Kind: kindEnded, Producer: a.Index, Instance: uint16(i), Sequence: int64(next)})
		})
	}
	a.journal.reportReady()
	<-ctx.Done()
	instances.Wait()
	return nil
}

// generate sends each record when it is due, and returns the position of the first unsent one. In
// a scheduled record, Offset is the key, or -1.
func (a *application) generate(ctx context.Context, schedule []entry, send sendFunc) int {
	idleSince := time.Now().UnixNano()
	for i := range schedule {
		record := &schedule[i]
		if record.ScheduledAt < a.RestartedAt {
			continue
		}
		if !sleepUntil(ctx, record.ScheduledAt) {
			return i
		}
		var key []byte
		if record.Offset >= 0 {
			key = strconv.AppendInt(nil, record.Offset, 10)
		}
		sent := record.withKind(record.Kind)
		sent.GeneratorDelay = time.Now().UnixNano() - max(record.ScheduledAt, idleSince)
		a.journal.append(sent)
		send(ctx, record, key, buildValue(record))
		idleSince = time.Now().UnixNano()
	}
	return len(schedule)
}
