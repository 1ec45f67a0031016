package load

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/internal/system"
)

// A resourceUsageMeter is a kgo hook that counts the requests sent by a process's clients.
type resourceUsageMeter struct{ requestCount atomic.Int64 }

// OnBrokerWrite is a kgo hook that counts each successfully written request.
func (m *resourceUsageMeter) OnBrokerWrite(_ kgo.BrokerMetadata, _ int16, _ int, _, _ time.Duration, err error) {
	if err == nil {
		m.requestCount.Add(1)
	}
}

// resourceUsageEntry returns a journal entry with the process's request count and CPU time.
func (m *resourceUsageMeter) resourceUsageEntry() journal.Entry {
	e := journal.Entry{Kind: journal.ResourceUsage, Count: int32(min(m.requestCount.Load(), math.MaxInt32))}
	e.Offset = system.CPUTime().Nanoseconds()
	return e
}
