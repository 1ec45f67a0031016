package main

import (
	"context"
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
	var instances sync.WaitGroup
	for i, path := range a.Schedules {
		s, err := openSchedule(path)
		if err != nil {
			return err
		}
		if s.current == nil {
			continue
		}
		send, err := l.newProducer(ctx, a.Clients[i], a.Topics[s.current.Topic], a.journal)
		if err != nil {
			return err
		}
		instances.Go(func() {
			a.generate(ctx, s, send)
			<-ctx.Done()
			a.journal.append(entry{Kind: kindEnded, Producer: a.Index, Instance: uint16(i), Sequence: s.position})
		})
	}
	a.journal.reportReady()
	<-ctx.Done()
	instances.Wait()
	return nil
}

// generate sends each record when it is due. In a scheduled record, Offset is the key, or -1.
func (a *application) generate(ctx context.Context, s *schedule, send sendFunc) {
	idleSince := time.Now().UnixNano()
	for ; s.current != nil; s.advance() {
		record := s.current
		if record.ScheduledAt < a.RestartedAt {
			continue
		}
		if !sleepUntil(ctx, record.ScheduledAt) {
			return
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
}
