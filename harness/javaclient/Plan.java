package kafkasim;

import java.util.List;
import java.util.Map;

/**
 * What the process is to do, as harness/load writes it (java.go).
 *
 * @param journal  a file that has its header
 * @param index    of the producer or group in the scenario
 * @param clients  the settings of each client, by Kafka's names: of a producer's instances, or of one member
 * @param topics   the scenario's, by their index
 * @param records  a producer's, as entries of a journal; null for a member
 * @param since    what of them was due before is another life's; 0: the first life
 * @param reads    topics that a member subscribes to
 * @param begins   when a member joins its group; one that is there from the beginning makes its client then
 * @param commits  who commits: "client", or the application "before" or "after" it processes a poll, or with its "transaction"
 * @param waits    a member that commits before it processes a poll does without one that it cannot commit
 * @param every    how long a producer's transaction lasts, in ns; 0: it has none
 * @param threads  on which a member processes records
 * @param work     how long each record takes, in ns, over and over
 * @param copies   what a member makes of the records that it reads; null: nothing
 */
record Plan(String journal, int index, List<Map<String, Object>> clients, List<String> topics, byte[] records, long since,
	List<String> reads, long begins, String commits, boolean waits, long every, int threads, long[] work, Copies copies) {
	/**
	 * How a member writes a copy of each record.
	 *
	 * @param settings its producer's
	 * @param topic    into which it writes
	 * @param producer by which the copies are known, and with instance whose they are
	 * @param first    sequence of the first one
	 * @param every    how long a transaction lasts, in ns; 0: there is none
	 */
	record Copies(Map<String, Object> settings, String topic, int producer, int instance, long first, long every) {}
}
