import KafkaMessages
package import KafkaClient
import KafkaProtocol
import Syscalls

extension KafkaClient {
    /// Waits until the leaders of a topic know a revision of its deleted rows.
    ///
    /// Each description of the table asks them, so from then on no broker plans a read without it.
    package func awaitDeletions(upTo revision: Int64, of name: String) throws(ClientError) {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Int64(answerTimeoutMs))
        let request: DescribeTableRequest = .init(topic: name)
        var asked: Set<Int32> = []
        for partition in try topic(name).partitions where asked.insert(partition.leaderId).inserted
        {
            while try withLeader(
                of: partition.partitionIndex, topic: name,
                { broker, _ throws(ClientError) in try broker.ask(request) }
            ).deletionsRevision < revision {
                guard Instant.now() < deadline else {
                    throw .refused(
                        .requestTimedOut, subject: "topic \(name)",
                        message: "a leader has not heard of the deletion yet")
                }
                Thread.sleep(milliseconds: 5)
            }
        }
    }
}
