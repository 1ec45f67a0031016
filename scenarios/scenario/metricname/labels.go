package metricname

import "strconv"

// A label follows the name of a metric: LagTime + OfGroup("billing") is "lag.time{group=billing}".
func label(key, value string) string { return "{" + key + "=" + value + "}" }

// OfCluster returns the label of a cluster.
func OfCluster(name string) string { return label("cluster", name) }

// OfBroker returns the label of a broker. With several clusters, pass it to InCluster.
func OfBroker(id int) string { return label("broker", strconv.Itoa(id)) }

// OfTopic returns the label of a topic. If several clusters have a topic of that name, pass it to InCluster.
func OfTopic(name string) string { return label("topic", name) }

// InCluster adds a cluster to the label of a broker or topic, as in "{cluster=east,broker=1}".
func InCluster(cluster, label string) string { return "{cluster=" + cluster + "," + label[1:] }

// OfProducer returns the label of a producer.
func OfProducer(name string) string { return label("producer", name) }

// OfGroup returns the label of a consumer group.
func OfGroup(name string) string { return label("group", name) }

// OfResource returns the label of a broker's resource, such as "cpu".
func OfResource(name string) string { return label("resource", name) }

// OfTraffic returns the label of a kind of traffic between zones, such as "replication".
func OfTraffic(kind string) string { return label("traffic", kind) }

// OfService returns the label of a service.
func OfService(name string) string { return label("service", name) }

// OfCaller returns the label of a caller of a service.
func OfCaller(name string) string { return label("caller", name) }

// OfStep returns the label of a step of a rollout.
func OfStep(number int) string { return label("step", strconv.Itoa(number)) }
