package faults

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// IsSilent reports whether the failed brokers neither respond nor close their connections.
func (b *BrokerFault) IsSilent() bool {
	return b.Kind == scenario.BrokerPause || b.Kind == scenario.MachineLoss || b.Kind == scenario.RackLoss
}
