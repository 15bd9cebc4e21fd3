import ClusterBroker
import ClusterReplication
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// DescribeLogDirs (key 35): the data directories, what is in them, and how much room is left (KIP-113).
///
/// A leader also tells what its partition has in the object store, in a tagged field of Strom's own.
///
/// - v3: an error for the whole answer
/// - v4: the size of the disk (KIP-827)
/// - v5: whether a directory is cordoned (KIP-1066)
package enum DescribeLogDirs: Api {
    package static let key = ApiKey.describeLogDirs
    package static let versions: ClosedRange<Int16> = 1...5

    typealias Entry = DescribeLogDirsResponse.Results

    package static func begin(
        _ request: DescribeLogDirsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let asked = request.topics.map { topics in
            Dictionary(topics.map { ($0.topic, Set($0.partitions)) }) { $0.union($1) }
        }
        var response = DescribeLogDirsResponse()
        response.results = context.broker.directories.statuses.map { directory in
            var entry: Entry = .init(logDir: directory.path)
            guard directory.isOnline, let space = directory.space else {
                entry.errorCode = ErrorCode.kafkaStorageError.rawValue
                return entry
            }
            entry.totalBytes = space.total
            entry.usableBytes = space.available
            entry.isCordoned = directory.isCordoned
            entry.topics = topics(in: directory, asked)
            return entry
        }
        return .reply(context.reply(response))
    }

    /// Lists the requested partitions that are in a directory, or all of them if `asked` is nil.
    private static func topics(
        in directory: LogDirectories.DirectoryStatus, _ asked: [String: Set<Int32>]?
    ) -> [Entry.Topics] {
        typealias Row = (replica: Replica, byteCount: Int64, lag: Int64, isFuture: Bool)
        let rows: [Row] =
            directory.replicas.map { ($0, $0.status.byteCount, 0, false) }
            + directory.incoming.map { ($0.replica, $0.byteCount, $0.lag, true) }
        let wanted = rows.filter { row in
            let topic = row.replica.partition.topic
            let index = row.replica.partition.partition
            return asked.map { $0[topic]?.contains(index.rawValue) ?? false } ?? true
        }
        var topics: [Entry.Topics] = []
        for row in wanted.sorted(by: { $0.replica.partition < $1.replica.partition }) {
            if topics.last?.name != row.replica.partition.topic {
                topics.append(Entry.Topics(name: row.replica.partition.topic))
            }
            let partition: Entry.Topics.Partitions = .init(
                partitionIndex: row.replica.partition.partition.rawValue,
                partitionSize: row.byteCount, offsetLag: row.lag, isFutureKey: row.isFuture,
                storedBytes: row.replica.storedByteCount ?? -1)
            topics[topics.count - 1].partitions.append(partition)
        }
        return topics
    }
}
