package import Bytes
import KafkaMessages

/// The write-ahead log (WAL) of one broker process in the object store, as the cluster knows it.
///
/// A WAL is open, then closed, then sealed. It leaves the metadata when no partition needs it any more.
package struct WalImage: Sendable, Equatable {
    package let id: Uuid
    package let broker: Int32
    package let incarnation: Uuid
    /// The objects before this number have nothing that the tier lacks of the partitions that the writer leads.
    package var floor: Int64 = 0
    package var isOpen: Bool = true
    /// The number after the last object that counts; nil until the controller has fenced and listed the WAL.
    package var seal: Int64?

    /// Creates an open WAL.
    package init(_ id: Uuid, of broker: BrokerImage) {
        self.id = id
        self.broker = broker.id
        incarnation = broker.incarnation
    }

    init(_ record: WalRecord) {
        id = record.walId
        broker = record.brokerId
        incarnation = record.incarnationId
        floor = record.floor
        isOpen = record.isOpen
        seal = record.seal < 0 ? nil : record.seal
    }

    /// The record that stores this state.
    package var record: MetadataRecord {
        let record: WalRecord = .init(
            walId: id, brokerId: broker, incarnationId: incarnation, floor: floor, isOpen: isOpen,
            seal: seal ?? -1)
        return .wal(record)
    }
}

extension MetadataImage {
    /// The fact that the controller has stored the object by which nodes recognize the store.
    package static let walHomeKey: String = "strom.wal.home"

    package var hasWalHome: Bool { overrides(of: .cluster)[Self.walHomeKey] != nil }

    /// Whether the cluster has ever had a diskless topic.
    package var usesWals: Bool { features[SupportedFeature.disklessVersion] != nil }

    /// All WALs, in the order of their ids.
    package var sortedWals: [WalImage] { wals.values.sorted { $0.id < $1.id } }

    /// The diskless topics, in the order of their ids.
    package var disklessTopics: [TopicImage] {
        usesWals ? topics.all.filter(\.isDiskless).sorted { $0.id < $1.id } : []
    }

    /// Returns the open WAL of a broker.
    package func openWal(of broker: Int32) -> WalImage? {
        wals.values.first { $0.isOpen && $0.broker == broker }
    }

    /// Returns the numbers of a span's objects; nil while it waits for its seal.
    package func objects(of span: WalSpan) -> Range<Int64>? {
        (span.end ?? wals[span.wal]?.seal).map { span.first..<max(span.first, $0) }
    }

    /// For each WAL that a present or future leader may read, the number of the first such object.
    package var firstNeededObjects: [Uuid: Int64] {
        var needed: [Uuid: Int64] = wals.filter { $0.value.seal == nil }.mapValues(\.floor)
        for state in disklessTopics.lazy.flatMap(\.allPartitions).compactMap(\.diskless) {
            if let wal = wals[state.wal] { needed[wal.id] = min(needed[wal.id] ?? .max, wal.floor) }
            for span in state.spans { needed[span.wal] = min(needed[span.wal] ?? .max, span.first) }
        }
        return needed
    }
}
