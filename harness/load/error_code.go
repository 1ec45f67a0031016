package load

import (
	"context"
	"errors"
	"net"
	"os"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// journalErrorCode maps a client error to the code that is stored in the journal.
func journalErrorCode(err error) int16 {
	var kafkaErr *kerr.Error
	var loss *kgo.ErrDataLoss
	var opErr *net.OpError
	var closedBeforeResponse *kgo.ErrFirstReadEOF
	switch {
	case err == nil:
		return 0
	case errors.Is(err, kgo.ErrRecordTimeout), errors.Is(err, context.DeadlineExceeded),
		errors.Is(err, os.ErrDeadlineExceeded):
		return journal.CodeTimedOut
	case errors.Is(err, kgo.ErrRecordRetries):
		return journal.CodeRetriesExhausted
	case errors.Is(err, kgo.ErrMaxBuffered):
		return journal.CodeBufferFull
	case errors.Is(err, kgo.ErrClientClosed):
		return journal.CodeClientClosed
	case errors.Is(err, context.Canceled):
		return journal.CodeCanceled
	case errors.As(err, &loss):
		return journal.CodeDataLoss
	case errors.As(err, &kafkaErr):
		return kafkaErr.Code
	case kgo.IsRetryableBrokerErr(err), errors.As(err, &opErr), errors.As(err, &closedBeforeResponse):
		return journal.CodeConnectionFailed
	}
	return journal.CodeOtherError
}
