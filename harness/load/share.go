package load

import (
	"maps"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// javaShareConfig configures a Java share consumer. harness/clients/javaclient/Plan.java documents each field.
type javaShareConfig struct {
	Explicit       bool    `json:"explicit"`
	FailingShare   float64 `json:"failingShare"`
	FailureSeed    int64   `json:"failureSeed"`
	RejectsFailure bool    `json:"rejectsFailure"`
}

// fillShareConsumerConfig configures a member of a share group. It removes the settings that belong
// to the group in the cluster from the client's settings.
func (p *ClientProcessConfig) fillShareConsumerConfig(
	j *containerClientConfig,
	g *scenario.Group,
	settings map[string]string,
) {
	maps.DeleteFunc(settings, func(name, _ string) bool { return kafkaconfig.IsShareGroupSetting(name) })
	delete(settings, autoCommitKey)
	j.Share = &javaShareConfig{Explicit: g.Config.Share.Explicit}
	if j.Share.Explicit {
		settings[kafkaconfig.ShareAcknowledgementMode] = "explicit"
	}
	if f := g.Processing.Failing; f != nil {
		stream := rng.New(p.Seed, "group/"+g.Name, "failures")
		j.Share.FailingShare = f.Share
		j.Share.FailureSeed = int64(stream.Uint64())
		j.Share.RejectsFailure = f.Then == scenario.SkipRecord
	}
}
