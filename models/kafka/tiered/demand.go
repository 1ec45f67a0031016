package tiered

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The broker settings that limit uploads.
const (
	UploadQuotaSetting   = "remote.log.manager.copy.max.bytes.per.second"
	CopierThreadsSetting = "remote.log.manager.copier.thread.pool.size"
)

// An UploadDemand is what uploads need from an average broker at a scenario's mean rates. Peaks do not
// count, because segments can wait on disk.
type UploadDemand struct {
	BytesPerSecond float64
	// The needed fractions of the quota, of the copier threads, and of the single connection of a
	// partition of BusiestTopic.
	Quota, Threads, Connection float64
	BusiestTopic               string
	configuredQuota            float64
}

// SteadyUploads returns the demand of a cluster's tiered topics.
func SteadyUploads(spec *scenario.Spec, cluster int) (d UploadDemand) {
	if !spec.HasTieredStorage() {
		return d
	}
	c := &spec.Clusters[cluster]
	d.configuredQuota = float64(c.Config.Tiered.CopyBytesPerSecond)
	for i, rate := range spec.PartitionWriteRatesByTopic(0) {
		t := &spec.Topics[i]
		if t.Cluster != cluster || !t.Config.IsTiered() || rate == 0 {
			continue
		}
		led := rate * float64(t.Partitions) / float64(len(c.Brokers))
		segment := t.ClosedSegmentBytes(rate)
		limit := PartitionUploadRate(c, segment)
		d.BytesPerSecond += led
		d.Quota += led / UploadQuota(c, segment)
		d.Threads += led / limit / float64(c.Config.Tiered.CopierThreads)
		if rate/limit > d.Connection {
			d.Connection = rate / limit
			d.BusiestTopic = t.Name
		}
	}
	return d
}

// BrokerLimit returns the bytes per second that a broker can upload, and the setting that limits them.
// The rate is 0 if there are no uploads.
func (d *UploadDemand) BrokerLimit() (bytesPerSecond float64, setting string) {
	switch {
	case d.BytesPerSecond == 0:
		return 0, ""
	case d.Quota > d.Threads:
		return d.BytesPerSecond / d.Quota, UploadQuotaSetting
	}
	return d.BytesPerSecond / d.Threads, CopierThreadsSetting
}

// Overload returns why uploads cannot keep up and what helps, or empty strings if they keep up.
func (d *UploadDemand) Overload() (reason, fix string) {
	if d.Connection > 1 {
		return "a partition of topic " + d.BusiestTopic + " receives more than one connection can upload",
			"add partitions to that topic"
	}
	if limit, setting := d.BrokerLimit(); d.BytesPerSecond > limit {
		return fmt.Sprintf("a broker can upload %.1f MB/s, and needs %.1f MB/s on average",
			limit/1e6, d.BytesPerSecond/1e6), "raise " + setting
	}
	return "", ""
}

// OverloadWarnings returns a warning for each cluster whose uploads cannot sustain the mean load.
func OverloadWarnings(spec *scenario.Spec) (warnings []diag.Warning) {
	for i := range spec.Clusters {
		d := SteadyUploads(spec, i)
		if reason, fix := d.Overload(); reason != "" {
			warnings = append(warnings, diag.UploadsOverloaded.Warning(
				"uploads to the object store cannot sustain this load, so the disks eventually fill up: "+reason+"; "+
					fix))
		}
	}
	return warnings
}

// QuotaWarnings returns a warning for each cluster whose uploads keep up only because they exceed their quota.
func QuotaWarnings(spec *scenario.Spec) (warnings []diag.Warning) {
	for i := range spec.Clusters {
		if d := SteadyUploads(spec, i); d.BytesPerSecond > d.configuredQuota && d.Quota <= 1 {
			warnings = append(warnings, diag.UploadQuotaExceeded.Warningf(
				"each broker uploads %.1f MB/s despite its upload quota of %.1f MB/s, "+
					"because Kafka lets one whole segment pass every %d s; "+
					"with a smaller segment.bytes, uploads could fall behind", d.BytesPerSecond/1e6,
				d.configuredQuota/1e6, quotaMemorySeconds))
		}
	}
	return warnings
}
