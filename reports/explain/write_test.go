package explain_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestSuggestedFlagsAreShellQuoted(t *testing.T) {
	explanation := explain.Explanation{Fixes: []explain.Fix{{Overrides: []scenario.Override{
		{Path: "producers.app.config.acks", Value: "all"},
		{Path: "producers.Ann's app.client_options.metadata_min_age", Value: "250 ms"},
	}}}}
	var text strings.Builder
	if err := explain.Write(&text, &explanation, 80); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"    Try:   --set producers.app.config.acks=all\n",
		"           --set 'producers.Ann'\\''s app.client_options.metadata_min_age=250 ms'\n",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("%q is not in\n%s", want, text.String())
		}
	}
}
