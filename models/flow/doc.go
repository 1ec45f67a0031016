// Package flow runs a day: rates instead of records, hours in a moment. It counts volumes
// (backlogs, buffers, bytes, members) and asks the batch plane for times, by way of
// models/impact: nobody writes Kafka's rules a second time.
//
// A day is one replication. Nothing in it ticks; each part goes through the whole day by itself
// and hands on what the next one needs:
//
//  1. breakage.go and incident.go find the targets of faults that hit brokers, and put those
//     together that hit one replica set. day.go asks price what each incident costs the
//     partitions of each class, and draws one of those that it has simulated. reigns.go knows
//     who leads a partition from then on, until controllers give it back.
//  2. writers.go, route.go and standby.go: what producers hold, drop, give up or send elsewhere
//     while partitions do not answer. What is left is a stream: what a producer brings to a
//     topic, by time and partition.
//  3. readers.go: a consumer group. While all keep up it goes from one event to the next; else in
//     steps that are short beside the age of its lag. work.go is a member at work, sleeper.go one
//     whose process stands still, crew the members and their coordinator, by Kafka's own machines,
//     and deserted.go what they do without a broker. scaling.go shows the group to its autoscaler,
//     nodes.go lets members wait for room, for which groups that share it go through the day together;
//     commits.go sums up what members have not committed; handover.go, retention.go and state.go are
//     what happens to a partition meanwhile. forward.go makes a stream of what a group copies on,
//     and mirror.go stops it while it cannot write.
//  4. machines.go, lines.go, usual.go and sheet.go: the load of brokers, time lines, what the
//     quiet hours were like, and the ledger, in the same tally.Sheet that the batch plane fills.
//
// Between 2 and 3, services.go takes the services around Kafka through the day (services/lapse): they hear for how long
// writes wait, and say what they have published and how fast members work that call them.
//
// moving.go simulates all replicas that catch up, partition by partition: those of reassignments, and those of brokers that
// return (copying.go) after their log recovery (recovery.go). bandwidth.go divides what machines, fetchers and throttles
// allow among them, and contention.go adds the latency that this causes for clients. shifts.go has where
// partitions stand from then on, and disks.go how large logs are, and when a disk is full.
//
// What a broker carries beside the load is a surge: bandwidth.go makes those of replicas that
// catch up, archive.go for readers that are further behind than the memory
// of their brokers goes back. credit.go is what a machine has saved for bursts. quota.go is how many records a second
// quotas let through: quota_writers.go holds producers to that before any day begins, quota_readers.go a group step by step.
//
// TestDayAgainstTruth (models) holds days against the batch plane.
package flow
