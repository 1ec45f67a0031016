package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnAboutSocketBuffers warns about the connection whose peak load most exceeds what its socket buffers
// carry at an ordinary round-trip time. That limit depends on the kernel and on the zones.
func (s *resolver) warnAboutSocketBuffers() {
	var worst *scenario.ConnectionLoad
	for _, l := range s.spec.ConnectionLoads() {
		// A load that one disk cannot write fails with any buffers.
		isBottleneck := l.Limit() < l.BytesPerSecond &&
			l.BytesPerSecond < float64(s.spec.Clusters[l.Cluster].Brokers[0].Hardware.DiskWrite)
		if isBottleneck && !l.IsSlow() && (worst == nil || l.Utilization() > worst.Utilization()) {
			worst = &l
		}
	}
	if worst == nil || len(s.spec.AutotuningOverrides(worst)) == 0 {
		return
	}
	s.warnCaveat(diag.SocketBuffersTooSmall, s.rawClusterAt(worst.Cluster).node.Position,
		"a connection of %s needs %.0f MB/s, but its socket buffers carry about %.0f MB/s, "+
			"depending on rtt_cross_rack and tcp_window_ratio. "+
			"To remove this limit, set %s",
		worst.Owner(), worst.BytesPerSecond/1e6, worst.Limit()/1e6, s.spec.DescribeAutotuning(worst))
}
