package repository

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/clue"
	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/dependency"
	"github.com/kafkasim/kafkasim/scenarios/inventory"
)

// isData reports whether a file is a table or a long JSON document that does not concern the audit, such
// as a dashboard or a test fixture. A table that lies directly in a given folder may be the traffic under
// any name.
func isData(ctx context.Context, f inventory.File, isInGivenFolder bool) bool {
	const headingBytes, longBytes = 256, 16 << 10
	switch strings.ToLower(path.Ext(f.Path)) {
	case ".csv":
		start := strings.ToLower(path.Base(path.Dir(f.Path)) + path.Base(f.Path) + f.Text[:min(len(f.Text), headingBytes)])
		return !isInGivenFolder && !slices.ContainsFunc([]string{"traffic", "throughput", "kafka", "messages", "records", "bytes", "/s,", "/s\n"},
			func(word string) bool { return strings.Contains(start, word) })
	case ".json":
		_, isApplication := configfile.ProfileOfFile(f.Path)
		return len(f.Text) > longBytes && !isApplication && !dependency.IsFile(f.Path) && !clue.MayHideFinding(ctx, strings.NewReader(f.Text))
	}
	return false
}

// isOwnOutput reports whether a text is the JSON output of an earlier audit, or the schema that init
// writes for editors. Both quote Kafka settings that no application uses.
func isOwnOutput(text string) bool {
	const headingBytes = 512
	return strings.HasPrefix(text, "{\n  \"verdict\": ") || strings.Contains(text[:min(len(text), headingBytes)], `"title": "kafkasim scenario"`)
}
