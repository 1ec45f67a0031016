package clusters

import "strings"

// Worsened returns the cluster with one change that cannot help it meet any of its objectives, and describes the
// change. The changes take turns.
//
// No objective is a mean or a ratio of the run, which a longer run or more records could improve.
func (c *Cluster) Worsened(seed int) (worse *Cluster, change string) {
	changes := []struct {
		name         string
		replacements []string
	}{
		{"a longer run", []string{"duration: 24 h", "duration: 48 h"}},
		{"a longer retention", []string{"config: {offsets.topic", "config: {log.retention.hours: 720, offsets.topic"}},
		{"a further fault", []string{
			"\nfaults: [", "\nfaults: [{at: 3 h, kind: broker_crash, target: broker 1, duration: 1 min}, ",
		}},
		{"a further weak topic", []string{
			"\ntopics:\n", "\ntopics:\n  - {name: weak, partitions: 1, replication_factor: 1}\n",
			"\nproducers:\n", "\nproducers:\n  - {name: to-weak, topic: weak, rate: 1/s, record_size: 1 KiB}\n",
		}},
	}
	chosen := changes[(seed+seed/len(changes))%len(changes)] // Each change gets both odd and even seeds.

	worse = new(*c)
	worse.YAML = strings.NewReplacer(chosen.replacements...).Replace(c.YAML)
	return worse, chosen.name
}
