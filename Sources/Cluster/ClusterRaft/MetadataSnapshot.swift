import Bytes
package import ClusterMetadata
import KafkaMessages
package import KafkaProtocol
import LogEngine
package import Raft
import Syscalls
import Telemetry

/// A snapshot of the metadata log: the image at an offset, as the records that make it.
///
/// The file is Kafka's: `<end offset>-<epoch>.checkpoint`, record batches with a header and a
/// footer around them. One without its footer, or with a bad checksum, is none.
package enum MetadataSnapshot {
    /// A snapshot's name says all that is needed to choose one.
    package struct Name: Comparable, CustomStringConvertible {
        /// The offset after the last record that the snapshot holds.
        let end: Offset
        /// The epoch of that record.
        let epoch: LeaderEpoch

        init(end: Offset, epoch: LeaderEpoch) {
            self.end = end
            self.epoch = epoch
        }

        init?(_ name: String) {
            let stem = name.split(separator: ".", omittingEmptySubsequences: false)
            guard stem.count == 2, stem[1] == "checkpoint" else { return nil }
            let numbers = stem[0].split(separator: "-", omittingEmptySubsequences: false)
            guard numbers.count == 2, numbers[0].utf8.count == 20, numbers[1].utf8.count == 10,
                let end = Int64(numbers[0]), let epoch = Int32(numbers[1])
            else { return nil }
            self.init(end: Offset(rawValue: end), epoch: LeaderEpoch(rawValue: epoch))
        }

        package var description: String {
            "\(padded(end.rawValue, 20))-\(padded(Int64(epoch.rawValue), 10)).checkpoint"
        }

        /// The path of the file.
        package var path: String { "\(MetadataLog.directory)/\(self)" }

        /// The end as Raft names it.
        var position: LogPosition {
            LogPosition(epoch: Epoch(rawValue: epoch.rawValue), offset: LogOffset(end))
        }

        package init(_ position: LogPosition) {
            self.init(
                end: Offset(position.offset), epoch: LeaderEpoch(rawValue: position.epoch.rawValue))
        }

        package static func < (left: Name, right: Name) -> Bool {
            (left.end, left.epoch) < (right.end, right.epoch)
        }
    }

    /// The snapshots of the metadata log, the newest first; none if there is no directory.
    static func all(on disk: any Disk) throws(Errno) -> [Name] {
        try names(on: disk).compactMap { Name($0) }.sorted().reversed()
    }

    /// The files in the directory of the log, if it exists.
    static func names(on disk: any Disk) throws(Errno) -> [String] {
        do {
            return try disk.list(MetadataLog.directory).map(\.name)
        } catch .noSuchFile {
            return []
        }
    }

    /// Writes the image, whose offset is the last that the snapshot holds; durable on return.
    ///
    /// Voters that are records of the log are records of the snapshot too (KIP-853).
    static func write(
        _ image: MetadataImage, _ membership: Membership, end: Offset, on disk: any Disk,
        now: Timestamp
    ) throws(Errno) {
        let name = Name(end: end, epoch: image.epoch)
        try CheckpointFile.replace(
            name.path, with: bytes(of: image, membership, now: now), on: disk)
    }

    /// Encodes the contents of a snapshot's file.
    static func bytes(of image: MetadataImage, _ membership: Membership, now: Timestamp) -> [UInt8]
    {
        var batches = MetadataBatches(epoch: image.epoch, now: now)
        batches.add(.snapshotHeader, SnapshotHeaderRecord(now))
        if membership.canChange {
            let version: KRaftVersionRecord = .init(kRaftVersion: membership.version)
            batches.add(.kRaftVersion, version)
            batches.add(.kRaftVoters, VotersRecord(membership.voters))
        }
        image.forEachRecord { batches.add($0) }
        batches.add(.snapshotFooter, SnapshotFooterRecord())
        return unsafe batches.bytes.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    /// What a snapshot holds.
    package struct Contents {
        package var image: MetadataImage
        /// The offset from which the log goes on.
        package let end: Offset
        /// Nil if the voters are not records.
        let membership: Membership?

        /// The voters as entries of a history.
        var membershipEntries: [MembershipHistory.Entry] {
            membership.map { [.init(offset: LogOffset(end.advanced(by: -1)), membership: $0)] }
                ?? []
        }
    }

    /// Replays the newest snapshot that is whole.
    ///
    /// A damaged one gets another name, since the one before it must not be deleted in its favour; then
    /// `isDamaged` is set.
    ///
    /// - Returns: nil where there is none.
    static func load(
        clusterID: String, from disk: any Disk, brokerLog: BrokerLog, noting isDamaged: inout Bool
    ) throws(Errno) -> Contents? {
        for name in try all(on: disk) {
            if let contents = try load(name, clusterID: clusterID, from: disk) { return contents }
            isDamaged = true
            try disk.rename(name.path, to: name.path + damagedSuffix)
            brokerLog.damagedSnapshot(name.path, renamedTo: name.path + damagedSuffix)
        }
        return nil
    }

    /// Replays one snapshot; nil if it is damaged.
    static func load(
        _ name: Name, at path: String? = nil, clusterID: String, from disk: any Disk
    ) throws(Errno) -> Contents? {
        guard let bytes = try contents(of: path ?? name.path, on: disk),
            let (image, membership) = replay(bytes, clusterID: clusterID)
        else { return nil }
        var contents = Contents(image: image, end: name.end, membership: membership)
        contents.image.offset = Offset(rawValue: name.end.rawValue - 1)
        contents.image.topicsVersion = contents.image.offset.rawValue
        contents.image.epoch = name.epoch
        return contents
    }

    private static let damagedSuffix = ".damaged"

    /// The bytes of a snapshot; nil where the disk cannot read them.
    private static func contents(of path: String, on disk: any Disk) throws(Errno) -> [UInt8]? {
        let file = try disk.open(path, .read)
        do throws(Errno) {
            return try file.bytes()
        } catch .inputOutput {
            return nil
        }
    }

    static func replay(
        _ bytes: [UInt8], clusterID: String
    ) -> (MetadataImage, Membership?)? {
        var image = MetadataImage(clusterID: clusterID)
        var marks: [ControlRecordType] = []
        var memberships = MembershipHistory(initial: .none)
        do throws(MalformedMessage) {
            _ = try MetadataBatches.forEach(in: unsafe bytes.span.bytes) { item in
                switch item {
                case .record(let record, _, _): image.apply(record)
                case .control(let type): marks.append(type)
                case .membership(let batch): memberships.append(batch)
                }
            }
        } catch {
            return nil
        }
        guard marks == [.snapshotHeader, .snapshotFooter] else { return nil }
        return (image, memberships.latestOffset == nil ? nil : memberships.latest)
    }
}

extension Membership {
    /// No voters.
    package static let none = Membership(version: 0, voters: VoterSet())
}

extension SnapshotHeaderRecord {
    init(_ time: Timestamp) {
        self.init()
        lastContainedLogTimestamp = time.rawValue
    }
}

/// The number with zeros before it, so that it has `width` digits.
private func padded(_ number: Int64, _ width: Int) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, width - digits.utf8.count)) + digits
}
