package tally

import "github.com/kafkasim/kafkasim/scenarios/scenario/metricname"

// TieredStorage holds the sizes and traffic of tiered topics, in bytes.
type TieredStorage struct {
	LocalBytes, RemoteBytes, UploadedBytes float64 // when the load ends
	PeakUploadLagBytes                     float64
	IsUploadLagUnknown                     bool // true on real Kafka
	ReadBytes                              float64
	ReadBytesByGroup                       []float64 // indexed like Spec.Groups; nil if only the total is known
}

// addTieredStorageMetrics adds the tiered.* metrics if the scenario has a tiered topic.
func (c *Counts) addTieredStorageMetrics(l *metricValueList) {
	if !c.Spec.HasTieredStorage() {
		return
	}
	t := c.Tiered
	isKnown := c.Tiered != nil
	if !isKnown {
		t = new(TieredStorage)
	}
	l.addOptionalValue(metricname.TieredLocalSize, "", t.LocalBytes, isKnown)
	l.addOptionalValue(metricname.TieredRemoteSize, "", t.RemoteBytes, isKnown)
	l.addOptionalValue(metricname.TieredUploaded, "", t.UploadedBytes, isKnown)
	l.addOptionalValue(metricname.TieredUploadLag, "", t.PeakUploadLagBytes, isKnown && !t.IsUploadLagUnknown)
	l.addOptionalValue(metricname.TieredRead, "", t.ReadBytes, isKnown)
	read := make([]float64, len(c.Spec.Groups))
	known := copy(read, t.ReadBytesByGroup)
	for g, bytes := range read {
		l.addOptionalValue(metricname.TieredRead, metricname.OfGroup(c.Spec.Groups[g].Name), bytes, g < known)
	}
}
