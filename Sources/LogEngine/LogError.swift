package import KafkaProtocol
package import Syscalls

/// The errors of a log.
///
/// Every partition's state has room for five of them, so the enum is indirect to keep that state small.
package indirect enum LogError: Error, Equatable, Sendable {
    /// There is nothing at this offset, or not any more.
    case outOfRange(Offset, available: Range<Offset>)
    /// The batch is larger than `max.message.bytes`.
    case batchTooLarge(byteCount: Int, limit: Int)
    /// The batch has no room in a segment of `segment.bytes`.
    case largerThanSegment(byteCount: Int, limit: Int)
    /// A batch from the leader does not follow what is here.
    case outOfOrder(Offset, expected: Offset)
    /// The producer may not write this batch now.
    case producer(ProducerStateError)
    /// What lies on the disk at this offset is not a batch, or not the one that belongs there.
    case corruptBatch(at: Offset)
    /// There is no room on the disk. The log is as it was; it takes batches again when there is.
    case full
    /// A disk operation failed.
    case disk(Errno)
    /// Records that were reported as durable are missing; nothing was truncated, and the log is out of service.
    case damaged(LogDamage)
    /// The log is out of service: it was closed, or the disk refused before.
    case outOfService

    /// Whether the error takes the log out of service for good.
    ///
    /// A shortage of descriptors or memory is transient, and a corrupt batch affects only the reads that reach it.
    package var isFinal: Bool {
        switch self {
        case .damaged, .outOfService: true
        case .disk(let error): !error.passes
        case .outOfRange, .batchTooLarge, .largerThanSegment, .outOfOrder, .producer, .full,
            .corruptBatch:
            false
        }
    }

    /// Whether the cause is a lack of disk space, descriptors or memory, or a sync timeout, so that a retry may
    /// succeed.
    package var isShortage: Bool {
        if case .disk(let error) = self { error.isFullDisk || error.passes } else { self == .full }
    }
}

/// Where a log is damaged.
package struct LogDamage: Equatable, Sendable, CustomStringConvertible {
    /// The segment's file, from the root of the disk.
    package let file: String
    /// The byte at which no batch begins, though one must.
    package let position: Int
    /// The offset that should be there.
    package let offset: Offset
    /// All records below this offset were reported as durable.
    package let promised: Offset

    /// A sentence for the operator.
    package var description: String {
        "\(file) is damaged at byte \(position): it has no readable batch for offset \(offset), but the "
            + "log reached offset \(promised); the log is out of service, and nothing was deleted; "
            + "if no other replica has the records, strom log truncate cuts it off there"
    }
}

extension Errno {
    /// Whether it says that there is no room to write, now.
    var isFullDisk: Bool {
        self == .noSpace || self == .quotaExceeded || self == .readOnlyFileSystem
            || self == .fileTooLarge
    }

    /// Whether the error is transient: a shortage of descriptors or memory (ST5), or a sync that has timed out.
    var passes: Bool { isWantOfDescriptors || self == .outOfMemory || self == .inProgress }

    /// Whether it says that no descriptor is free.
    var isWantOfDescriptors: Bool {
        self == .tooManyOpenFiles || self == .tooManyOpenFilesInSystem
    }
}

extension LogError {
    /// Converts the error of a write that can be rolled back; a full disk becomes ``full``.
    package init(writing error: Errno) {
        self = error.isFullDisk ? .full : .disk(error)
    }
}
