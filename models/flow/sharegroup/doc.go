// Package sharegroup decides how many records the members of a share group take from each partition, and which
// records they lock, process twice or process out of order. Package consumers owns the clock, the members and the
// backlogs, and drives a [Group] through its exported methods.
//
// A Group owns the assignment, the locks, the polls in progress and the times of collapses. It reads the rest of
// its group through a [View]. It changes the group only through the five [Operations], and draws from the group's
// random stream. It also reads the run's scenario, record streams and topology, the [Input] from earlier stages and
// samples of the batch model, and changes none of them.
//
//   - core.go declares the View and the Operations, and group.go the Group and its preparation.
//   - step.go simulates a step, and capacity.go divides the members' capacity among the partitions.
//   - fetches.go has the sizes of batches and fetches, and the polls in progress.
//   - member_events.go and locks.go track the records that stopped members have acquired.
//   - duplicates.go counts the records that are delivered again.
//   - collapse.go decides when a busy partition gets a random backlog.
//   - state.go finds the outages during which the group's state cannot be written.
package sharegroup
