// Package transactions simulates producers that hold their records back while they commit. A transaction that waits
// for one partition or for its coordinator stalls its whole instance, and may time out.
//
// It reads the write stalls and read outages of the effects.Log, the coordinator and marker outages of package
// incidents, the producers' rates and crashes, and the record streams. It owns no state: Stage.Simulate returns the
// periods in which producers drop records.
//
// Outside itself, it changes only the effects.Log. It replaces the write stalls of these producers, removes their
// record releases, adds read outages and raises the longest stall of their topics.
//
//   - instance.go simulates the transactions of one instance, and history.go evaluates the delayed ones.
//   - effects.go turns them into write stalls and read outages.
//   - overflow.go finds the held records that do not fit into the buffer after a commit.
package transactions
