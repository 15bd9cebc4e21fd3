import Bytes
import ClusterMetadata
import LogEngine
import LogTier
import Syscalls
import Telemetry

/// Remembers how far this broker has confirmed its write-ahead logs, and reports a seal that lies before that.
///
/// A seal cannot tell that the newest objects of a WAL were deleted while its writer was down. The writer can, if its
/// process or its disk has survived. The file lags by a few seconds, which never causes a false alert.
final class ConfirmedEnds: Sendable {
    private typealias End = (wal: Uuid, number: Int64)

    private struct State {
        /// The WALs whose seals have not been seen; nil until the file was read.
        var unsealed: [Uuid: Int64]?
        /// What the file lacks.
        var unstored: End?
    }

    private let disk: any Disk
    private let state: Lock<State> = Lock(State())

    private static let fileName: String = "wal-confirmed"

    init(on disk: any Disk) { self.disk = disk }

    /// Notes that all objects of a WAL before `number` are confirmed.
    func note(_ number: Int64, of wal: Uuid) {
        state.withLock { state in
            guard number > 0, state.unsealed?.updateValue(number, forKey: wal) != number else {
                return
            }
            state.unstored = (wal, number)
        }
    }

    /// Writes the newest number to the disk, unless it is there; the next number makes up for an error.
    func store() {
        guard let end = state.withLock({ $0.unstored.take() }) else { return }
        try? CheckpointFile.replace(
            Self.fileName, with: Array("\(end.wal) \(end.number)\n".utf8), on: disk)
    }

    /// Compares the numbers with the seals of an image; call it before the first ``note(_:of:)``.
    func review(_ image: MetadataImage, _ context: WalContext) {
        var unsealed: [Uuid: Int64] = state.withLock { $0.unsealed } ?? read()
        for (wal, end) in unsealed {
            guard let seal = image.wals[wal]?.seal else { continue }
            unsealed[wal] = nil
            guard seal < end else { continue }
            let key: String = context.folder.key(seal, of: wal)
            context.alerts.set(
                .lostObjects, subject: key,
                problem:
                    "the objects from \(key) on were missing at a failover, so acknowledged records are lost",
                advice:
                    "New records reuse their offsets. Find out what deletes objects in the bucket. A restart of this node ends the alert.",
                log: context.log, isError: true)
        }
        state.withLock { [unsealed] in $0.unsealed = unsealed }
    }

    private func read() -> [Uuid: Int64] {
        let bytes: [UInt8] = (try? CheckpointFile.read(Self.fileName, on: disk)) ?? []
        let words: [Substring] = String(decoding: bytes, as: UTF8.self).split(
            whereSeparator: \.isWhitespace)
        guard words.count == 2, let wal = Uuid(String(words[0])), let number = Int64(words[1])
        else { return [:] }
        return [wal: number]
    }
}
