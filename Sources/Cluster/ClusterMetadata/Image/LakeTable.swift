package import Bytes
package import Configuration
package import KafkaMessages
import KafkaProtocol
import Telemetry

/// A topic's table, as the metadata log knows it; to replace its ``pointer`` is to commit.
package struct LakeTable: Sendable, Equatable {
    /// What may still happen to a table, by the numbers of its record.
    package enum State: Int8, Sendable {
        case active
        /// A restore took it from another cluster, which may still use its files: nothing is written or deleted.
        case inherited
        /// It has no readers any more, and its files are being deleted.
        case dropped
    }

    /// What a commit replaces.
    package struct Pointer: Sendable, Equatable {
        /// The URL of the table's folder, as readers see it.
        package var location: String
        /// 1 after the first commit, and one more after each.
        package var version: Int64
        package var metadataKey: String
        /// By partition; those that were added since the commit have none.
        package var positions: [Position]
        /// It does not change from one version to the next.
        package var shape: TableShape
        /// How often rows or keys were erased from it.
        package var erasureCount: Int32 = 0
        /// Whether its older files may have a narrower type for a column, which only Iceberg can read.
        package var isWidened: Bool = false

        package init(
            location: String, version: Int64, metadataKey: String, positions: [Position],
            shape: TableShape = .append
        ) {
            self.location = location
            self.version = version
            self.metadataKey = metadataKey
            self.positions = positions
            self.shape = shape
        }

        /// The position in a partition; its beginning if the table has nothing of it.
        package func position(_ partition: Int32) -> Position {
            positions.indices.contains(Int(partition)) ? positions[Int(partition)] : Position()
        }
    }

    package let id: Uuid
    /// The topic may have been deleted since.
    package let topicID: Uuid
    /// A permission on the table needs that right on this topic.
    package let topicName: String
    /// Whether a later topic of that name has come and gone.
    package var hadNamesake: Bool = false
    /// The topic's name; with a suffix once a later table has taken that.
    package var name: String
    package var state: State = .active
    package var pointer: Pointer
    /// Nil, except in the ``views`` of a table's histories.
    package private(set) var history: TableHistory?

    package init(id: Uuid, of topicID: Uuid, called topicName: String, _ pointer: Pointer) {
        self.id = id
        self.topicID = topicID
        self.topicName = topicName
        name = topicName
        self.pointer = pointer
    }

    /// What readers find of it: itself, and a copy under the name of each history.
    package var views: [LakeTable] {
        [self]
            + pointer.shape.histories.map { history in
                var view = self
                view.name = name + history.suffix
                view.history = history
                return view
            }
    }

    /// Its name without the suffix of a history.
    package var baseName: String { String(name.dropLast(history?.suffix.count ?? 0)) }

    /// The pointer of a table in an external catalog has this prefix and its name there in place of a metadata key.
    package static let externalMark: String = "rest:"

    /// Its name in the external catalog; nil if the pointer is its commit.
    package var outsideName: String? {
        let key = pointer.metadataKey
        return key.hasPrefix(Self.externalMark)
            ? String(key.dropFirst(Self.externalMark.count)) : nil
    }

    /// What its name gets when a later table takes it, such as `__5f0c19ab`.
    package var suffix: String {
        "__" + String(UInt64(UInt32(truncatingIfNeeded: id.low)) | 1 << 32, radix: 16).dropFirst()
    }

    /// Renames the table to a name like `orders__5f0c19ab`, and appends underscores while that name is taken.
    package mutating func takeSuffix(avoiding isTaken: (String) -> Bool) {
        name = topicName + suffix
        while views.contains(where: { isTaken($0.name) }) { name += "_" }
    }

    /// About what it takes, in bytes.
    package var byteCount: Int {
        512 + 2 * name.keptByteCount + pointer.location.keptByteCount
            + pointer.metadataKey.keptByteCount + pointer.positions.reduce(0) { $0 + $1.byteCount }
    }
}

extension LakeTable {
    /// Reads a record; an unknown state of a later build is read as `inherited`, the most restrictive one.
    package init(_ record: LakeTableRecord) {
        self.init(
            id: record.tableId, of: record.topicId, called: record.topicName,
            Pointer(
                location: record.location, version: record.version,
                metadataKey: record.metadataKey,
                positions: .init(
                    nextOffsets: record.nextOffsets, lastEpochs: record.lastEpochs,
                    epochEnds: record.epochEnds), shape: TableShape(bits: record.shape)))
        name = record.name
        hadNamesake = record.hadNamesake
        pointer.erasureCount = record.erasureCount
        pointer.isWidened = record.isWidened
        state = State(rawValue: record.state) ?? .inherited
    }
}

extension LakeTableRecord {
    package init(_ table: LakeTable) {
        self.init()
        tableId = table.id
        topicId = table.topicID
        topicName = table.topicName
        name = table.name
        hadNamesake = table.hadNamesake
        state = table.state.rawValue
        location = table.pointer.location
        version = table.pointer.version
        metadataKey = table.pointer.metadataKey
        nextOffsets = table.pointer.positions.map(\.nextOffset.rawValue)
        lastEpochs = table.pointer.positions.map(\.lastEpoch.rawValue)
        epochEnds = table.pointer.positions.epochEnds
        shape = table.pointer.shape.bits
        erasureCount = table.pointer.erasureCount
        isWidened = table.pointer.isWidened
    }
}
