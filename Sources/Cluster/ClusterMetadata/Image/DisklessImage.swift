package import Bytes
package import KafkaProtocol

/// The objects of a write-ahead log that hold what a former leader has appended in its epoch.
package struct WalSpan: Sendable, Equatable {
    package let wal: Uuid
    package let epoch: LeaderEpoch
    package let first: Int64
    /// The number after the last object; nil if the span ends at the WAL's seal.
    package var end: Int64?

    package init(of wal: Uuid, epoch: LeaderEpoch, first: Int64, end: Int64?) {
        self.wal = wal
        self.epoch = epoch
        self.first = first
        self.end = end
    }
}

/// Where a diskless partition has the records that the tier lacks.
///
/// It is a class to keep the images of all other partitions small.
package final class DisklessImage: Sendable, Equatable {
    /// An object that a leader could not replay, in the span of an epoch.
    package struct LostObject: Sendable, Equatable {
        package let epoch: LeaderEpoch
        package let number: Int64

        /// The number that stands for any object of the tier, all of which a coordinator needs.
        package static let inTier: Int64 = -1

        package init(_ number: Int64, in epoch: LeaderEpoch) {
            self.number = number
            self.epoch = epoch
        }
    }

    /// The WAL of the present leader epoch; zero while there is no leader.
    package let wal: Uuid
    /// What a leader must replay behind the tier, oldest first.
    package let spans: [WalSpan]
    /// Set if the leader is to resign: the broker that leads next, or -1 for any.
    package let successor: Int32?
    /// Set while the partition waits for an operator, because records are missing.
    package let lostObject: LostObject?

    package init(
        wal: Uuid = .zero, spans: [WalSpan] = [], successor: Int32? = nil,
        lostObject: LostObject? = nil
    ) {
        self.wal = wal
        self.spans = spans
        self.successor = successor
        self.lostObject = lostObject
    }

    package static func == (left: DisklessImage, right: DisklessImage) -> Bool {
        (left.wal, left.spans, left.successor, left.lostObject) == (
            right.wal, right.spans, right.successor, right.lostObject
        )
    }

    /// The encoding in metadata records; docs/internals/diskless.md describes it.
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(wal)
        writer.write(successor ?? PartitionImage.sameLeader)
        writer.write((lostObject?.epoch ?? .none).rawValue)
        writer.write(lostObject?.number ?? -1)
        for span in spans {
            writer.write(span.wal)
            writer.write(span.epoch.rawValue)
            writer.write(span.first)
            writer.write(span.end ?? -1)
        }
        let buffer = writer.intoBuffer()
        return unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    convenience init(_ bytes: [UInt8]) {
        var reader = ByteReader(unsafe bytes.span.bytes)
        let wal: Uuid = reader.readUuid()
        let successor: Int32 = reader.read()
        let lostEpoch = LeaderEpoch(rawValue: reader.read())
        let lost = LostObject(reader.read(), in: lostEpoch)
        var spans: [WalSpan] = []
        while reader.remaining > 0, !reader.failed {
            var span = WalSpan(
                of: reader.readUuid(), epoch: LeaderEpoch(rawValue: reader.read()),
                first: reader.read(),
                end: reader.read(Int64.self))
            if span.end == -1 { span.end = nil }
            spans.append(span)
        }
        self.init(
            wal: wal, spans: spans,
            successor: successor == PartitionImage.sameLeader ? nil : successor,
            lostObject: lostEpoch == .none ? nil : lost)
    }
}

extension TopicImage {
    package var isDiskless: Bool { allPartitions.first?.diskless != nil }
}

extension PartitionImage {
    /// Whether a new leader serves as soon as it has the image, without a replay.
    package var leadsAtOnce: Bool { diskless == nil }

    /// The partition with the handover of a diskless leader written as a reassignment, for tools that wait for its end.
    package var showingHandover: PartitionImage {
        guard let successor = diskless?.successor, successor >= 0, successor != leader else {
            return self
        }
        var shown: PartitionImage = self
        shown.replicas = [successor, leader]
        shown.adding = [successor]
        shown.removing = [leader]
        return shown
    }
}
