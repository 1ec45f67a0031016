package peak

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/sizing"
)

const month = 30 * 24 * time.Hour

// A Price holds the monthly totals of a cluster, in its catalogue's currency. They are 0 if it cannot be priced.
type Price struct {
	// WithPeak is the total of the month in which a temporary peak starts, or of every month with permanent traffic.
	WithPeak float64
	// Afterwards is the total at today's traffic, after undoing all that can be undone.
	Afterwards float64
	// AddedConsumers is the price of the additional consumers' machines, which the totals leave out.
	AddedConsumers float64
	// Kept is how long the larger cluster is paid for, or 0 if the traffic is permanent.
	Kept time.Duration
	// BrokersAfterwards is the number of brokers that Afterwards pays for.
	BrokersAfterwards int
}

// priceOf prices cluster c, which returns to the brokers of cluster after when a temporary peak has ended.
func (s *Search) priceOf(c, after *Cluster) Price {
	total := func(brokers *Cluster, traffic float64) float64 {
		d := c.demand.Scaled(traffic)
		disk := brokers.Hardware().Disk
		if !c.Catalogue.Quotas(c.Hardware()).CanShrinkVolumes {
			disk = max(disk, c.Hardware().Disk)
		}
		if p := c.Catalogue.PriceCluster(&d, &brokers.Spec.Clusters[0], disk); p != nil {
			return p.Cost.Total()
		}
		return 0
	}
	isTooSmallToday := slices.ContainsFunc(s.today.Limits, func(l sizing.Limit) bool {
		return l.IsExceededAt(1) && s.today.isRaisedByBrokers(&l)
	})
	if (after == s.today && (c.IsNew() || (isTooSmallToday && s.Traffic.For > 0))) ||
		!c.Catalogue.Quotas(c.Hardware()).CanRemoveBrokers {
		after = c
	}
	added := 0
	for i := range c.Spec.Groups {
		added += c.Spec.Groups[i].MaxMembers() - s.today.Spec.Groups[i].MaxMembers()
	}
	p := Price{
		WithPeak:       total(c, s.Traffic.Factor),
		Afterwards:     total(after, 1),
		AddedConsumers: sizing.MonthlyPrice(float64(added) * c.Catalogue.ConsumerHourlyPrice()),
	}
	p.BrokersAfterwards = after.Brokers()
	if s.Traffic.For == 0 || p.WithPeak == 0 {
		return p
	}
	p.Kept = s.Traffic.For
	if s.holdsPeakDataOnTemporaryDisks(c, after) {
		p.Kept += s.longestRetention()
	}
	share := func(d time.Duration) float64 { return min(1, d.Seconds()/month.Seconds()) }
	idle := total(c, 1)
	p.WithPeak = p.Afterwards + float64(share(p.Kept)*(idle-p.Afterwards)) +
		float64(share(s.Traffic.For)*(p.WithPeak-idle))
	p.AddedConsumers *= share(s.Traffic.For)
	return p
}

// holdsPeakDataOnTemporaryDisks reports whether the disks that remain after the peak are too small for its data.
func (s *Search) holdsPeakDataOnTemporaryDisks(c, after *Cluster) bool {
	size := c.Hardware().Disk
	if c.volume() == nil {
		size = after.Hardware().Disk
	} else if c.Brokers() == after.Brokers() {
		return false
	}
	return size > 0 &&
		sizing.DiskBytesAt(after.Spec, s.Traffic.Factor, s.Traffic.For) > float64(size)*sizing.MaxDiskUsage(c.Spec)
}

// longestRetention returns the time until the brokers have deleted the records of the peak, up to a month.
func (s *Search) longestRetention() (longest time.Duration) {
	spec := s.today.Spec
	for t, rate := range spec.PartitionWriteRatesByTopic(0) {
		config := &spec.Topics[t].Config
		retention := config.RetentionTime
		if config.IsTiered() {
			retention, _ = config.LocalRetention()
		}
		if rate > 0 && !spec.IsCleaned(t) {
			longest = max(longest, min(retention, month))
		}
	}
	return longest
}
