package render

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// summarizeTieredStorage returns a line on the sizes and traffic of tiered topics, if there are any.
func summarizeTieredStorage(set *result.Set) []SummaryLine {
	local := set.MeanOrZero(metricname.TieredLocalSize)
	remote := set.MeanOrZero(metricname.TieredRemoteSize)
	if local+remote == 0 {
		return nil
	}
	text := format.RoundedBytes(local) + " on the brokers and "
	if remote > 0 {
		text += format.RoundedBytes(remote) + " in the object store"
	} else {
		text += "nothing in the object store, which receives only closed segments"
	}
	if lag := set.MeanOrZero(metricname.TieredUploadLag); lag > local/10 { // A few segments are always waiting.
		text += "; up to " + format.RoundedBytes(lag) + " waited for upload"
	}
	if read := set.MeanOrZero(metricname.TieredRead); read > 0 {
		text += "; consumers read " + format.RoundedBytes(read) + " remotely"
	}
	return []SummaryLine{{Label: "Tiered", Text: text}}
}
