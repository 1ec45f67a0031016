package explain_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestFlowModelBlamesTheTransactionTimeout(t *testing.T) {
	t.Parallel()
	for every, want := range map[string]bool{"40 s": true, "1 s": false} {
		spec, problems := parse.Scenario("txn.yaml", []byte(`scenario: txn
duration: 12 h
cluster: {brokers: 3}
topics: [{name: a, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 500/s, record_size: 1 KB, transactions: {every: `+every+`}, config: {transaction.timeout.ms: 20000}}]
`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if why := diagnoseWithoutReplay(t, new(result.Set), spec, "records.lost.expired").RootCause; strings.Contains(why, "transaction.timeout.ms") != want {
			t.Errorf("commits every %s: %q", every, why)
		}
	}
}
