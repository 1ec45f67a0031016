package sourcecode

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

func TestWeakLineThatNoEvaluatorReachesIsUnread(t *testing.T) {
	t.Parallel()
	for f, want := range map[*inventory.File]bool{
		{Path: "tune.rb", Text: "OPTIONS = {required_acks: 0}"}:                                           true,
		{Path: "job.py", Text: "run('kafka-topics --create --topic a --replication-factor 1')"}:           true,
		{Path: "tcp.go", Text: "package tcp\nfunc f() { acks := 0 }"}:                                     false,
		{Path: "app.py", Text: "from kafka import KafkaProducer\nacks = 1\np = KafkaProducer(acks=acks)"}: false,
	} {
		found, err := new(Reader).Read(t.Context(), []inventory.File{*f}, nil)
		if got := slices.ContainsFunc(found,
			func(f inventory.File) bool { return len(f.Code.Notes) > 0 }); err != nil || got != want {
			t.Errorf("%s: got unread %t and the error %v, want %t", f.Path, got, err, want)
		}
	}
}
