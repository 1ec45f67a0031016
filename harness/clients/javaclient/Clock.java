package kafkasim;

import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The wall clock, in nanoseconds since the Unix epoch. All containers on a host share it. */
final class Clock {
	private static final long NANOS_PER_SECOND = 1_000_000_000;
	/** The longest interval between two checks of whether a sleep was cancelled. */
	private static final long CANCEL_CHECK_NANOS = NANOS_PER_SECOND / 20;

	private Clock() {}

	static long now() {
		Instant now = Instant.now();
		return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
	}

	/** Sleeps until the deadline. Returns false if the sleep was cancelled before that. */
	static boolean sleepUntil(long deadline, BooleanSupplier cancelled) {
		for (long remaining = deadline - now(); remaining > 0; remaining = deadline - now()) {
			if (cancelled.getAsBoolean()) {
				return false;
			}
			LockSupport.parkNanos(Math.min(remaining, CANCEL_CHECK_NANOS));
		}
		return true;
	}
}
