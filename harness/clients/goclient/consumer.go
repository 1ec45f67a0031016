package main

import (
	"context"
	"slices"
	"sync"
	"time"
)

// maxOversleep is the most oversleep that is deducted from the processing time of the next record.
const maxOversleep = 2 * time.Millisecond

type topicPartition struct {
	topic     string
	partition int32
}

// A member is the application of one consumer. It processes one record at a time, and journals each
// as a poll of its own. harness/measure reads its commits and generations from the offsets topic.
type member struct {
	*application

	worker    sync.Mutex // held while a record is processed; guards the next two fields
	processed int
	busyUntil time.Time // when the last record's processing was due to end

	positions sync.Map // the offset after the last record, by topicPartition
}

// runConsumer runs one consumer until ctx is done.
func (a *application) runConsumer(ctx context.Context, l library) error {
	sleepUntil(ctx, a.StartAt) // The commit timer starts with the client.
	if err := l.consume(ctx, a.Clients[0], &member{application: a}); err != nil {
		return err
	}
	a.journal.append(entry{Kind: kindEnded})
	return nil
}

// recordOwnership journals that a partition was assigned or revoked.
func (m *member) recordOwnership(kind uint8, p topicPartition) {
	m.positions.Delete(p)
	m.journal.append(entry{Kind: kind, Topic: m.topicIndex(p), Partition: p.partition})
}

func (m *member) topicIndex(p topicPartition) uint16 { return uint16(slices.Index(m.Topics, p.topic)) }

// process waits until no other record is being processed, and then sleeps for the processing time.
func (m *member) process(p topicPartition, offset int64, value []byte) {
	m.worker.Lock()
	defer m.worker.Unlock()
	topic := m.topicIndex(p)
	if position, found := m.positions.Swap(p, offset+1); found && position.(int64) > offset {
		m.journal.append(entry{
			Kind:      kindReset,
			Code:      codeDataLoss,
			Topic:     topic,
			Partition: p.partition,
			Offset:    offset,
			Count:     int32(position.(int64) - offset),
		})
	}
	m.journal.append(entry{Kind: kindPolled, Topic: topic, Partition: p.partition, Offset: offset, Count: 1})
	if time.Since(m.busyUntil) > maxOversleep {
		m.busyUntil = time.Now()
	}
	m.busyUntil = m.busyUntil.Add(time.Duration(float64(m.Work[m.processed%len(m.Work)]) * m.slowdown.Load().(float64)))
	m.processed++
	time.Sleep(time.Until(m.busyUntil))
	e := describeValue(value)
	e.Kind, e.Topic, e.Partition, e.Offset = kindProcessed, topic, p.partition, offset
	m.journal.append(e)
}
