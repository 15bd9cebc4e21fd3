import ClusterBroker
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables

/// Tells whether readers of a table see all writes that were acknowledged before some moment.
///
/// Readers stop at the first open transaction, and a merged table follows its input. A statement that changes the rows
/// which it reads would write old rows back if it began before they have caught up. The first call notes the ends of the
/// logs, and the caller repeats it with those `ends` until nothing is left to wait for.
struct ReadBarrier {
    private let call: ApiCall
    private let table: TopicLeaders
    /// The topic to which producers write.
    private let written: TopicLeaders
    private let ends: [Int64]

    init(_ call: ApiCall) throws {
        try call.requireRead(of: call.parameters[0])
        self.call = call
        table = try TopicLeaders(of: call.parameters[0], by: call.client)
        written = try TopicLeaders(forWritingTo: call.parameters[0], by: call.client)
        let body: JSON = try call.body()
        _ = try BodyValue(body).object(["ends"])
        guard let given = body["ends"] else {
            let logs = written.ranges(of: Array(written.partitions), .readUncommitted)
            ends = try written.partitions.map { try logs[$0]?.get().upperBound.rawValue ?? 0 }
            return
        }
        ends = given.items?.compactMap(\.integer) ?? []
        guard ends.count == given.items?.count else {
            throw ApiError(400, "ends must be a list of offsets")
        }
    }

    func json() throws -> JSON {
        .object([("ends", .array(ends.map(JSON.int))), ("waitsFor", JSON(try obstacle()))])
    }

    private func obstacle() throws -> String? {
        func firstBehind(in topic: TopicLeaders) throws -> Int32? {
            try zip(topic.partitions, zip(topic.stableRanges(), ends)).first {
                $1.0.upperBound.rawValue < $1.1
            }?.0
        }
        guard let partition = try firstBehind(in: table) else { return nil }
        guard let blocked = written.name == table.name ? partition : try firstBehind(in: written)
        else {
            return "the merging of partition \(partition) of \(written.name)"
        }
        let oldest: ActiveProducer? =
            (try? call.client.producers(topic: written.name, partition: blocked))?
            .filter { $0.transactionStart != nil }.min {
                $0.transactionStart ?? .zero < $1.transactionStart ?? .zero
            }
        let name: String? = oldest.map { producer in
            var filter: TransactionFilter = TransactionFilter()
            filter.producerIDs = [producer.id]
            return (try? call.client.transactions(filter))?.first?.id
                ?? "of the producer \(producer.id.rawValue)"
        }
        return
            "the open transaction \(name.map { $0 + " " } ?? "")in partition \(blocked) of \(written.name)"
    }
}
