package result_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// Stored results contain the wording of earlier releases, which must still be recognized.
func TestOverloadWarningsAreParsed(t *testing.T) {
	const details = ", first about 1 h into the run"
	for _, prefix := range []string{
		result.OverloadWarning(1, "network in", "").Text,
		result.OverloadWarning(3, "network in", "").Text,
		"1 broker gets more than its network in can do",
		"3 brokers get more than their network in can do",
	} {
		resource, rest, ok := result.ParseOverloadWarning(prefix + details + " (in 1 of 3 runs)")
		if !ok || resource != "network in" || rest != details {
			t.Errorf("%q: got %q, %q, %t", prefix, resource, rest, ok)
		}
	}
	if result.IsOverloadWarning("a broker stopped because its disk was full") {
		t.Error("another warning counts as an overload")
	}
}
